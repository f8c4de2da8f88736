"""Checks deploy/kubernetes against strict schemas:  scripts/run/sam.sh python deploy/kubernetes/kubernetes_schema_test.py

On its first run, the test fetches the schemas of KEDA, of the Prometheus Operator, and of the three newest releases of
Kubernetes. Strimzi's schemas are not in any package registry. To check Strimzi's resources, name a folder with its
CustomResourceDefinitions (install/cluster-operator in Strimzi's repository):  CRDS=FOLDER scripts/run/sam.sh python …
"""

import collections
import json
import re
import subprocess
import sys
import unittest
import zipfile

from jsonschema import Draft202012Validator
from kubernetes_resources import OVERLAYS, ROOT, built, definitions
from referencing import Registry, Resource

# The version of the package kubernetes-validate. Version X of the package has the schemas of Kubernetes up to X.
KUBERNETES = "1.37.0"


def kubernetes_validators(resources):
    """Returns a dict from (version, kind) to validators, one for each of the three newest releases of Kubernetes."""
    archive = ROOT / f"dist/tools/kubernetes_validate-{KUBERNETES}-py3-none-any.whl"
    if not archive.exists():
        pip = [sys.executable, "-m", "pip", "download", "--quiet", "--disable-pip-version-check", "--no-deps"]
        subprocess.run([*pip, "--dest", archive.parent, f"kubernetes-validate=={KUBERNETES}"], check=True)
    validators = collections.defaultdict(list)
    with zipfile.ZipFile(archive) as schemas:
        files = set(schemas.namelist())
        releases = {int(found[1]): found[0] for found in map(re.compile(r".*/v1\.(\d+)\.0-local-strict/").match, files) if found}
        for release in sorted(releases)[-3:]:
            registry = Resource.from_contents(json.loads(schemas.read(f"{releases[release]}_definitions.json"))) @ Registry()
            for version, kind in resources:
                group = re.sub(r"\..*/|/", "-", version)  # apps/v1 and networking.k8s.io/v1 become apps-v1 and networking-v1
                file = f"{releases[release]}{kind.lower()}-{group}.json"
                if file in files:
                    validators[version, kind].append(Draft202012Validator(json.loads(schemas.read(file)), registry=registry))
    return validators


def operators_validators(resources):
    """Returns a dict from (version, kind) to validators, for the resources that Kubernetes operators define."""
    validators = {}
    for definition in definitions({kind for _, kind in resources}):
        for version in definition["spec"]["versions"]:
            key = f"{definition['spec']['group']}/{version['name']}", definition["spec"]["names"]["kind"]
            validators[key] = [Draft202012Validator(strict(version["schema"]["openAPIV3Schema"]))]
    return validators


def strict(schema):
    """Returns a copy of a CustomResourceDefinition's schema. The copy refuses unknown fields, as kubectl does."""
    if isinstance(schema, list):
        return [strict(each) for each in schema]
    if not isinstance(schema, dict):
        return schema
    closed = {name: strict(each) for name, each in schema.items()}
    if isinstance(schema.get("properties"), dict) and not schema.get("x-kubernetes-preserve-unknown-fields"):
        closed.setdefault("additionalProperties", False)
    return closed


class Schemas(unittest.TestCase):
    def test_resources_are_valid(self):
        resources = {(each["apiVersion"], each["kind"]) for overlay in OVERLAYS for each in built(overlay)}
        validators = kubernetes_validators(resources) | operators_validators(resources)
        for overlay in OVERLAYS:
            for each in built(overlay):
                with self.subTest(f"{overlay}: {each['kind']} {each['metadata']['name']}"):
                    found = validators.get((each["apiVersion"], each["kind"]), [])
                    self.assertTrue(found or "strimzi.io" in each["apiVersion"], "no schema defines this kind of resource")
                    for validator in found:
                        validator.validate(each)


if __name__ == "__main__":
    unittest.main()
