"""Tests deploy/kubernetes without a cluster:  scripts/run/sam.sh python deploy/kubernetes/kubernetes_test.py

The tests build the overlays with kustomize. They check that the result fits the programs' settings, ports and
metrics. With --rewrite, the script regenerates monitoring/rules.yaml from deploy/prometheus/rules.yml.
"""

import json
import os
import pathlib
import re
import subprocess
import sys
import tempfile
import unittest

import certifi
from kubernetes_resources import FOLDER, OVERLAYS, ROOT, built, container, environment, matches, named, of_kind, pods, with_components

PROGRAMS = {"processor", "api", "gateway", "eraser"}  # the programs that serve /livez, /readyz and /metrics
ADMIN = (ROOT / "internal/admin/server.go").read_text()


def size(text):
    """Returns the number of bytes in a size such as 512Mi, 2Gi or 1800MiB."""
    number, unit = re.fullmatch(r"(\d+)([MG])iB?", text).groups()
    return int(number) << {"M": 20, "G": 30}[unit]


def seconds(text):
    return int(re.fullmatch(r"(\d+)s", text)[1])


def port_of(address):
    return int(address.rsplit(":", 1)[1])


def rules():
    """Returns the expected content of monitoring/rules.yaml."""
    head = (FOLDER / "monitoring/rules.yaml").read_text().split("  groups:\n")[0]
    groups = (ROOT / "deploy/prometheus/rules.yml").read_text().split("\ngroups:\n")[1]
    return head + "  groups:\n" + re.sub("(?m)^(?=.)", "  ", groups)


def each_overlay(test):
    """Runs the decorated test once for each overlay, with the overlay's resources."""

    def run(self):
        for overlay in OVERLAYS:
            with self.subTest(overlay):
                test(self, built(overlay))

    return run


def each_pod(test):
    """Runs the decorated test once for each pod of each overlay, with the pod's program and template."""

    def run(self):
        for overlay, resources in ({each: built(each) for each in OVERLAYS} | {"eraser": with_components("eraser")}).items():
            for name, template in pods(resources).items():
                with self.subTest(f"{overlay}: {name}"):
                    test(self, resources, name, template)

    return run


