"""Tests the compose files as docker compose reads them:  scripts/run/sam.sh python deploy/docker/compose_test.py

The tests need PyYAML, which comes with sam. They do not need a Docker engine.
"""

import os
import pathlib
import re
import shutil
import subprocess
import unittest

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
LOADER = "github.com/compose-spec/compose-go/v2/cmd@v2.9.1"  # the library with which docker compose reads its files
REPLICAS = {"docker-compose.yml": 2, "deploy/docker/three.yml": 3}
# The folders that images declare as VOLUME: without a mount, each becomes an anonymous volume.
VOLUMES = {"kafka": {"/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"}, "prometheus": {"/prometheus"}}
PROFILES = {"counter": ["operator"], "prometheus": ["monitoring"], "grafana": ["monitoring"]}


def resolved(file):
    """Returns the file as docker compose reads it. If docker compose is missing, LOADER reads the file."""
    if shutil.which("docker") and subprocess.run(["docker", "compose", "version"], capture_output=True).returncode == 0:
        command, folder = ["docker", "compose", "--profile", "*", "--file", file, "config"], ROOT
    else:
        command, folder = ["go", "run", LOADER, pathlib.Path(file).name], (ROOT / file).parent
    return yaml.safe_load(subprocess.run(command, cwd=folder, stdout=subprocess.PIPE, check=True).stdout)


def environment(service):
    """Returns the variables of a service as a dict. For some files, LOADER returns a list of NAME=VALUE."""
    found = service.get("environment", {})
    return found if isinstance(found, dict) else dict(each.split("=", 1) for each in found)


def size(text):
    """Returns the number of bytes in a size such as 512m, 2g, 450MiB or a plain number."""
    number, unit = re.fullmatch(r"(\d+)([kmg]?)(?:i?b)?", str(text).lower()).groups()
    return int(number) << {"": 0, "k": 10, "m": 20, "g": 30}[unit]


