"""Adds a user's functions, layers, routes and parameter to both templates, and checks what each tool ships:

scripts/run/sam.sh python deploy/lambda/additions_test.py
"""

import contextlib
import json
import re
import socket
import subprocess
import unittest
import urllib.request
import zipfile

from build_test import ELF_MACHINES, FLAGS, OTHER, OWN, PACKAGE, PREPARE, Checkout, slow
from samcli.yamlhelper import yaml_parse
from template_test import ROOT, Stack

MANUAL = (ROOT / "docs/reference/aws.md").read_text()
SAM_EXAMPLE, SERVERLESS_EXAMPLE, POLICY_EXAMPLE = re.findall(r"(?s)```yaml\n(.*?)```", MANUAL)

FILES = {
    "hello/index.js": "exports.handler = async () => ({ statusCode: 200, body: require('greeting') });",
    "hello/package.json": '{"name": "hello", "version": "1.0.0", "dependencies": {"greeting": "file:greeting.tgz"}}',
    "package/package.json": '{"name": "greeting", "version": "1.0.0"}',
    "package/index.js": "module.exports = 'from Node';",
    "layer/data/words.txt": "from a layer",
    "made/Makefile": 'build-Made:\n\ttouch "$(ARTIFACTS_DIR)/made.txt"\n',
    "second/main.go": """package main
import ("os"; "github.com/aws/aws-lambda-go/lambda")
func main() {
    lambda.Start(func() (any, error) {
        return map[string]any{"statusCode": 200, "body": "from Go, in " + os.Getenv("COLOR")}, nil
    })
}""",
}

SAM_RESOURCES = f"""{SAM_EXAMPLE}
  Second:
    Type: AWS::Serverless::Function
    Metadata: {{BuildMethod: go1.x}}
    Properties:
      CodeUri: second
      Handler: bootstrap
      Runtime: provided.al2023
      Architectures: [{OWN}]
      AutoPublishAlias: own
      AutoPublishCodeSha256: own
      Layers: [!Ref Words, !Ref Made]
      Environment: {{Variables: {{COLOR: !Ref Color}}}}
      Events:
        Get: {{Type: Api, Properties: {{RestApiId: !Ref Api, Path: /second, Method: get}}}}
  Words:
    Type: AWS::Serverless::LayerVersion
    Properties: {{ContentUri: layer}}
  Made:
    Type: AWS::Serverless::LayerVersion
    Metadata: {{BuildMethod: makefile}}
    Properties: {{ContentUri: made, CompatibleRuntimes: [provided.al2023]}}
"""

SERVERLESS_FUNCTIONS = f"""{SERVERLESS_EXAMPLE}
  second:
    handler: bootstrap
    environment: {{COLOR: "${{param:color}}"}}
    events: [http: GET /second]
  whole:
    handler: hello/index.handler
    runtime: nodejs24.x
    layers: [!Ref WordsLambdaLayer]
"""


class Extended(Checkout):
    def setUp(self):
        super().setUp()
        self.env |= {"CGO_ENABLED": "0", "npm_config_offline": "true", "npm_config_update_notifier": "false"}
        for name, text in FILES.items():
            self.write(name, text)
        self.sh("tar czf hello/greeting.tgz package")

    def write(self, name, text):
        (self.folder / name).parent.mkdir(parents=True, exist_ok=True)
        (self.folder / name).write_text(text)

    def add(self, name, after, text):
        """Inserts a text after the first line of a file that matches a pattern."""
        edited, found = re.subn(f"(?m)^{after}.*\n", rf"\g<0>{text}\n", (self.folder / name).read_text(), count=1)
        self.assertEqual(found, 1, after)
        self.write(name, edited)

    def check_second(self, code):
        self.assertEqual(code.namelist(), ["bootstrap"])
        self.assertEqual(code.read("bootstrap")[18], ELF_MACHINES[OWN])
        self.assertTrue(b"from Go" in code.read("bootstrap"), "the code is another function's")


