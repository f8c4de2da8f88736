"""Checks what each way to build and deploy uploads:  scripts/run/sam.sh python deploy/lambda/build_test.py

The tools, templates and scripts are the real ones. AWS is a mock, and the function is a Go program that prints a word.
Each run of a tool takes seconds, so the rarer ways are tried only with SLOW_TESTS=1, which make check-platform sets.
"""

import io
import os
import pathlib
import platform
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
import uuid
import zipfile

from deploy_test import mock_aws
from samcli.yamlhelper import yaml_parse
from template_test import ROOT, Stack

OWN = "arm64" if platform.machine() in ("arm64", "aarch64") else "x86_64"
OTHER = "x86_64" if OWN == "arm64" else "arm64"
ELF_MACHINES = {"x86_64": 0x3E, "arm64": 0xB7}
UNAME = {"x86_64": "x86_64", "arm64": "aarch64"}
FLAGS = "--stack-name likes --resolve-s3 --capabilities CAPABILITY_IAM --no-execute-changeset"
BUILT = ".aws-sam/build/template.yaml"
PREPARE = "scripts/run/sam.sh prepare"  # the last step of make start-processor
PACKAGE = "node_modules/.bin/serverless package --param kafkaBrokers=broker.example:9092"
SLOW_TESTS = bool(os.environ.get("SLOW_TESTS"))
slow = unittest.skipUnless(SLOW_TESTS, "needs SLOW_TESTS=1")

# The defaults of two releases, of which users may have a copy.
GLOBAL = 'version = 0.1\n[default.global.parameters]\ntemplate_file = "dist/videos.yaml"\n'
BUILD = '[default.build.parameters]\ntemplate_file = "scripts/build/sam/template.yaml"\nbuild_in_source = true\n'
CONFIGS = {"own.toml": "version = 0.1\n", "83df2219.toml": GLOBAL, "3c626850.toml": GLOBAL + BUILD}

# Each case has the commands before an edit, those after it, the deployment, and the architecture that it asks for.
USUAL_CASES = [
    ("", "sam build", "sam deploy", OWN),
    ("sam build", f"make build-lambda ARCH={OTHER}", "sam deploy", OTHER),
    ("", "make build-lambda", "sam deploy --config-env prod", "arm64"),
]
RARE_CASES = [
    ("sam build", "sam build", f"sam deploy -t {BUILT}", "arm64"),
    ("", "sam build", "cd .aws-sam/build && sam deploy", "arm64"),
    ("make build-lambda", "sam build -t template.yaml", "sam deploy", OWN),
    ("make build-lambda", "sam build --no-build-in-source", "sam deploy -t template.yaml", "arm64"),
    ("make build-lambda", "sam build --config-env prod", "sam deploy --config-env prod", "arm64"),
    ("", "sam build --config-file own.toml", "sam deploy --config-file own.toml", "arm64"),
    ("sam build --cached && sam build --cached", "sam build --cached --parallel", f"sam deploy -t {BUILT}", "arm64"),
    ("", "sam build", "sam deploy --config-env prod --parameter-overrides Architecture=x86_64", "x86_64"),
    ("sam build", "make build-lambda", "sam deploy --config-env prod", "arm64"),
    # The command lines of the releases.
    ("make build-lambda", PREPARE, "sam deploy -t template.yaml", "arm64"),
    (f"make build-lambda ARCH={OTHER} VERSIONS=on", "sam build", "sam deploy", OTHER),
    ("make build-lambda", "sam build -t dist/videos.yaml", f"sam deploy -t {BUILT}", OWN),
    ("make build-lambda", "sam build --config-file 83df2219.toml", "sam deploy --config-file 83df2219.toml", OWN),
    ("", "sam build --config-file 3c626850.toml", "sam deploy --config-file 3c626850.toml", OWN),
]