class Overlays(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.folder = tempfile.TemporaryDirectory()
        cls.counter = pathlib.Path(cls.folder.name, "counter")
        subprocess.run(["go", "build", "-o", cls.counter, "./counter"], cwd=ROOT, env={**os.environ, "CGO_ENABLED": "0"}, check=True)

    @classmethod
    def tearDownClass(cls):
        cls.folder.cleanup()

    @each_pod
    def test_programs_accept_their_settings(self, resources, name, template):
        self.check_settings(resources, name, template)

    def check_settings(self, resources, name, template, secrets=None):
        variables = environment(resources, template) | (secrets or {})
        mounted = [each["mountPath"] for each in container(template).get("volumeMounts", [])]
        limit = variables.pop("GOMEMLIMIT", None)
        if "COUNTER_KAFKA_TLS_CA" in variables:
            self.assertIn(variables["COUNTER_KAFKA_TLS_CA"], [f"{folder}/ca.crt" for folder in mounted])  # Strimzi names the file ca.crt
            variables["COUNTER_KAFKA_TLS_CA"] = certifi.where()
        if name == "processor":
            self.assertIn(variables["COUNTER_DATA_DIR"], mounted)
        output = subprocess.run([self.counter, "settings", "--output", "json"], env=variables, stdout=subprocess.PIPE).stdout
        report = json.loads(output)
        self.assertIsNone(report.get("refused"))
        self.assertEqual(set(variables) - {each.get("set_by") for each in report["settings"]}, set(), "these variables are not settings")
        if limit not in (None, "1"):
            self.assertLess(size(limit), size(container(template)["resources"]["limits"]["memory"]))

    @each_pod
    def test_ports_are_those_of_the_programs(self, resources, name, template):
        variables, program = environment(resources, template), container(template)
        ports = {each["name"]: each["containerPort"] for each in program.get("ports", [])}
        self.assertEqual("admin" in ports, name in PROGRAMS)
        expected = {"admin": "COUNTER_ADMIN_ADDR", "peers": "COUNTER_PEER_ADDR", "http": f"COUNTER_{name.upper()}_ADDR"}
        self.assertEqual(ports, {each: port_of(variables[expected[each]]) for each in ports})

    @each_pod
    def test_probes_have_their_paths(self, resources, name, template):
        if name in PROGRAMS:
            for probe, path in {"livenessProbe": "/livez", "readinessProbe": "/readyz"}.items():
                self.assertEqual(container(template)[probe]["httpGet"], {"path": path, "port": "admin"})
                self.assertIn(f'"GET {path}"', ADMIN)

    def test_prometheus_reads_each_program_once(self):
        (monitor,) = of_kind(built("production"), "ServiceMonitor")
        (endpoint,) = monitor["spec"]["endpoints"]
        self.assertIn(f'"GET {endpoint["path"]}"', ADMIN)
        scraped = [
            each["spec"]["selector"]["app.kubernetes.io/name"]
            for each in of_kind(with_components("eraser"), "Service")
            if matches(monitor["spec"]["selector"], each["metadata"]["labels"])
            and endpoint["port"] in [port["name"] for port in each["spec"]["ports"]]
        ]
        self.assertEqual(sorted(scraped), sorted(PROGRAMS))

    @each_pod
    def test_pods_are_restricted(self, resources, name, template):
        spec, program = template["spec"], container(template)
        self.assertIs(spec["enableServiceLinks"], False, "with service links, Kubernetes could set COUNTER_PORT")
        self.assertIs(spec["automountServiceAccountToken"], False)
        self.assertTrue(spec["securityContext"]["runAsNonRoot"])
        self.assertIn(str(spec["securityContext"]["runAsUser"]), (ROOT / "deploy/docker/Dockerfile").read_text())
        self.assertEqual(spec["securityContext"]["seccompProfile"], {"type": "RuntimeDefault"})
        self.assertEqual(
            program["securityContext"],
            {"allowPrivilegeEscalation": False, "readOnlyRootFilesystem": True, "capabilities": {"drop": ["ALL"]}},
        )
        self.assertIn("memory", program["resources"]["limits"])
        if name == "processor":  # a processor uses all memory up to its limit, so it has to request that much
            self.assertEqual(program["resources"]["limits"]["memory"], program["resources"]["requests"]["memory"])

    @each_pod
    def test_counter_can_sort_on_disk(self, resources, name, template):
        if name not in PROGRAMS:
            mounts = {each["mountPath"]: each["name"] for each in container(template)["volumeMounts"]}
            self.assertIn({"name": mounts["/tmp"], "emptyDir": {}}, template["spec"]["volumes"])

    @each_overlay
    def test_kafka_has_the_tested_version(self, resources):
        kafka = named(resources, "Kafka", "likes")["spec"]["kafka"]
        self.assertIn(f"apache/kafka:{kafka['version']}\n", (FOLDER / "test/kafka.yaml").read_text())
        self.assertNotIn("metadataVersion", kafka, "Strimzi would try to lower it in a cluster that runs a newer Kafka")

    def test_production_makes_backups(self):
        self.assertIn("backup", pods(built("production")))

    def test_production_deletes_no_volume_with_its_programs(self):
        policies = {each["metadata"]["name"]: each["spec"]["persistentVolumeClaimRetentionPolicy"] for each in of_kind(built("production"), "StatefulSet")}
        self.assertEqual(policies, dict.fromkeys(["processor", "gateway"], {"whenScaled": "Retain", "whenDeleted": "Retain"}))

    def test_images_are_those_of_compose(self):
        compose = (ROOT / "docker-compose.yml").read_text()
        for template in pods(built("dev")).values():
            self.assertIn(f"image: {container(template)['image']}\n", compose)

    @each_pod
    def test_stops_in_time(self, resources, name, template):
        if name in PROGRAMS:
            drain = seconds(environment(resources, template).get("COUNTER_DRAIN", "0s"))
            self.assertEqual(drain > 0, name in ("api", "gateway"))
            wait = seconds(environment(resources, template).get("COUNTER_API_DEADLINE", "4s")) if name == "api" else 0
            self.assertGreaterEqual(template["spec"]["terminationGracePeriodSeconds"], drain + wait + 10)

    @each_overlay
    def test_names_lead_somewhere(self, resources):
        templates = pods(resources)
        services = {}  # the ports of each Service, by name
        for each in of_kind(resources, "Service"):
            (target,) = [t for t in templates.values() if matches({"matchLabels": each["spec"]["selector"]}, t["metadata"]["labels"])]
            ports = {port["name"]: port["containerPort"] for port in container(target)["ports"]}
            services[each["metadata"]["name"]] = {port["name"]: port["port"] for port in each["spec"]["ports"]}
            self.assertLessEqual(services[each["metadata"]["name"]].items(), ports.items())
        for each in of_kind(resources, "Ingress"):
            for path in each["spec"]["rules"][0]["http"]["paths"]:
                self.assertIn(path["backend"]["service"]["port"]["name"], services[path["backend"]["service"]["name"]])
        for each in of_kind(resources, "HorizontalPodAutoscaler", "ScaledObject"):
            target = each["spec"]["scaleTargetRef"]
            self.assertNotIn("replicas", named(resources, target["kind"], target["name"])["spec"])
        for each in of_kind(resources, "PodDisruptionBudget"):
            selected = [name for name, t in templates.items() if matches(each["spec"]["selector"], t["metadata"]["labels"])]
            self.assertEqual(selected, [each["metadata"]["name"]])
        self.assertIn(named(resources, "StatefulSet", "processor")["spec"]["serviceName"], services)
        host, port = environment(resources, templates["gateway"])["COUNTER_GATEWAY_PEERS"].split(":")
        self.assertEqual(services[host]["http"], int(port))
        self.assertEqual(named(resources, "Service", host)["spec"]["clusterIP"], "None")

    def test_likes_find_the_api(self):
        resources = built("production")
        (ingress,) = of_kind(resources, "Ingress")
        paths = {each["backend"]["service"]["name"]: each["path"] for each in ingress["spec"]["rules"][0]["http"]["paths"]}
        stages = re.search(r"`COUNTER_API_STAGES` \| `(.*?)`", (ROOT / "docs/reference/settings.md").read_text())[1]
        self.assertIn(paths["api"], [f"/{stage}" for stage in stages.split(",")])
        self.assertEqual(environment(resources, pods(resources)["gateway"])["COUNTER_PAGE_API"], f":443{paths['api']}")

    def test_contour_keeps_streams_open(self):
        (ingress,) = of_kind(built("production"), "Ingress")
        (path,) = [each["path"] for each in ingress["spec"]["rules"][0]["http"]["paths"] if each["backend"]["service"]["name"] == "gateway"]
        self.assertEqual(ingress["metadata"]["annotations"]["projectcontour.io/websocket-routes"], path)
        self.assertEqual(ingress["metadata"]["annotations"]["projectcontour.io/response-timeout"], "infinity")

    def test_contour_passes_all_that_the_programs_admit(self):
        resources = with_components(without="history")  # which has the most gateways
        defaults = dict(re.findall(r"`(\w+)` \| `(\d+)`", (ROOT / "docs/reference/settings.md").read_text()))
        # Beside each stream, a gateway admits two other connections.
        for name, setting, factor in [("api", "COUNTER_API_CONNECTIONS", 1), ("gateway", "COUNTER_GATEWAY_CLIENTS", 3)]:
            each = factor * int(environment(resources, pods(resources)[name]).get(setting, defaults[setting]))
            admitted = each * named(resources, "HorizontalPodAutoscaler", name)["spec"]["maxReplicas"]
            annotations = named(resources, "Service", name)["metadata"].get("annotations", {})
            for limit in ["max-connections", "max-requests", "max-pending-requests"]:
                self.assertGreaterEqual(int(annotations.get(f"projectcontour.io/{limit}", 1024)), admitted, (name, limit))

    def test_kafka_is_spread_over_zones_and_nodes(self):
        pools = of_kind(built("production"), "KafkaNodePool")
        self.assertEqual({role for pool in pools for role in pool["spec"]["roles"]}, {"broker", "controller"})
        for pool in pools:
            # Strimzi gives these labels to the pods of this pool, and to no others.
            own = {"strimzi.io/cluster": pool["metadata"]["labels"]["strimzi.io/cluster"], "strimzi.io/pool-name": pool["metadata"]["name"]}
            rule = {"maxSkew": 1, "whenUnsatisfiable": "DoNotSchedule", "labelSelector": {"matchLabels": own}}
            self.assertCountEqual(
                pool["spec"]["template"]["pod"]["topologySpreadConstraints"],
                [rule | {"topologyKey": key} for key in ("topology.kubernetes.io/zone", "kubernetes.io/hostname")],
            )

    def test_the_network_is_open_where_programs_connect(self):
        resources = with_components("eraser")
        policy = named(resources, "NetworkPolicy", "likes")["spec"]
        allowed = {port["port"] for rule in policy["egress"] for port in rule.get("ports", [])}
        for template in pods(resources).values():
            self.assertTrue(matches(policy["podSelector"], template["metadata"]["labels"]))
            self.assertIn(port_of(environment(resources, template)["KAFKA_BROKERS"]), allowed)
        # These resources must not have the label part-of. Strimzi's pods would inherit the label, and the network
        # policy would then apply to those pods.
        for each in of_kind(resources, "Kafka", "KafkaNodePool"):
            self.assertNotIn("app.kubernetes.io/part-of", each["metadata"].get("labels", {}))

    @each_overlay
    def test_brokers_and_partitions_are_enough(self, resources):
        variables = environment(resources, pods(resources)["processor"])
        brokers = sum(each["spec"]["replicas"] for each in of_kind(resources, "KafkaNodePool") if "broker" in each["spec"]["roles"])
        (kafka,) = of_kind(resources, "Kafka")
        self.assertEqual(int(variables.get("COUNTER_REPLICATION", 1)), brokers)
        self.assertEqual(kafka["spec"]["kafka"]["config"]["default.replication.factor"], brokers)
        (listener,) = kafka["spec"]["kafka"]["listeners"]
        self.assertEqual(variables["KAFKA_BROKERS"], f"{kafka['metadata']['name']}-kafka-bootstrap:{listener['port']}")
        for scaled in of_kind(resources, "ScaledObject"):
            self.assertEqual(str(scaled["spec"]["maxReplicaCount"]), variables["VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS"])

    def test_scaling_follows_a_metric_that_exists(self):
        (scaled,) = of_kind(built("production"), "ScaledObject")
        (metric,) = re.findall(r"likes_(\w+)", scaled["spec"]["triggers"][0]["metadata"]["query"])
        self.assertIn(f'gauge("{metric}"', (ROOT / "processor/internal/health/metrics.go").read_text())

    def test_alerts_are_those_of_prometheus(self):
        self.assertEqual((FOLDER / "monitoring/rules.yaml").read_text(), rules(), "rules.yaml is out of date: run scripts/run/sam.sh python deploy/kubernetes/kubernetes_test.py --rewrite")

    def test_grafana_gets_all_dashboards(self):
        dashboards = {file.name for file in (ROOT / "deploy/grafana/dashboards").glob("*.json")}
        self.assertEqual(set(named(built("production"), "ConfigMap", "likes-dashboards")["data"]), dashboards)

    def test_access_is_limited_only_by_its_component(self):
        self.assertNotIn("COUNTER_API_RATE", environment(built("production"), pods(built("production"))["api"]))
        resources = with_components("access")
        self.assertEqual(environment(resources, pods(resources)["api"])["COUNTER_API_RATE"], "5")
        holders = {name for name, each in pods(resources).items() if {"secretRef": {"name": "access"}} in container(each)["envFrom"]}
        self.assertEqual(holders, {"api", "gateway", "counter"})
        policy = named(resources, "NetworkPolicy", "issuer")["spec"]
        self.assertEqual(policy["egress"], [{"ports": [{"port": 443}]}])
        selected = {name for name, each in pods(resources).items() if matches(policy["podSelector"], each["metadata"]["labels"])}
        self.assertEqual(selected, {"api", "gateway"})

    def test_access_does_not_loosen_the_overlay(self):
        resources = with_components("access", settings="COUNTER_ANONYMOUS=off\nCOUNTER_API_RATE=1\n")
        variables = environment(resources, pods(resources)["api"])
        self.assertEqual((variables["COUNTER_ANONYMOUS"], variables["COUNTER_API_RATE"]), ("off", "1"))

    @each_overlay
    def test_access_outlives_its_component(self, resources):
        cluster = resources + of_kind(with_components("access"), "ConfigMap")  # kubectl apply deletes nothing
        for name in "api", "gateway":
            self.assertEqual(environment(cluster, pods(resources)[name])["COUNTER_API_RATE"], "5")

    def test_the_api_accepts_the_settings_of_access(self):
        resources = with_components("access")
        self.check_settings(resources, "api", pods(resources)["api"])

    def test_viewers_are_switched_on_only_by_their_component(self):
        self.assertNotIn("COUNTER_VIEWERS", environment(built("production"), pods(built("production"))["api"]))
        resources = with_components("access", "viewers")
        for name, template in pods(resources).items():
            with self.subTest(name):
                self.assertEqual(environment(resources, template)["COUNTER_VIEWERS"], "on")
                self.assertEqual({"secretRef": {"name": "viewers"}} in container(template)["envFrom"], name in ("processor", "gateway"))
                self.check_settings(resources, name, template, {"COUNTER_VIEWERS_SECRET": "s" * 32, "COUNTER_API_KEYS": "site:" + "0a" * 32})

    def test_gateways_reach_the_admin_port_of_processors(self):
        resources = with_components("access", "viewers")
        policy, templates = named(resources, "NetworkPolicy", "likes")["spec"], pods(resources)
        self.assertRegex(environment(resources, templates["processor"])["COUNTER_ADMIN_ADDR"], r"^:\d+$")
        for direction, side, peer in ("ingress", "from", "gateway"), ("egress", "to", "processor"):
            selectors = [each["podSelector"] for rule in policy[direction] if "ports" not in rule for each in rule[side]]
            self.assertTrue(any(matches(each, templates[peer]["metadata"]["labels"]) for each in selectors), direction)

    def test_passwords_are_those_of_the_users(self):
        resources = with_components("eraser")
        self.assertEqual(of_kind(resources, "Secret"), [], "the overlay must contain no Secrets, because Strimzi creates them")
        users = {each["metadata"]["name"] for each in of_kind(resources, "KafkaUser")}
        for template in pods(resources).values():
            variables = {each["name"]: each for each in container(template)["env"]}
            user = variables["COUNTER_KAFKA_USER"]["value"]
            self.assertIn(user, users)
            self.assertEqual(variables["COUNTER_KAFKA_PASSWORD"]["valueFrom"]["secretKeyRef"], {"name": user, "key": "password"})


if __name__ == "__main__":
    if "--rewrite" in sys.argv:
        (FOLDER / "monitoring/rules.yaml").write_text(rules())
    else:
        unittest.main()
