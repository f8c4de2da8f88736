"""Tests what AWS's own translator makes of template.yaml:  scripts/run/sam.sh python deploy/lambda/template_test.py

The translator comes with sam. It leaves the template's conditions for CloudFormation to evaluate. In these tests,
Stack.value evaluates them instead.
"""

import contextlib
import copy
import functools
import io
import json
import logging
import os
import pathlib
import re
import subprocess
import tempfile
import unittest

os.environ.setdefault("AWS_DEFAULT_REGION", "eu-central-1")

logging.disable(logging.CRITICAL)  # the translator logs its own metrics

from samcli.yamlhelper import yaml_parse
from samtranslator.translator.transform import transform

ROOT = pathlib.Path(__file__).resolve().parents[2]
TOKEN_SECRET = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:tokens"
NOTHING = object()  # the value of !Ref AWS::NoValue


parse_once = functools.cache(yaml_parse)


def read(template):
    """Returns a parsed template, which the caller may change."""
    return copy.deepcopy(parse_once(template.read_text()))


def generate(folder, *flags):
    """Writes the copy of template.yaml that a build makes into a folder, and returns its path."""
    run = ["scripts/build/go.sh", "--no-cgo", "go", "run", "-trimpath"]  # as lambda.sh, so that Go's cache has the program
    subprocess.run([*run, "./scripts/build/internal/samcopy", *flags, f"{folder}/videos"], cwd=ROOT, check=True)
    return pathlib.Path(folder, "videos.yaml")


class NoManagedPolicies:
    """Replaces the translator's loader of managed policies, which calls AWS.

    This class loads nothing, because the policies that the template needs are built into the translator.
    """

    def load(self):
        return {}


class Stack:
    """A stack that the template would create with some parameters."""

    def __init__(self, template=ROOT / "template.yaml", **parameters):
        source = read(template)
        self.parameters = {name: each["Default"] for name, each in source["Parameters"].items() if "Default" in each}
        self.parameters |= {"KafkaBrokers": "broker.example:9092", **parameters}
        # The translator accepts no local folder. So replace the folder with an S3 URL, as "sam package" does.
        source["Resources"]["VideosFunction"]["Properties"]["CodeUri"] = "s3://bucket/key"
        with contextlib.redirect_stdout(io.StringIO()):
            self.template = transform(source, self.parameters, NoManagedPolicies())

    def of_type(self, kind):
        """Returns the properties of each resource in this stack that has the given type."""
        return [
            self.value(each["Properties"])
            for _, each in sorted(self.template["Resources"].items())  # the translator's order is arbitrary
            if each["Type"] == kind and ("Condition" not in each or self.condition(each["Condition"]))
        ]

    def function(self):
        (found,) = self.of_type("AWS::Lambda::Function")
        return found

    def allowed(self):
        """Returns a dict that maps actions to resources, for each action that the function's role allows."""
        (role,) = self.of_type("AWS::IAM::Role")
        return {
            action: statement["Resource"]
            for policy in role["Policies"]
            for statement in policy["PolicyDocument"]["Statement"]
            if statement["Effect"] == "Allow"
            for action in ([statement["Action"]] if isinstance(statement["Action"], str) else statement["Action"])
        }

    def accepted(self):
        """Reports whether the parameters fit their patterns and the template's rules."""
        declared = self.template["Parameters"]
        patterns = [re.fullmatch(declared[name].get("AllowedPattern", ".*"), str(each)) for name, each in self.parameters.items()]
        return all(patterns) and not self.refusals()

    def refusals(self):
        """Returns the messages of the rules that the parameters break."""
        rules = [rule for rule in self.value(self.template["Rules"]).values() if rule.get("RuleCondition", True)]
        return [each["AssertDescription"] for rule in rules for each in rule["Assertions"] if not each["Assert"]]

    def condition(self, name):
        return self.value(self.template["Conditions"][name])

    def value(self, node):
        """Returns a part of the template, with its parameter references, conditions and joins evaluated."""
        if isinstance(node, list):
            return [each for each in map(self.value, node) if each is not NOTHING]
        if not isinstance(node, dict):
            return node
        if len(node) == 1:
            (name, argument), = node.items()
            if name == "Ref" and argument == "AWS::NoValue":
                return NOTHING
            if name == "Ref":
                return self.parameters.get(argument, f"Ref {argument}")
            if name == "Fn::If":
                return self.value(argument[1 if self.condition(argument[0]) else 2])
            if name == "Fn::Equals":
                return str(self.value(argument[0])) == str(self.value(argument[1]))
            if name == "Fn::Not":
                return not self.value(argument[0])
            if name in ("Fn::And", "Fn::Or"):
                return (all if name == "Fn::And" else any)(self.value(argument))
            if name == "Condition" and isinstance(argument, str):
                return self.condition(argument)
            if name == "Fn::Join":
                parts = self.value(argument[1])
                return argument[0].join(parts if isinstance(parts, list) else parts.split(","))
            if name == "Fn::Select":
                return self.value(argument[1])[int(argument[0])]
            if name == "Fn::Split":
                return self.value(argument[1]).split(argument[0])
            if name == "Fn::Sub":
                text, more = argument if isinstance(argument, list) else (argument, {})
                names = self.parameters | self.value(more)
                return re.sub(r"\$\{(\w+)\}", lambda found: str(names.get(found[1], found[0])), text)
        resolved = {name: self.value(each) for name, each in node.items()}
        return {name: each for name, each in resolved.items() if each is not NOTHING}