class Sam(Extended):
    def check_hello(self, template):
        code = self.uploaded(template["Resources"]["Hello"]["Properties"]["CodeUri"])
        self.assertIn("node_modules/greeting/index.js", code.namelist())

    def check_upload(self, line):
        template, code, architecture = self.deploy(f"{line} --parameter-overrides Color=blue")
        properties = {name: each["Properties"] for name, each in template["Resources"].items()}
        self.check_code(code, architecture)
        self.check_second(self.uploaded(properties["Second"]["CodeUri"]))
        self.assertIn("node_modules/greeting/index.js", self.uploaded(properties["Hello"]["CodeUri"]).namelist())
        self.assertEqual(self.uploaded(properties["Words"]["ContentUri"]).namelist(), ["data/words.txt"])
        self.assertEqual(self.uploaded(properties["Made"]["ContentUri"]).namelist(), ["made.txt"])
        self.assertEqual(properties["Hello"]["Events"]["Get"]["Properties"]["Path"], "/hello")
        self.assertEqual(properties["Second"]["AutoPublishCodeSha256"], "own")
        self.assertEqual(self.aws.sent["Color"], "blue")
        return properties["VideosFunction"]

    def test_the_function_of_the_manual_ships(self):
        self.add("template.yaml", "Resources:", SAM_EXAMPLE)
        template, _, _ = self.deploy("sam build && sam deploy")
        self.check_hello(template)

    def test_rights_beside_the_role_get_a_warning_with_a_remedy(self):
        self.add("template.yaml", "Resources:", "  Table: {Type: AWS::Serverless::SimpleTable}")
        with_table = (self.folder / "template.yaml").read_text()
        self.add("template.yaml", "      Role:", "      Policies: [DynamoDBReadPolicy: {TableName: !Ref Table}]")
        role = re.search(r"warning: .* of the resource (\w+)", self.sh("make build-lambda"))[1]
        self.assertNotIn("dynamodb:GetItem", Stack(self.folder / "dist/videos.yaml").allowed())

        self.write("template.yaml", with_table)
        self.add("template.yaml", f"  {role}:\n(.*\n)*?      Policies:", POLICY_EXAMPLE)
        self.assertNotIn("warning", self.sh("make build-lambda"))
        self.assertIn("dynamodb:GetItem", Stack(self.folder / "dist/videos.yaml").allowed())

    @slow
    def test_each_addition_ships_as_its_own(self):
        self.add("template.yaml", "Resources:", SAM_RESOURCES)
        self.add("template.yaml", "Parameters:", "  Color: {Type: String, Default: red}")
        refusal = self.sh(f"make build-lambda && sam deploy {FLAGS}", succeeds=False)
        ours = self.check_upload(re.search("run (sam build)", refusal)[1] + " && sam deploy")
        self.assertNotIn("AutoPublishAlias", ours, "the user's alias has switched our versions on")
        self.edit()
        self.check_upload(f"make build-lambda ARCH={OTHER} VERSIONS=on && sam deploy")
        self.check_upload("sam deploy --config-env prod")
        self.check_upload(f"rm -r .aws-sam && {PREPARE} && sam deploy")

    @slow
    def test_a_build_of_the_copy_is_refused_with_a_remedy(self):
        self.add("template.yaml", "Resources:", SAM_EXAMPLE)
        refusal = self.sh("make build-lambda && sam build -t dist/videos.yaml", succeeds=False)
        remedy = re.search("run (sam build -t [^,]*)", refusal)[1]
        template, _, _ = self.deploy(f"{remedy} --build-dir elsewhere && sam deploy")
        self.check_hello(template)

    @slow
    def test_a_sync_of_the_copy_is_refused_with_a_remedy(self):
        self.add("template.yaml", "Resources:", SAM_EXAMPLE)
        flags = "--stack-name likes --parameter-overrides KafkaBrokers=broker.example:9092"
        refusal = self.sh(f"sam build && echo y | sam sync {flags}", succeeds=False)
        remedy = re.search("sam sync -t .*", refusal)[0]
        self.edit()
        self.sh(f"echo y | {remedy} {flags}")
        resources = yaml_parse(self.aws.template)["Resources"]
        self.check_code(self.uploaded(resources["VideosFunction"]["Properties"]["CodeUri"]), "arm64")
        self.assertIn("index.js", self.uploaded(resources["Hello"]["Properties"]["CodeUri"]).namelist())

        # The sync has moved the dependencies of Hello into a layer, which a deployment would lack.
        self.aws.created = False
        template, _, _ = self.deploy("sam deploy")
        self.check_hello(template)

    @slow
    def test_a_nested_stack_is_refused_with_a_remedy(self):
        function = SAM_EXAMPLE.partition("      Events:")[0]
        self.write("inner.yaml", f"Transform: AWS::Serverless-2016-10-31\nResources:\n{function}")
        nested = "  Inner: {Type: AWS::Serverless::Application, Properties: {Location: inner.yaml}}"
        self.add("template.yaml", "Resources:", nested)
        remedy = re.search(r"run (sam .*)\)", self.sh("sam build"))[1]
        self.assertIn(remedy, self.sh(f"sam deploy {FLAGS}", succeeds=False))
        self.deploy(remedy)
        self.assertTrue(any(b"node_modules/greeting/index.js" in each for each in self.aws.uploads.values()))


