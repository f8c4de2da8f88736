"""Helpers for the tests of deploy/kubernetes. They build that folder with kustomize, and look up its resources."""

import functools
import json
import os
import pathlib
import re
import shutil
import subprocess
import tempfile

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
FOLDER = ROOT / "deploy/kubernetes"
OVERLAYS = ["dev", "production"]
KUSTOMIZE = "sigs.k8s.io/kustomize/kustomize/v5@v5.8.3"  # used if kubectl is missing
OPERATORS = {
    "github.com/kedacore/keda/v2@v2.21.2": "config/crd/bases",
    "github.com/prometheus-operator/prometheus-operator@v0.96.0": "example/prometheus-operator-crd",
}


@functools.cache
def built(overlay):
    """Returns the resources of an overlay. They are built by kubectl, or by kustomize if kubectl is missing."""
    command = ["kubectl", "kustomize"] if shutil.which("kubectl") else ["go", "run", KUSTOMIZE, "build"]
    output = subprocess.run([*command, FOLDER / overlay], cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout
    return list(yaml.safe_load_all(output))


@functools.cache
def with_components(*names, without=None, settings="", overlay="production"):
    """Returns the resources of an overlay, with its lines for these components switched on, one off, and more settings."""
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(FOLDER.parent, folder, dirs_exist_ok=True)  # the overlay also takes dashboards from there
        file = pathlib.Path(folder, "kubernetes", overlay, "kustomization.yaml")
        text = file.read_text()
        for name in names:
            text = re.sub(rf"# ((- |components: \[)\.\./{name})", r"\1", text)
        file.write_text(re.sub(rf"(?m)^ +- \.\./{without}\b.*", "", text))
        with open(file.with_name("settings.env"), "a") as more:
            more.write(settings)
        return built(file.parent)


def own_overlay(base, *components):
    """Returns the resources of a user's overlay, which adds components to one of our folders."""
    with tempfile.TemporaryDirectory() as folder:
        shutil.copytree(FOLDER.parent, folder, dirs_exist_ok=True)
        overlay = {"resources": [f"kubernetes/{base}"], "components": [f"kubernetes/{name}" for name in components]}
        pathlib.Path(folder, "kustomization.yaml").write_text(json.dumps(overlay))
        return built(folder)


def definitions(kinds):
    """Yields the CustomResourceDefinitions of these kinds, from OPERATORS and from the folder that CRDS names."""
    folders = [pathlib.Path(os.environ["CRDS"])] if os.environ.get("CRDS") else []
    for module, folder in OPERATORS.items():
        output = subprocess.run(["go", "mod", "download", "-json", module], cwd=ROOT, stdout=subprocess.PIPE, check=True).stdout
        folders.append(pathlib.Path(json.loads(output)["Dir"], folder))
    for text in (file.read_text() for folder in folders for file in folder.glob("*.yaml")):
        if kinds.intersection(re.findall(r"(?m)^    kind: (\w+)$", text)):  # parse no others: some are large
            yield yaml.load(text, getattr(yaml, "CSafeLoader", yaml.SafeLoader))


def of_kind(resources, *kinds):
    return [each for each in resources if each["kind"] in kinds]


def named(resources, kind, name):
    (found,) = [each for each in of_kind(resources, kind) if each["metadata"]["name"] == name]
    return found


def pods(resources):
    """Returns a dict that maps the name of each program to its pod template."""
    templates = {}
    for each in of_kind(resources, "Deployment", "StatefulSet", "CronJob"):
        spec = each["spec"].get("jobTemplate", each)["spec"]
        templates[each["metadata"]["name"]] = spec["template"]
    return templates


def container(template):
    """Returns the container of a pod's program, which comes before any sidecar."""
    return template["spec"]["containers"][0]


def environment(resources, template):
    """Returns the variables of a pod. A variable that is taken from a Secret or a pod field gets the value "1"."""
    program = container(template)
    variables, present = {}, {each["metadata"]["name"]: each["data"] for each in of_kind(resources, "ConfigMap")}
    for source in program["envFrom"]:
        wanted = source.get("configMapRef")  # the other sources are Secrets, which the overlays do not create
        if wanted and (wanted["name"] in present or not wanted.get("optional")):
            variables |= present[wanted["name"]]
    return variables | {each["name"]: each.get("value", "1") for each in program.get("env", [])}


def matches(selector, labels):
    """Reports whether a selector of labels selects a pod with these labels."""
    return all(labels.get(key) == value for key, value in selector.get("matchLabels", {}).items()) and all(
        each["operator"] == "In" and labels.get(each["key"]) in each["values"] for each in selector.get("matchExpressions", [])
    )