class Template(unittest.TestCase):
    def test_one_stage_and_it_is_throttled(self):
        stack = Stack(RequestsPerSecond=700, Burst=30)
        (stage,) = stack.of_type("AWS::ApiGateway::Stage")
        self.assertEqual(stage["StageName"], "dev")
        self.assertEqual(
            stage["MethodSettings"],
            [{"HttpMethod": "*", "ResourcePath": "/*", "ThrottlingRateLimit": 700, "ThrottlingBurstLimit": 30}],
        )
        for deployment in stack.of_type("AWS::ApiGateway::Deployment"):
            self.assertNotIn("StageName", deployment, "a deployment with a StageName would create a second stage, without throttling")

    def test_the_default_throttle_fits_the_quota_of_each_region(self):
        (stage,) = Stack().of_type("AWS::ApiGateway::Stage")
        (throttle,) = stage["MethodSettings"]
        self.assertLessEqual(throttle["ThrottlingRateLimit"], 2500)
        self.assertLessEqual(throttle["ThrottlingBurstLimit"], 1250)

    def test_the_advised_instances_serve_the_throttle_of_likes_and_of_preflights(self):
        advised = re.search(r"default throttle, pass `Concurrency=(\d+)`", (ROOT / "docs/reference/aws.md").read_text())
        stack = Stack(Concurrency=int(advised[1]))
        instances = stack.function()["ReservedConcurrentExecutions"]
        (throttle,) = stack.of_type("AWS::ApiGateway::Stage")[0]["MethodSettings"]
        self.assertEqual(throttle["ThrottlingRateLimit"], 2500)
        self.assertLessEqual(2 * throttle["ThrottlingRateLimit"], 10 * instances)
        self.assertLessEqual(2 * throttle["ThrottlingBurstLimit"], instances)
        self.assertLessEqual(instances, 900, "an account can reserve no more by default")

    def test_a_stack_with_too_few_instances_updates_and_shows_its_limit(self):
        stack = Stack(Concurrency=100, RequestsPerSecond=4000)
        self.assertTrue(stack.accepted())
        capacity = stack.value(stack.template["Outputs"]["Capacity"]["Value"])
        self.assertEqual(re.findall(r"\d+", capacity), ["1000", "4000"])

    def test_concurrency_can_be_off(self):
        self.assertEqual(Stack(Concurrency=7).function()["ReservedConcurrentExecutions"], 7)
        off = Stack(Concurrency=0, Burst=8)
        self.assertNotIn("ReservedConcurrentExecutions", off.function())
        self.assertEqual(off.of_type("AWS::ApiGateway::Stage")[0]["MethodSettings"][0]["ThrottlingBurstLimit"], 8)

    def test_errors_of_the_gateway_are_readable_for_pages(self):
        (api,) = Stack().of_type("AWS::ApiGateway::RestApi")
        cors = {
            "Access-Control-Allow-Origin": "method.request.header.Origin",
            "Access-Control-Allow-Credentials": "'true'",
            "Access-Control-Expose-Headers": "'Retry-After'",
            "Vary": "'Origin'",
        }
        for kind, headers in {"DEFAULT_4XX": cors, "DEFAULT_5XX": cors, "WAF_FILTERED": cors | {"Retry-After": "'60'"}}.items():
            self.assertEqual(
                api["Body"]["x-amazon-apigateway-gateway-responses"][kind]["responseParameters"],
                {f"gatewayresponse.header.{name}": value for name, value in headers.items()},
            )

    def test_the_function_answers_preflights(self):
        stack = Stack()
        (api,) = stack.of_type("AWS::ApiGateway::RestApi")
        permitted = " ".join(each["SourceArn"] for each in stack.of_type("AWS::Lambda::Permission")) + " "
        self.assertIn("/videos/{video_id}/likes", api["Body"]["paths"])
        for path, methods in api["Body"]["paths"].items():
            self.assertEqual(methods["options"]["x-amazon-apigateway-integration"]["type"], "aws_proxy", path)
            self.assertIn(f"/OPTIONS{re.sub('{.*?}', '*', path)} ", permitted)

    def test_a_second_deployment_with_other_origins(self):
        origins = "https://a.example,https://*.b.example"
        first, second = Stack(Origin="https://page.example"), Stack(Origin=origins)
        self.assertEqual(second.function()["Environment"]["Variables"]["COUNTER_API_ORIGINS"], origins)
        self.assertTrue(second.accepted())
        # SAM does not deploy the API to its stage when only a parameter changes, so no parameter may shape the API.
        self.assertEqual(first.of_type("AWS::ApiGateway::RestApi"), second.of_type("AWS::ApiGateway::RestApi"))
        body = json.dumps(second.template["Resources"]["Api"]["Properties"]["Body"])
        for name in [*second.parameters, *second.template["Conditions"]]:
            self.assertNotRegex(body, rf'"Ref": "{name}"|\$\{{{name}\}}|"Fn::If": \["{name}"')

    def test_who_may_like(self):
        names = {
            "Anonymous": "COUNTER_ANONYMOUS",
            "ApiKeys": "COUNTER_API_KEYS",
            "TokenIssuer": "COUNTER_TOKEN_ISSUER",
            "TokenAudience": "COUNTER_TOKEN_AUDIENCE",
            "TokenKeys": "COUNTER_TOKEN_KEYS",
            "TokenSecret": "COUNTER_TOKEN_SECRET_ID",
            "TicketSecret": "COUNTER_TICKET_SECRET_ID",
            "TicketFor": "COUNTER_TICKET_FOR",
            "TokenSecretIssuer": "COUNTER_TOKEN_SECRET_ISSUER",
            "TokenViewer": "COUNTER_TOKEN_VIEWER",
            "Guests": "COUNTER_GUESTS",
        }
        default = Stack().function()["Environment"]["Variables"]
        want = ["auto", "", "", "", "", "", "", "all", "", "sub", "off"]
        self.assertEqual([default[each] for each in names.values()], want)
        variables = Stack(**{name: name.lower() for name in names}).function()["Environment"]["Variables"]
        self.assertEqual([variables[each] for each in names.values()], [name.lower() for name in names])
        self.assertEqual(variables["COUNTER_TOKEN_SECRET"], "")

    def test_which_videos_exist(self):
        for parameters, want in [
            ({}, ["", "auto"]),
            ({"VideoIds": "[0-9]+", "Listings": "private"}, ["[0-9]+", "private"]),
        ]:
            variables = Stack(**parameters).function()["Environment"]["Variables"]
            self.assertEqual([variables["COUNTER_VIDEO_IDS"], variables["COUNTER_LISTINGS"]], want)

    def test_parameters_with_which_the_function_would_not_start_are_refused(self):
        claims, digest = {"TokenIssuer": "site", "TokenAudience": "likes"}, "0a" * 32
        guests = {"Guests": "on", "Viewers": "on", "TokenSecret": TOKEN_SECRET}
        for accepted, parameters in [
            (True, {}),
            (True, {"ApiKeys": f"old:{digest}, new:{digest}"}),
            (True, claims | {"TokenKeys": "keys.json"}),
            (True, claims | {"TokenSecret": TOKEN_SECRET}),
            (True, {"Viewers": "on", "ApiKeys": f"site:{digest}"}),
            (True, claims | {"Viewers": "on", "TokenKeys": "keys.json"}),
            (True, guests),
            (True, guests | claims),
            (True, guests | claims | {"TokenKeys": "keys.json"}),
            (True, claims | {"TokenKeys": "keys.json", "TokenSecret": TOKEN_SECRET, "TokenSecretIssuer": "own"}),
            (False, claims | {"TokenSecret": TOKEN_SECRET, "TokenSecretIssuer": "own"}),
            (False, guests | {"Viewers": "off"}),
            (False, guests | {"TokenSecret": ""}),
            (False, {"TokenSecret": TOKEN_SECRET}),
            (True, {"TicketSecret": TOKEN_SECRET}),
            (False, {"TicketSecret": "the secret itself"}),
            (False, {"TicketSecret": TOKEN_SECRET, "Listings": "public"}),
            (True, {"TicketSecret": TOKEN_SECRET, "Listings": "public", "TicketFor": "likes"}),
            (False, {"Viewers": "on"}),
            (False, {"ApiKeys": "the-key-itself"}),
            (False, claims),
            (False, {"TokenIssuer": "site", "TokenKeys": "keys.json"}),
            (False, claims | {"TokenSecret": "the secret itself"}),
            (False, claims | {"TokenKeys": "keys.json", "TokenSecret": TOKEN_SECRET}),
        ]:
            self.assertEqual(Stack(Anonymous="off", **parameters).accepted(), accepted, parameters)

    def test_viewers_need_a_choice_about_anonymous_likes(self):
        viewers = {"Viewers": "on", "ApiKeys": "site:" + "0a" * 32}
        self.assertTrue(Stack().accepted())
        self.assertFalse(Stack(**viewers).accepted())
        for choice in "off", "single", "open":
            self.assertTrue(Stack(Anonymous=choice, **viewers).accepted(), choice)
        self.assertTrue(Stack(Guests="on", TokenSecret=TOKEN_SECRET, **viewers).accepted())

    def test_viewers_change_only_a_variable_and_a_right(self):
        msk = {"KafkaSasl": "aws-msk-iam", "MskCluster": "arn:aws:kafka:eu-central-1:1:cluster/likes/a", "Prefix": "staging."}
        off, on = Stack(**msk), Stack(Viewers="on", **msk)
        kinds = {each["Type"] for each in on.template["Resources"].values()}
        changed = {kind for kind in kinds if off.of_type(kind) != on.of_type(kind)}
        # The alias moves to the version that has the new variable.
        self.assertEqual(changed, {"AWS::IAM::Role", "AWS::Lambda::Function", "AWS::Lambda::Alias"})
        variables = off.function()["Environment"]["Variables"]
        self.assertEqual([variables["COUNTER_VIEWERS"], variables["MODE"]], ["off", "prod"])
        self.assertEqual(on.function()["Environment"]["Variables"], variables | {"COUNTER_VIEWERS": "on"})
        always = ["video_clicks_ingestion-erasures", "video_clicks_ingestion"]
        for stack, topics in (off, always), (on, [*always, "viewer_intents"]):
            granted = re.findall(r'"arn:aws:kafka:eu-central-1:1:topic/likes/a/staging\.([\w-]+)"', json.dumps(stack.of_type("AWS::IAM::Role")))
            self.assertEqual(granted, topics)

    def test_the_ticket_secret_is_read_while_running(self):
        stack = Stack(TicketSecret=TOKEN_SECRET)
        self.assertEqual(stack.allowed(), Stack().allowed() | {"secretsmanager:GetSecretValue": TOKEN_SECRET})
        self.assertEqual(len(stack.function()["Layers"]), 1)

    def test_the_token_secret_is_read_while_running(self):
        stack = Stack(TokenSecret=TOKEN_SECRET)
        self.assertEqual(stack.allowed(), Stack().allowed() | {"secretsmanager:GetSecretValue": TOKEN_SECRET})
        self.assertEqual(stack.function()["Layers"], Stack(KafkaSecret="other").function()["Layers"])
        self.assertEqual(len(Stack(TokenSecret=TOKEN_SECRET, KafkaSecret="other").function()["Layers"]), 1)

    def test_the_client_certificate_is_read_while_running(self):
        secret = TOKEN_SECRET.replace("tokens", "certificate")
        stack = Stack(KafkaTls="on", KafkaTlsSecret=secret, KafkaSecretKey="key")
        self.assertEqual(stack.allowed(), Stack().allowed() | {"secretsmanager:GetSecretValue": secret, "kms:Decrypt": "key"})
        self.assertEqual(len(stack.function()["Layers"]), 1)
        for name in ("COUNTER_KAFKA_TLS_CERT", "COUNTER_KAFKA_TLS_KEY"):
            self.assertEqual(stack.function()["Environment"]["Variables"][name], secret)
        self.assertTrue(stack.accepted())
        self.assertFalse(Stack(KafkaTlsSecret=secret).accepted())
        self.assertFalse(Stack(KafkaTls="on", KafkaTlsSecret="the key itself").accepted())

    def test_the_firewall_bounds_an_address_and_keeps_no_credentials(self):
        (firewall,) = Stack(RequestsPerAddress=600).of_type("AWS::WAFv2::WebACL")
        (rule,) = firewall["Rules"]
        self.assertEqual(firewall["DefaultAction"], {"Allow": {}})  # whatever the method
        self.assertEqual(rule["Statement"], {"RateBasedStatement": {"AggregateKeyType": "IP", "Limit": 600}})
        self.assertEqual([each["VisibilityConfig"]["SampledRequestsEnabled"] for each in (firewall, rule)], [False, False])

    def test_runtimes(self):
        self.assertEqual(Stack().function()["Runtime"], "provided.al2")
        stack = Stack(LambdaRuntime="provided.al2023")
        self.assertEqual(stack.function()["Runtime"], "provided.al2023")
        self.assertIn("provided.al2023", stack.template["Parameters"]["LambdaRuntime"]["AllowedValues"])

    def test_documented_deployments_choose_a_supported_runtime(self):
        text = "".join((ROOT / name).read_text() for name in ("docs/reference/aws.md", "template.yaml", "serverless.yml"))
        for tool, choice in {"sam": "LambdaRuntime=provided.al2023", "npx serverless": "--param runtime=provided.al2023"}.items():
            commands = re.findall(rf"^#? +{tool} deploy [^…].*", text, re.MULTILINE)
            self.assertTrue(commands, tool)
            for command in commands:
                self.assertIn(choice, command)
                self.assertNotIn("--guided", command)  # it saves Anonymous=auto, which later deployments send again

    def test_brokers_have_no_default(self):
        template = read(ROOT / "template.yaml")
        brokers = template["Parameters"]["KafkaBrokers"]
        self.assertNotIn("Default", brokers)
        for text, accepted in {"": False, "broker": False, "a:1": True, "a.example:9092,b.example:9092": True, "a:1,": False}.items():
            self.assertEqual(re.fullmatch(brokers["AllowedPattern"], text) is not None, accepted, text)
        variables = Stack(KafkaBrokers="a:1,b:2").function()["Environment"]["Variables"]
        self.assertEqual(variables["KAFKA_BROKERS"], "a:1,b:2")

    def test_the_role_allows_what_the_parameters_need(self):
        log = {"logs:CreateLogStream": {"Fn::GetAtt": ["Log", "Arn"]}, "logs:PutLogEvents": {"Fn::GetAtt": ["Log", "Arn"]}}
        self.assertEqual(Stack().allowed(), log)
        (role,) = Stack().of_type("AWS::IAM::Role")
        self.assertNotIn("ManagedPolicyArns", role)

        secret, key = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:x", "arn:aws:kms:eu-central-1:123456789012:key/y"
        self.assertEqual(Stack(KafkaSecret=secret).allowed(), log | {"secretsmanager:GetSecretValue": secret})
        self.assertEqual(Stack(KafkaSecret=secret, KafkaSecretKey=key).allowed()["kms:Decrypt"], key)

        cluster = "arn:aws:kafka:eu-central-1:123456789012:cluster/likes/abc-1"
        msk = Stack(KafkaSasl="aws-msk-iam", MskCluster=cluster).allowed()
        self.assertEqual(msk["kafka-cluster:Connect"], cluster)
        self.assertEqual(msk["kafka-cluster:WriteData"], cluster.replace(":cluster", ":topic") + "/video_clicks_ingestion")
        staging = Stack(KafkaSasl="aws-msk-iam", MskCluster=cluster, Prefix="staging.")
        self.assertEqual(staging.function()["Environment"]["Variables"]["COUNTER_PREFIX"], "staging.")
        self.assertEqual(staging.allowed()["kafka-cluster:WriteData"].split("/")[-1], "staging.video_clicks_ingestion")

        self.assertIn("ec2:CreateNetworkInterface", Stack(Subnets="subnet-1", SecurityGroups="sg-1").allowed())
        self.assertIn("xray:PutTraceSegments", Stack(Tracing="on").allowed())

    def test_the_password_is_read_while_running(self):
        secret = "arn:aws:secretsmanager:eu-central-1:123456789012:secret:x"
        for architecture, layer in {"arm64": "arm64", "x86_64": "x86"}.items():
            function = Stack(KafkaSecret=secret, Architecture=architecture).function()
            self.assertEqual(function["Environment"]["Variables"]["COUNTER_KAFKA_SECRET"], secret)
            self.assertEqual(function["Layers"], [f"{{{{resolve:ssm:/aws/service/aws-parameters-and-secrets-lambda-extension/{layer}/latest}}}}"])
        self.assertEqual(Stack().function()["Layers"], [])

    def test_what_costs_money_is_optional(self):
        optional = {
            "AWS::WAFv2::WebACL": {"RequestsPerAddress": 1000},
            "AWS::WAFv2::WebACLAssociation": {"RequestsPerAddress": 1000},
            "AWS::CloudWatch::Alarm": {"AlarmTopic": "arn:aws:sns:eu-central-1:123456789012:operators"},
        }
        for kind, parameters in optional.items():
            self.assertEqual(Stack().of_type(kind), [], kind)
            self.assertTrue(Stack(**parameters).of_type(kind), kind)
        (stage,) = Stack().of_type("AWS::ApiGateway::Stage")
        self.assertNotIn("AccessLogSetting", stage)
        self.assertFalse(stage["TracingEnabled"])
        self.assertEqual(Stack().function()["TracingConfig"], {"Mode": "PassThrough"})
        (stage,) = Stack(AccessLog="on", Tracing="on").of_type("AWS::ApiGateway::Stage")
        self.assertEqual(json.loads(stage["AccessLogSetting"]["Format"])["status"], "$context.status")
        # API Gateway puts quotes around messageString, so the line would not be JSON.
        self.assertEqual(json.loads(stage["AccessLogSetting"]["Format"])["error"], "$context.error.message")
        self.assertTrue(stage["TracingEnabled"])
        self.assertEqual(Stack(Tracing="on").function()["TracingConfig"], {"Mode": "Active"})

    def test_alarms_watch_what_exists(self):
        alarms = Stack(AlarmTopic="topic").of_type("AWS::CloudWatch::Alarm")
        (api,) = Stack().of_type("AWS::ApiGateway::RestApi")
        self.assertEqual(api["Body"]["info"]["title"], "Ref AWS::StackName")
        watched = {(each["Name"], each["Value"]) for alarm in alarms for each in alarm["Dimensions"]}
        self.assertEqual(watched, {("ApiName", "Ref AWS::StackName"), ("Stage", "dev"), ("FunctionName", "Ref VideosFunction")})
        self.assertEqual({tuple(alarm["AlarmActions"]) for alarm in alarms}, {("topic",)})

    def test_what_was_built_deploys_as_no_other_architecture(self):
        for architecture, versions in {"arm64": "off", "x86_64": "on"}.items():
            with tempfile.TemporaryDirectory() as folder:
                built = generate(folder, f"-architecture={architecture}", f"-versions={versions == 'on'}")
                parameters = yaml_parse(built.read_text())["Parameters"]
                self.assertEqual(parameters["Architecture"]["Default"], architecture)
                self.assertEqual(parameters["Architecture"]["AllowedValues"], [architecture])
                self.assertEqual(Stack(built).function()["Architectures"], [architecture])
                if versions == "off":
                    # There must be no alias. An alias points to a published version, and such a version would keep
                    # its old settings when a deployment changes only parameters.
                    self.assertEqual(Stack(built).of_type("AWS::Lambda::Alias"), [])
                else:
                    self.assertRegex(built.read_text(), r'Sha256: "\d{10}"', "SAM would not publish a second build")
                    self.check_versions(built)

    def test_the_copy_differs_only_in_what_the_build_chooses(self):
        with tempfile.TemporaryDirectory() as folder:
            both = [yaml_parse(each.read_text()) for each in (ROOT / "template.yaml", generate(folder, "-versions"))]
        del both[0]["Parameters"]["NoCodeSha256"]
        for template in both:
            function = template["Resources"]["VideosFunction"]
            del template["Parameters"]["Architecture"], function["Metadata"]
            for name in "CodeUri", "Description", "AutoPublishCodeSha256":
                del function["Properties"][name]
        self.assertEqual(*both)

    def test_the_console_shows_whether_it_can_change_a_stack(self):
        with tempfile.TemporaryDirectory() as folder:
            for stack in Stack(), Stack(generate(folder, "-versions")), Stack(generate(folder)):
                has_alias = bool(stack.of_type("AWS::Lambda::Alias"))
                for section in "Metadata", "Outputs":
                    self.assertEqual("sam deploy" in json.dumps(stack.template.get(section)), has_alias, section)

    def test_each_change_of_the_function_publishes_a_version(self):
        def version(code="s3://bucket/key", **changed):
            source = read(ROOT / "template.yaml")
            self.assertEqual(source["Transform"], "AWS::Serverless-2016-10-31", "a role may be allowed no other")
            source["Resources"]["VideosFunction"]["Properties"]["CodeUri"] = code
            resources = transform(source, stack.parameters | changed, NoManagedPolicies())["Resources"]
            return resources["VideosFunctionAliaslive"]["Properties"]["FunctionVersion"]

        stack = Stack()
        first = version()
        self.assertLess(len(stack.function()["Description"]), 100)
        self.assertEqual(version(Burst=7, Concurrency=5), first, "Lambda refuses a version that equals the last one")
        self.assertNotEqual(version(code="s3://bucket/new"), first)
        function = read(ROOT / "template.yaml")["Resources"]["VideosFunction"]["Properties"]
        used = set(re.findall(r'"Ref": "(\w+)"', json.dumps(function))) & stack.parameters.keys()
        for name in (used | {"Tracing"}) - {"Concurrency", "ProvisionedConcurrency", "GradualDeployment", "NoCodeSha256"}:
            self.assertNotEqual(version(**{name: "x86_64"}), first, name)

    def check_versions(self, built):
        self.assertEqual(Stack(built).of_type("AWS::CodeDeploy::DeploymentGroup"), [])
        stack = Stack(built, GradualDeployment="true", ProvisionedConcurrency=5, AlarmTopic="topic")
        (alias,) = stack.of_type("AWS::Lambda::Alias")
        self.assertEqual(alias["ProvisionedConcurrencyConfig"], {"ProvisionedConcurrentExecutions": 5})
        (group,) = stack.of_type("AWS::CodeDeploy::DeploymentGroup")
        self.assertEqual(group["AlarmConfiguration"]["Alarms"], [{"Name": "Ref Refused"}, {"Name": "Ref Failed"}])
        (group,) = Stack(built, GradualDeployment="true").of_type("AWS::CodeDeploy::DeploymentGroup")
        self.assertFalse(group["AlarmConfiguration"], "CodeDeploy refuses alarms without a name")


if __name__ == "__main__":
    unittest.main()
