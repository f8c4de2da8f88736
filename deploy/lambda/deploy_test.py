"""Runs the manual's "sam deploy" against a mock of AWS:  scripts/run/sam.sh python deploy/lambda/deploy_test.py"""

import http.server
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import threading
import time
import unittest
import urllib.parse

from template_test import ROOT, Stack, generate

# The stack in which "--resolve-s3" finds its bucket.
BUCKET_STACK = {
    "Tags": [{"Key": "ManagedStackSource", "Value": "AwsSamCli"}],
    "Outputs": [{"OutputKey": "SourceBucket", "OutputValue": "bucket"}],
}

# The event with which the stack is complete.
CREATED = {
    "EventId": "1",
    "StackId": "likes",
    "StackName": "likes",
    "LogicalResourceId": "likes",
    "PhysicalResourceId": "likes",
    "ResourceType": "AWS::CloudFormation::Stack",
    "ResourceStatus": "CREATE_COMPLETE",
    "Timestamp": "2026-01-01T00:00:00Z",
}


def xml(value):
    if isinstance(value, list):
        return "".join(xml({"member": each}) for each in value)
    if isinstance(value, dict):
        return "".join(f"<{name}>{xml(each)}</{name}>" for name, each in value.items())
    return value


class Aws(http.server.BaseHTTPRequestHandler):
    """Knows a stack with the parameters server.deployed, if there are any, and notes a change set's in server.sent."""

    protocol_version = "HTTP/1.1"

    def answer(self, status, body=""):
        self.send_response(status)
        self.send_header("Content-Length", str(len(body)))
        self.end_headers()
        self.wfile.write(body.encode())

    def body(self):
        return self.rfile.read(int(self.headers["Content-Length"]))

    def do_HEAD(self):
        self.answer(404)

    def do_PUT(self):
        self.server.uploads[self.path.rpartition("/")[2]] = self.body()
        self.answer(200)

    def do_POST(self):
        form = dict(urllib.parse.parse_qsl(self.body().decode(), keep_blank_values=True))
        action = form["Action"]
        deployed = self.server.deployed
        result = {}
        if action == "DescribeStacks" and form["StackName"] != "likes":
            result = {"Stacks": [BUCKET_STACK]}
        elif action == "DescribeStacks" and self.server.created:
            result = {"Stacks": [{"StackStatus": "CREATE_COMPLETE"}]}
        elif action == "DescribeStacks" and deployed:
            result = {"Stacks": [{"StackStatus": "UPDATE_COMPLETE"}]}
        elif action == "DescribeStacks":
            error = {"Code": "ValidationError", "Message": "Stack with id likes does not exist"}
            self.answer(400, xml({"ErrorResponse": {"Error": error}}))
            return
        elif action == "GetTemplateSummary":
            result = {"Parameters": [{"ParameterKey": name} for name in deployed]}
        elif action == "CreateStack":  # only sam sync does without a change set
            self.note_parameters(form)
            self.server.template = self.server.uploads[form["TemplateURL"].rpartition("/")[2]].decode()
            self.server.created = True
        elif action == "DescribeStackEvents":
            result = {"StackEvents": [CREATED]}
        elif action == "CreateChangeSet":
            self.note_parameters(form)
            self.server.template = self.server.uploads[form["TemplateURL"].rpartition("/")[2]].decode()
            result = {"Id": "change"}
        elif action == "DescribeChangeSet":
            result = {"Status": "CREATE_COMPLETE", "Changes": []}
        self.answer(200, xml({f"{action}Response": {f"{action}Result": result}}))

    def note_parameters(self, form):
        for field, name in form.items():
            member, _, kind = field.rpartition(".")
            if kind != "ParameterKey":
                continue
            if form.get(f"{member}.UsePreviousValue") == "true":
                self.server.sent[name] = self.server.deployed[name]
            else:
                self.server.sent[name] = form[f"{member}.ParameterValue"]

    def log_message(self, *_):
        pass


def mock_aws(test, deployed):
    """Serves Aws until the test ends. Returns the server, and an environment that leads sam there."""
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Aws)
    server.deployed = deployed
    server.created = False
    server.sent = {}
    server.uploads = {}
    threading.Thread(target=server.serve_forever, args=[0.05]).start()
    test.addCleanup(server.server_close)
    test.addCleanup(server.shutdown)

    # Otherwise sam would look for a newer release of itself.
    home = pathlib.Path(tempfile.mkdtemp())
    test.addCleanup(shutil.rmtree, home, ignore_errors=True)  # Go may still be writing its counters there
    (home / ".aws-sam").mkdir()
    (home / ".aws-sam/metadata.json").write_text(json.dumps({"lastVersionCheck": time.time()}))

    # Each run of sam is short, and is quicker without collecting garbage.
    (home / "sitecustomize.py").write_text("import atexit, gc\ngc.disable()\natexit.register(gc.freeze)\n")

    # Nothing is inherited, so no profile or proxy can lead to AWS.
    env = {
        "HOME": str(home),
        "PYTHONPATH": str(home),
        "AWS_ENDPOINT_URL": f"http://127.0.0.1:{server.server_port}",
        "AWS_EC2_METADATA_DISABLED": "true",
        "AWS_ACCESS_KEY_ID": "a",
        "AWS_SECRET_ACCESS_KEY": "b",
        "AWS_DEFAULT_REGION": "eu-central-1",
        "SAM_CLI_TELEMETRY": "0",
    }
    return server, env


class Deploy(unittest.TestCase):
    def reserved(self, deployed, *parameters):
        """Returns the reservation that the manual's command asks for, given the parameters of the deployed stack."""
        folder = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, folder)
        (folder / "dist/videos").mkdir(parents=True)
        (folder / "dist/videos/bootstrap").touch()
        generate(folder / "dist")
        shutil.copy(ROOT / "samconfig.toml", folder)

        server, env = mock_aws(self, deployed)
        manual = re.search(r"^    sam (deploy .*)", (ROOT / "docs/reference/aws.md").read_text(), re.MULTILINE)[1]
        arguments = manual.replace("HOST:PORT,…", "broker.example:9092").split()
        command = [sys.executable, "-m", "samcli", *arguments, *parameters, "--no-execute-changeset"]
        done = subprocess.run(command, cwd=folder, env=env, capture_output=True, text=True)
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        self.assertIn("KafkaBrokers", server.sent)
        return Stack(**server.sent).function().get("ReservedConcurrentExecutions")

    def test_a_first_deployment_fits_an_account_that_can_reserve_nothing(self):
        self.assertIsNone(self.reserved({}))

    def test_an_update_changes_a_reservation_only_if_it_says_so(self):
        self.assertIsNone(self.reserved({"Concurrency": "0"}))
        self.assertEqual(self.reserved({"Concurrency": "500"}), "500")
        self.assertIsNone(self.reserved({"Concurrency": "500"}, "Concurrency=0"))


if __name__ == "__main__":
    unittest.main()