class Serverless(Extended):
    def setUp(self):
        super().setUp()
        self.install_serverless()
        self.sh("cd hello && npm install")
        self.add("serverless.yml", "functions:", SERVERLESS_FUNCTIONS)
        self.add("serverless.yml", "service:", "layers: {words: {path: layer}}")
        self.add("serverless.yml", "resources:", "  - Resources: {Queue: {Type: 'AWS::SQS::Queue'}}")
        self.add("serverless.yml", "  default:", "    color: red")
        # The framework cannot tell its own packages behind a link, and would zip them all.
        self.add("serverless.yml", "package:", '  excludeDevDependencies: false\n  patterns: ["!node_modules/**"]')

    @slow
    def test_each_addition_ships_as_its_own(self):
        local = ("config/.env", "data/", "dist/")
        self.write("config/.env", "COUNTER_TOKEN_SECRET=a")
        self.write("data/counts", "1")
        package = f"{PACKAGE} --param architecture={OWN} --param color=blue"
        self.sh(re.search("CGO_ENABLED.*", self.sh(package, succeeds=False))[0].replace("FOLDER", "second"))
        self.add("serverless.yml", "  second:", "    package: {artifact: dist/second.zip}")
        self.assertNotRegex(self.sh(package), "(?m)^Warning")

        template = self.folder / ".serverless/cloudformation-template-update-stack.json"
        resources = json.loads(template.read_text())["Resources"]

        def code(resource, folder, key="Code"):
            name = resources[resource]["Properties"][key]["S3Key"].rpartition("/")[2]
            return zipfile.ZipFile(self.folder / folder / name)

        self.check_code(code("VideosLambdaFunction", "dist"), OWN)
        self.check_second(code("SecondLambdaFunction", "dist"))
        self.assertEqual(code("WordsLambdaLayer", ".serverless", "Content").namelist(), ["data/words.txt"])
        for function in "HelloLambdaFunction", "WholeLambdaFunction":
            names = code(function, ".serverless").namelist()
            self.assertIn("hello/node_modules/greeting/index.js", names)
            self.assertEqual([name for name in names if name.startswith(local)], [])
        self.assertEqual(resources["SecondLambdaFunction"]["Properties"]["Environment"]["Variables"]["COLOR"], "blue")
        self.assertLessEqual({"ApiGatewayMethodHelloGet", "Queue", "Refused"}, resources.keys())

    @contextlib.contextmanager
    def offline(self, *flags):
        """Runs serverless offline. Yields what it has printed at its start, and a function that gets a path."""
        with socket.create_server(("127.0.0.1", 0)) as one, socket.create_server(("127.0.0.1", 0)) as two:
            port, other = one.getsockname()[1], two.getsockname()[1]

        def get(path):
            direct = urllib.request.build_opener(urllib.request.ProxyHandler({}))
            with direct.open(f"http://127.0.0.1:{port}/dev/{path}") as answer:
                return answer.read()

        command = f"node_modules/.bin/serverless offline start --host 127.0.0.1 --httpPort {port} --lambdaPort {other}"
        pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT, "text": True}
        with subprocess.Popen([*command.split(), *flags], cwd=self.folder, env=self.env, **pipes) as offline:
            try:
                log = ""
                while "Server ready" not in log:
                    line = offline.stdout.readline()
                    self.assertTrue(line, log)
                    log += line
                yield log, get
            finally:
                offline.kill()

    def test_each_function_runs_beside_ours(self):
        self.write("functions/main.go", FILES["second/main.go"].replace("from Go, in ", "ours"))
        with self.offline() as (log, get):
            self.sh(re.search("go build .*", log)[0].replace("FOLDER", "second"))
            for path, want in {"hello": b"from Node", "second": b"from Go, in red", "whoami": b"ours"}.items():
                self.assertEqual(get(path), want)

    @slow
    def test_an_edit_takes_a_new_start_as_the_warning_says(self):
        with self.offline("--reloadHandler") as (log, get):
            self.assertRegex(log, "reloadHandler .*hello")
            self.assertEqual(get("hello"), b"from Node")
            self.write("hello/index.js", FILES["hello/index.js"].replace("require('greeting')", "'edited'"))
            self.assertEqual(get("hello"), b"from Node", "the warning is needless")
        with self.offline("--reloadHandler") as (_, get):
            self.assertEqual(get("hello"), b"edited")


if __name__ == "__main__":
    unittest.main()
