"""Applies deploy/kubernetes to a real Kubernetes API server:  scripts/test/check-platform.sh apiserver

The server and its etcd listen on loopback only, and kubectl gets a configuration of its own. There are no nodes and no
controllers, so no pod starts. kubernetes_schema_test.py says where the definitions of custom resources come from.
"""

import contextlib
import copy
import json
import os
import pathlib
import re
import secrets
import socket
import subprocess
import sys
import tempfile
import time
import unittest

import yaml
from kubernetes_resources import FOLDER, OVERLAYS, ROOT, built, container, definitions, named, with_components

STRIMZI = {"Kafka", "KafkaNodePool", "KafkaUser"}
# Pod Security refuses only pods. For a Deployment it warns, so a warning has to count as an error.
APPLY = ["apply", "--validate=strict", "--warnings-as-errors"]
NAMESPACE = {
    "apiVersion": "v1",
    "kind": "Namespace",
    "metadata": {
        "name": "likes",
        "labels": {f"pod-security.kubernetes.io/{mode}": "restricted" for mode in ("enforce", "warn")},
    },
}


class Refused(AssertionError):
    """kubectl failed. The message is what it printed."""


def free_ports(count):
    with contextlib.ExitStack() as stack:
        return [stack.enter_context(socket.create_server(("127.0.0.1", 0))).getsockname()[1] for _ in range(count)]


def stand_in(kind):
    """Returns a definition of one of Strimzi's kinds that accepts any field."""
    plural = f"{kind.lower()}s"
    schema = {"openAPIV3Schema": {"type": "object", "x-kubernetes-preserve-unknown-fields": True}}
    return {
        "apiVersion": "apiextensions.k8s.io/v1",
        "kind": "CustomResourceDefinition",
        "metadata": {"name": f"{plural}.kafka.strimzi.io"},
        "spec": {
            "group": "kafka.strimzi.io",
            "scope": "Namespaced",
            "names": {"kind": kind, "plural": plural},
            "versions": [{"name": "v1", "served": True, "storage": True, "schema": schema}],
        },
    }