class Compose(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.files = {file: resolved(file) for file in REPLICAS}

    def services(self):
        """Returns a tuple for each service in each file: a label for failure messages, the name and the definition."""
        return [
            (f"{file}: {name}", name, service)
            for file, config in self.files.items()
            for name, service in config["services"].items()
        ]

    def test_kafka_is_the_version_that_runs_without_docker(self):
        default = re.search(r"KAFKA_VERSION:-([0-9.]+)", (ROOT / "deploy/kafka/nodes.sh").read_text()).group(1)
        version = os.environ.get("KAFKA_VERSION") or default
        for where, name, service in self.services():
            if name.startswith("kafka"):
                self.assertEqual(service["image"], f"apache/kafka:{version}", where)

    def test_comes_back_after_a_reboot(self):
        for where, name, service in self.services():
            # The service "counter" runs only on demand, so it is not restarted and does not start other services.
            self.assertEqual(service["restart"], "no" if name == "counter" else "unless-stopped", where)
            self.assertEqual(service.get("profiles"), PROFILES.get(name), where)
            self.assertEqual(bool(service.get("depends_on")), name not in PROFILES and not name.startswith("kafka"), where)

    def test_logs_and_memory_are_bounded(self):
        for where, name, service in self.services():
            with self.subTest(where):
                self.assertEqual(service["logging"]["driver"], "json-file")
                self.assertLessEqual(size(service["logging"]["options"]["max-size"]), 64 << 20)
                self.assertLessEqual(int(service["logging"]["options"]["max-file"]), 5)
                variables = environment(service)
                if name.startswith(("processor", "api", "gateway")):  # these programs derive Go's memory limit from mem_limit
                    self.assertTrue(size(service["mem_limit"]) and "GOMEMLIMIT" not in variables)
                    continue
                heap = variables.get("GOMEMLIMIT") or variables["KAFKA_HEAP_OPTS"].split("-Xmx")[1]
                self.assertLess(size(heap), size(service["mem_limit"]), "the heap limit must be below the container's mem_limit")

    def test_no_volume_without_a_name(self):
        for where, name, service in self.services():
            with self.subTest(where):
                mounted = set()
                for volume in service.get("volumes", []):
                    self.assertTrue(volume.get("source"), f"{volume['target']} is a volume without a name")
                    if volume["type"] != "volume":  # a folder of this repository
                        self.assertTrue(volume["read_only"] and pathlib.Path(volume["source"]).is_dir(), volume)
                    mounted.add(volume["target"])
                declared = VOLUMES.get(name.split("-")[0], set())
                self.assertEqual(declared - mounted - set(service.get("tmpfs", [])), set())

    def test_processors_scale(self):
        for file, config in self.files.items():
            with self.subTest(file=file):
                self.assertEqual([name for name in config["services"] if name.startswith("processor")], ["processor"])
                processor = config["services"]["processor"]
                self.assertEqual(processor["deploy"]["replicas"], REPLICAS[file])
                self.assertNotIn("container_name", processor)
                self.assertNotIn("ports", processor)

    def test_gateways_reach_the_admin_port_of_processors(self):
        for where, name, service in self.services():
            if name.startswith(("processor", "gateway")):
                self.assertEqual(list(service["networks"]), ["main-net"], where)
                self.assertRegex(environment(service)["COUNTER_ADMIN_ADDR"], r"^:\d+$", where)

    def test_monitoring_is_for_this_machine(self):
        for where, name, service in self.services():
            if PROFILES.get(name) == ["monitoring"]:
                self.assertRegex(service["image"], r":v?\d+\.\d+\.\d+$", where)
                self.assertEqual([port.get("host_ip") for port in service["ports"]], ["127.0.0.1"], where)

    def test_prometheus_reads_every_program(self):
        prometheus = yaml.safe_load((ROOT / "deploy/prometheus/prometheus.yml").read_text())
        targets = set()
        for job in prometheus["scrape_configs"]:
            targets |= {target for each in job.get("static_configs", []) for target in each["targets"]}
            targets |= {f"{name}:{each['port']}" for each in job.get("dns_sd_configs", []) for name in each["names"]}
        for file, config in self.files.items():
            programs = {name: environment(service).get("COUNTER_ADMIN_ADDR") for name, service in config["services"].items()}
            del programs["counter"]  # this command ends before Prometheus could read its metrics
            self.assertEqual(targets, {name + address for name, address in programs.items() if address}, file)

    def test_grafana_finds_prometheus_and_the_dashboards(self):
        source = yaml.safe_load((ROOT / "deploy/grafana/datasources/prometheus.yml").read_text())["datasources"][0]
        prometheus = yaml.safe_load((ROOT / "deploy/prometheus/prometheus.yml").read_text())
        provider = yaml.safe_load((ROOT / "deploy/grafana/dashboards/provider.yml").read_text())["providers"][0]
        self.assertEqual(source["jsonData"]["timeInterval"], prometheus["global"]["scrape_interval"])
        for file, config in self.files.items():
            with self.subTest(file=file):
                port = config["services"]["prometheus"]["ports"][0]["target"]
                self.assertEqual(source["url"], f"http://prometheus:{port}")
                grafana = config["services"]["grafana"]
                folders = {volume["target"]: pathlib.Path(volume["source"]) for volume in grafana["volumes"]}
                home = pathlib.PurePath(environment(grafana)["GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH"])
                self.assertEqual(str(home.parent), provider["options"]["path"])
                self.assertTrue((folders[str(home.parent)] / home.name).is_file(), home)

    def test_each_replica_has_a_folder_of_its_own(self):
        for where, name, service in self.services():
            if name == "processor":
                folder, last = os.path.split(environment(service)["COUNTER_DATA_DIR"])
                self.assertEqual((folder, last), (service["volumes"][0]["target"], "*"), where)


if __name__ == "__main__":
    unittest.main()