class Checkout(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(tempfile.mkdtemp(prefix="a checkout "))
        self.addCleanup(shutil.rmtree, self.folder)
        for name in "scripts", "deploy/lambda", "functions/offline":
            shutil.copytree(ROOT / name, self.folder / name, symlinks=True)
        for name in "Makefile", "template.yaml", "serverless.yml", "package.json", "go.mod", "go.sum":
            shutil.copy(ROOT / name, self.folder)
        shutil.copy(ROOT / ".python-version", self.folder)
        config = (ROOT / "samconfig.toml").read_text() + '[prod.deploy.parameters]\nregion = "eu-west-1"\n'
        for name, text in (CONFIGS | {"samconfig.toml": config}).items():
            (self.folder / name).write_text(text)

        self.aws, self.env = mock_aws(self, {})
        names = ["GOCACHE", "GOMODCACHE"]
        values = subprocess.check_output(["go", "env", *names], cwd=ROOT, text=True).splitlines()
        modules = ["github.com/aws/aws-lambda-go", "go.yaml.in/yaml/v3"]
        subprocess.run(["go", "mod", "download", *modules], cwd=ROOT, check=True)
        self.env |= dict(zip(names, values, strict=True)) | {"GOTOOLCHAIN": "local", "SLS_TELEMETRY_DISABLED": "1"}
        # This Docker has the fleet's network, and does nothing.
        (self.folder / "bin").mkdir()
        (self.folder / "bin/docker").symlink_to(shutil.which("true"))
        self.env["PATH"] = os.pathsep.join([f"{self.folder}/bin", os.path.dirname(sys.executable), os.environ["PATH"]])
        self.edit()

    def edit(self):
        self.word = uuid.uuid4().hex
        (self.folder / "functions/main.go").write_text(f'package main\n\nfunc main() {{ print("{self.word}") }}\n')

    def sh(self, line, succeeds=True):
        done = subprocess.run(line, shell=True, cwd=self.folder, env=self.env, capture_output=True, text=True)
        self.assertEqual(done.returncode == 0, succeeds, f"{line}\n{done.stdout}{done.stderr}")
        return done.stdout + done.stderr

    def check_code(self, code, architecture):
        """Checks that a zip starts the latest edit on an architecture."""
        name = "bootstrap"
        if code.read(name).startswith(b"#!"):
            name += "-" + UNAME[architecture]
        for each in "bootstrap", name:
            self.assertTrue(code.getinfo(each).external_attr >> 16 & 0o001, f"{each} is not executable")
        self.assertEqual(code.read(name)[18], ELF_MACHINES[architecture])
        self.assertTrue(self.word.encode() in code.read(name), "the code is outdated")

    def install_serverless(self):
        subprocess.run([ROOT / "scripts/run/serverless.sh", "check"], check=True)
        (self.folder / "node_modules").symlink_to(ROOT / "node_modules")
        self.env["SLS_SCHEMA_CACHE_BASE_DIR"] = str(ROOT / "dist")  # compiling the schema takes seconds

    def uploaded(self, uri):
        return zipfile.ZipFile(io.BytesIO(self.aws.uploads[uri.rpartition("/")[2]]))

    def deploy(self, line):
        """Returns the uploaded template, its code, and the architecture that CloudFormation gets."""
        self.aws.sent.clear()
        self.sh(f"{line} {FLAGS}")
        template = yaml_parse(self.aws.template)
        code = self.uploaded(template["Resources"]["VideosFunction"]["Properties"]["CodeUri"])
        architecture = self.aws.sent.get("Architecture", template["Parameters"]["Architecture"]["Default"])
        return template, code, architecture


class Sam(Checkout):
    def test_both_templates_pass_the_linter(self):
        self.sh("make build-lambda && scripts/run/sam.sh validate && sam validate -t dist/videos.yaml")

    def test_sam_local_gets_each_build(self):
        (name,) = set(re.findall(r'template_file = "(dist/videos .*)"', (ROOT / "samconfig.toml").read_text()))
        for architecture in OTHER, OWN:
            self.sh(f"make build-lambda ARCH={architecture}")
            self.assertEqual(Stack(self.folder / name).function()["Architectures"], [architecture])

    def test_a_start_compiles_only_for_this_machine(self):
        self.sh(PREPARE)
        self.assertEqual([path.name for path in self.folder.glob("dist/**/bootstrap*")], ["bootstrap"])
        self.assertIn("dist/lambda", self.sh(f"sam deploy -t template.yaml {FLAGS}", succeeds=False))

    def test_a_build_and_a_deployment_ship_the_latest_edit(self):
        self.check_cases(USUAL_CASES)

    @slow
    def test_rarer_commands_ship_the_latest_edit(self):
        self.check_cases(RARE_CASES)

    def check_cases(self, cases):
        resources = yaml_parse((ROOT / "template.yaml").read_text())["Resources"].keys()
        for before, after, deployment, want in cases:
            with self.subTest(before=before, after=after, deployment=deployment):
                self.sh("rm -rf dist .aws-sam")
                if before:
                    self.sh(f"{before} && touch dist/videos/ca.pem")
                self.edit()
                self.sh(after)
                template, code, architecture = self.deploy(deployment)
                self.assertEqual(architecture, want)
                self.assertEqual(template["Resources"].keys(), resources)
                # A stack may remember any architecture that the template allows.
                for allowed in template["Parameters"]["Architecture"]["AllowedValues"]:
                    self.check_code(code, allowed)
                others = [name for name in code.namelist() if not name.startswith(("bootstrap", "Makefile", "videos/"))]
                self.assertEqual(others, ["ca.pem"] if before else [])
                if deployment == "sam deploy":
                    self.assertEqual("AutoPublishAlias" in self.aws.template, "VERSIONS=on" in before)

    def test_the_bootstrap_for_both_architectures_starts_the_function(self):
        self.sh("sam build")
        self.assertEqual(self.sh(".aws-sam/build/VideosFunction/bootstrap"), self.word)

    @slow
    def test_make_leaves_no_outdated_template(self):
        self.sh("sam build && echo '  Added: {Value: a}' >>template.yaml && make build-lambda")
        template, _, _ = self.deploy("sam deploy --config-env prod")
        self.assertIn("Added", template["Outputs"])

    @slow
    def test_the_function_finds_a_file_that_is_saved_after_make(self):
        program = 'package main\nimport "os"\nfunc main() { b, _ := os.ReadFile("ca.pem"); print(string(b)) }'
        (self.folder / "functions/main.go").write_text(program)
        self.sh("make build-lambda && echo new >dist/videos/ca.pem")
        _, code, _ = self.deploy("sam deploy -t template.yaml")
        code.extractall(self.folder / "task")
        self.assertEqual(self.sh("chmod +x task/bootstrap* && task/bootstrap"), "new\n")

    @slow
    def test_the_generated_template_keeps_a_build_that_cannot_be_repeated(self):
        for special in "make build-lambda VERSION=v1", "make build-lambda && rm -r scripts functions":
            self.sh(special)
            self.assertIn("as it is", self.sh("sam build -t dist/videos.yaml"))
            self.sh("cmp dist/videos/bootstrap .aws-sam/build/VideosFunction/bootstrap")

    @slow
    def test_a_stack_of_another_architecture_is_refused_with_a_remedy(self):
        self.aws.deployed = {"Architecture": OTHER}
        template, _, architecture = self.deploy("sam build && sam deploy")
        parameter = template["Parameters"]["Architecture"]
        self.assertNotIn(architecture, parameter["AllowedValues"])
        move, stay = re.findall('"(.*?)"', parameter["ConstraintDescription"])
        self.assertEqual([self.deploy(f"sam deploy --parameter-overrides {move}")[2]], parameter["AllowedValues"])
        self.sh(stay)
        template, code, architecture = self.deploy("sam deploy")
        self.assertIn(architecture, template["Parameters"]["Architecture"]["AllowedValues"])
        self.check_code(code, OTHER)

    @slow
    def test_ready_instances_and_a_canary_go_only_on_request(self):
        def stack(line):
            self.deploy(line)
            (self.folder / "sent.yaml").write_text(self.aws.template)
            return Stack(self.folder / "sent.yaml", **self.aws.sent)

        self.aws.deployed = {"ProvisionedConcurrency": "5", "GradualDeployment": "true"}
        (refusal,) = stack("make build-lambda && sam deploy").refusals()
        for name, value in self.aws.deployed.items():
            self.assertFalse(Stack(self.folder / "sent.yaml", **{name: value}).accepted(), name)
        self.assertTrue(Stack(self.folder / "sent.yaml").accepted())

        other_template, other_build, give_up = re.findall('"(.*?)"', refusal)
        self.assertTrue(stack(f"sam deploy --parameter-overrides {give_up}").accepted())
        for kept in stack(other_template), stack(f"{other_build} && sam deploy"):
            self.assertTrue(kept.accepted())
            self.assertIn("ProvisionedConcurrencyConfig", kept.of_type("AWS::Lambda::Alias")[0])

    def test_a_build_in_a_container_is_refused_with_a_remedy(self):
        # A container gets only the Makefile's folder.
        self.sh("mkdir -p a/b/c/d && cp scripts/build/sam/Makefile a/b/c/d")
        refusal = self.sh("make -C a/b/c/d build-VideosFunction", succeeds=False)
        self.sh(re.search("run (sam .*)", refusal)[1])

    def test_code_that_does_not_compile_fails_the_build(self):
        self.sh("make build-lambda && echo wrong >>functions/main.go")
        self.assertIn("main.go", self.sh("sam build", succeeds=False))


class Serverless(Checkout):
    def setUp(self):
        super().setUp()
        self.install_serverless()

    def test_a_package_has_the_latest_edit(self):
        for before, architecture in ("true", "arm64"), ("true", "x86_64"), ("make build-lambda", OTHER):
            self.sh(before)
            self.edit()
            self.assertNotIn("as it is", self.sh(f"{PACKAGE} --param architecture={architecture}"))
            with zipfile.ZipFile(self.folder / "dist/videos.zip") as code:
                self.check_code(code, architecture)
        self.assertEqual((self.folder / "dist/videos/bootstrap").read_bytes()[18], ELF_MACHINES[OWN])

    @slow
    def test_a_job_that_exports_its_commit_packs_each_edit(self):
        for commit in "ab":
            self.edit()
            self.sh(f"COMMIT={commit} {PACKAGE}")
        with zipfile.ZipFile(self.folder / "dist/videos.zip") as code:
            self.check_code(code, "arm64")

    @slow
    def test_a_zip_that_a_build_would_not_repeat_is_kept_with_a_warning(self):
        for special in (
            "make build-lambda ARCH=arm64 VERSION=v1",
            "python -m zipfile -c dist/videos.zip dist/videos/bootstrap go.mod",
            "echo exit 1 >scripts/build/deps.sh",  # as if Go were missing
        ):
            self.sh(f"make build-lambda ARCH=arm64 && {special}")
            kept = (self.folder / "dist/videos.zip").read_bytes()
            self.edit()
            self.assertIn("as it is", self.sh(PACKAGE))
            self.assertTrue((self.folder / "dist/videos.zip").read_bytes() == kept, special)


if __name__ == "__main__":
    unittest.main()