class APIServer(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = pathlib.Path(cls.enterClassContext(tempfile.TemporaryDirectory()))
        cls.start_server()
        found = list(definitions({each["kind"] for overlay in OVERLAYS for each in built(overlay)}))
        if not os.environ.get("CRDS"):
            print("not tried: the fields of Strimzi's resources, since CRDS is not set", file=sys.stderr)
            found += map(stand_in, STRIMZI)
        cls.kubectl("create", "--filename=-", resources=[NAMESPACE, *found])
        cls.kubectl("wait", "--for=condition=Established", "--timeout=2m", "customresourcedefinitions", "--all")

    @classmethod
    def start(cls, program, flags):
        """Starts a program that is killed after the last test. Its data is thrown away, so it need not stop cleanly."""
        command = [program, *(f"--{name}={value}" for name, value in flags.items())]
        with open(cls.folder / f"{program}.log", "w") as log:
            process = cls.enterClassContext(subprocess.Popen(command, cwd=cls.folder, stdout=log, stderr=log))
        cls.addClassCleanup(process.kill)
        return process

    @classmethod
    def start_server(cls):
        ports, token = free_ports(3), secrets.token_hex()
        etcd, peer = (f"http://127.0.0.1:{port}" for port in ports[:2])
        (cls.folder / "tokens").write_text(f"{token},test,test,system:masters\n")
        subprocess.run(["openssl", "genrsa", "-out", cls.folder / "key", "2048"], capture_output=True, check=True)
        cluster = {"server": f"https://127.0.0.1:{ports[2]}", "certificate-authority": "certificates/apiserver.crt"}
        configuration = {
            "clusters": [{"name": "test", "cluster": cluster}],
            "users": [{"name": "test", "user": {"token": token}}],
            "contexts": [{"name": "test", "context": {"cluster": "test", "user": "test"}}],
            "current-context": "test",
        }
        (cls.folder / "kubeconfig").write_text(json.dumps(configuration))
        programs = {
            "etcd": {
                "listen-client-urls": etcd,
                "advertise-client-urls": etcd,
                "listen-peer-urls": peer,
                "initial-advertise-peer-urls": peer,
                "initial-cluster": f"default={peer}",
            },
            "kube-apiserver": {
                "etcd-servers": etcd,
                "bind-address": "127.0.0.1",
                "advertise-address": "127.0.0.1",
                "endpoint-reconciler-type": "none",  # the others refuse to advertise loopback
                "secure-port": ports[2],
                "cert-dir": "certificates",
                "token-auth-file": "tokens",
                "authorization-mode": "RBAC",
                "service-account-issuer": cluster["server"],
                "service-account-key-file": "key",
                "service-account-signing-key-file": "key",
                "service-cluster-ip-range": "10.96.0.0/24",
            },
        }
        processes = [cls.start(program, flags) for program, flags in programs.items()]
        deadline = time.monotonic() + 180
        while True:
            try:
                cls.kubectl("get", "--raw=/readyz")
                return
            except Refused as refusal:
                if time.monotonic() > deadline or any(each.poll() is not None for each in processes):
                    logs = "\n".join(f"-- {log.name}\n{log.read_text()[-2000:]}" for log in cls.folder.glob("*.log"))
                    raise RuntimeError(f"the API server did not become ready:\n{logs}") from refusal
            time.sleep(0.5)

    @classmethod
    def kubectl(cls, *arguments, resources=()):
        own = [f"--kubeconfig={cls.folder}/kubeconfig", f"--cache-dir={cls.folder}/cache", "--request-timeout=2m"]
        text = "\n".join(map(json.dumps, resources))
        result = subprocess.run(["kubectl", *own, *arguments], input=text, capture_output=True, text=True)
        if result.returncode:
            raise Refused(result.stderr)
        return result.stdout

    def dry_run(self, *resources):
        return self.kubectl(*APPLY, "--dry-run=server", "--filename=-", resources=resources)

    def test_overlays_are_applied_and_applied_again(self):
        for overlay in OVERLAYS:
            with self.subTest(overlay):
                source = f"--kustomize={FOLDER / overlay}"
                try:
                    self.assertEqual(self.kubectl(*APPLY, source).count(" created\n"), len(built(overlay)))
                    self.kubectl(*APPLY, source)
                finally:  # both overlays use the same namespace
                    self.kubectl("delete", "--ignore-not-found", "--wait=false", source)

    def test_overlays_are_accepted_with_all_components(self):
        for overlay in OVERLAYS:
            with self.subTest(overlay):
                self.dry_run(*with_components("eraser", "access", "viewers", "history", overlay=overlay))

    def test_mistakes_are_refused(self):
        for reason, mistake in {
            "unknown field": {"resource": {}},
            "must be less than or equal": {"resources": {"requests": {"memory": "2Gi"}, "limits": {"memory": "1Gi"}}},
            'PodSecurity "restricted': {"securityContext": {}},
        }.items():
            with self.subTest(reason), self.assertRaisesRegex(Refused, reason):
                api = copy.deepcopy(named(built("dev"), "Deployment", "api"))
                container(api["spec"]["template"]).update(mistake)
                self.dry_run(api)

    def test_mistakes_in_custom_resources_are_refused(self):
        kinds = {"ScaledObject", "ServiceMonitor", "PrometheusRule"} | (STRIMZI if os.environ.get("CRDS") else set())
        resources = {each["kind"]: each for each in built("production")}
        for kind in kinds:
            with self.subTest(kind), self.assertRaisesRegex(Refused, 'unknown field "spec.mistake"'):
                self.dry_run(resources[kind] | {"spec": resources[kind]["spec"] | {"mistake": 1}})

    def test_the_manuals_egress_rules_reach_pod_identity(self):
        manual = (ROOT / "docs/reference/kubernetes.md").read_text()
        rules = [yaml.safe_load(rule) for rule in re.findall(r"(?m)^    - (.*ports: .*)$", manual)]
        self.assertIn({"to": [{"ipBlock": {"cidr": "169.254.170.23/32"}}], "ports": [{"port": 80}]}, rules)
        policy = copy.deepcopy(named(built("production"), "NetworkPolicy", "likes"))
        policy["spec"]["egress"] += rules
        self.dry_run(policy)


if __name__ == "__main__":
    unittest.main()
