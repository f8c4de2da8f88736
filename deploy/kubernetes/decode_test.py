"""Decodes deploy/kubernetes strictly into the types of Kubernetes:  scripts/run/sam.sh python deploy/kubernetes/decode_test.py"""

import copy
import json
import subprocess
import unittest

from kubernetes_resources import FOLDER, OVERLAYS, built, container, named

OPERATORS = ("strimzi.io/", "keda.sh/", "monitoring.coreos.com/")  # kubernetes_schema_test.py checks their resources


def refusal(resources):
    """Returns why Kubernetes would refuse the resources, or None if it would accept them."""
    text = "\n".join(map(json.dumps, resources))
    result = subprocess.run(["go", "run", "."], cwd=FOLDER / "decode", input=text, stderr=subprocess.PIPE, text=True)
    return result.stderr if result.returncode else None


class Types(unittest.TestCase):
    def test_resources_are_decoded(self):
        for overlay in OVERLAYS:
            with self.subTest(overlay):
                self.assertIsNone(refusal(each for each in built(overlay) if not any(name in each["apiVersion"] for name in OPERATORS)))

    def test_mistakes_are_refused(self):
        for mistake, reason in ({"resource": {}}, "unknown field"), ({"resources": {"limits": {"memory": "512Mx"}}}, "quantities must"):
            with self.subTest(reason):
                api = copy.deepcopy(named(built("dev"), "Deployment", "api"))
                container(api["spec"]["template"]).update(mistake)
                self.assertIn(reason, refusal([api]))


if __name__ == "__main__":
    unittest.main()
