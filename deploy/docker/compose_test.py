"""Tests the compose files as docker compose reads them:  scripts/run/sam.sh python deploy/docker/compose_test.py

The tests need PyYAML, which comes with sam. They do not need a Docker engine.
"""

import os
import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

import yaml

ROOT = pathlib.Path(__file__).resolve().parents[2]
LOADER = "github.com/compose-spec/compose-go/v2/cmd@v2.9.1"  # the library with which docker compose reads its files
REPLICAS = {"docker-compose.yml": 2, "deploy/docker/three.yml": 3}
# The folders that images declare as VOLUME: without a mount, each becomes an anonymous volume.
VOLUMES = {"kafka": {"/etc/kafka/secrets", "/var/lib/kafka/data", "/mnt/shared/config"}, "prometheus": {"/prometheus"}}
PROFILES = {"counter": ["operator"], "counter-sql": ["sql"], "prometheus": ["monitoring"], "grafana": ["monitoring"]}
HAS_COMPOSE = shutil.which("docker") and subprocess.run(["docker", "compose", "version"], capture_output=True).returncode == 0
needs_compose = unittest.skipUnless(HAS_COMPOSE, "LOADER reads neither the environment nor env_file")


def resolved(file, **shell):
    """Returns the file as docker compose reads it. If docker compose is missing, LOADER reads the file."""
    if HAS_COMPOSE:
        command, folder = ["docker", "compose", "--profile", "*", "--file", file, "config"], ROOT
    else:
        command, folder = ["go", "run", LOADER, pathlib.Path(file).name], (ROOT / file).parent
    ours = ("KAFKA_BROKER", "COUNTER_", "API_PORT", "PUBLISH_ON")
    env = {name: value for name, value in os.environ.items() if not name.startswith(ours)} | shell
    return yaml.safe_load(subprocess.run(command, cwd=folder, env=env, stdout=subprocess.PIPE, check=True).stdout)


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

    @needs_compose
    def test_kafka_keeps_away_from_newer_data(self):
        for version, level, starts in [("", 29, True), ("", 30, False), ("4.1.1", 33, False), ("4.4.0", 33, True)]:
            with self.subTest(version=version, level=level), tempfile.TemporaryDirectory() as data:
                log = pathlib.Path(data, "__cluster_metadata-0/0.log")
                log.parent.mkdir()
                log.write_bytes(b"\xff\x11metadata.version\0" + bytes([level]))
                *shell, script = resolved("docker-compose.yml", KAFKA_VERSION=version)["services"]["kafka"]["command"]
                script = script.replace("$$", "$").replace("/etc/kafka/docker/run", "true")
                run = subprocess.run([*shell, script], env=os.environ | {"KAFKA_LOG_DIRS": data}, capture_output=True)
                self.assertEqual(run.returncode == 0, starts, run)

    @needs_compose
    def test_a_volume_keeps_its_cluster_id(self):
        kafka = self.files["docker-compose.yml"]["services"]["kafka"]
        *shell, script = kafka["command"]
        script = script.replace("$$", "$").replace("/etc/kafka/docker/run", "printenv CLUSTER_ID")
        self.assertNotIn("CLUSTER_ID", environment(kafka), "an earlier release's file must open a new volume")
        own = "the image's default"
        with tempfile.TemporaryDirectory() as data:
            env = os.environ | {"KAFKA_LOG_DIRS": data, "CLUSTER_ID": own}
            self.assertEqual(subprocess.check_output([*shell, script], env=env, text=True), own + "\n")
            pathlib.Path(data, "meta.properties").write_text("node.id=1\ncluster.id=earlier\n")
            self.assertEqual(subprocess.check_output([*shell, script], env=env, text=True), "earlier\n")

    @needs_compose
    def test_kafka_logs_to_the_console_only(self):
        *shell, script = self.files["docker-compose.yml"]["services"]["kafka"]["command"]
        script = script.replace("$$", "$").replace("/etc/kafka/docker/run", "printenv KAFKA_{GC_LOG,LOG4J}_OPTS")
        got = subprocess.check_output([*shell, script], env={"PATH": os.environ["PATH"]}, text=True)
        self.assertEqual(got.split(), ["-Xlog:gc=off", "-Dlog4j2.level=INFO"])

    @needs_compose
    def test_kafka_keeps_its_file_of_settings_for_single_loggers(self):
        *shell, script = self.files["docker-compose.yml"]["services"]["kafka"]["command"]
        script = script.replace("$$", "$").replace("/etc/kafka/docker/run", "env")
        env = {"PATH": os.environ["PATH"], "KAFKA_LOG4J_LOGGERS": "kafka.controller=DEBUG"}
        self.assertNotIn("KAFKA_LOG4J_OPTS", subprocess.check_output([*shell, script], env=env, text=True))

    def test_three_brokers_have_the_timeouts_that_the_network_test_tries(self):
        timeouts = re.findall(r"^ +([a-z.]+\.timeout[a-z.]+)=(\d+)$", (ROOT / "deploy/kafka/nodes.sh").read_text(), re.M)
        strimzi = next(yaml.safe_load_all((ROOT / "deploy/kubernetes/kafka/kafka.yaml").read_text()))
        self.assertTrue(timeouts)
        for name, value in timeouts:
            self.assertEqual(str(strimzi["spec"]["kafka"]["config"][name]), value)
            for broker in ("kafka", "kafka-2", "kafka-3"):
                got = environment(self.files["deploy/docker/three.yml"]["services"][broker])
                self.assertEqual(str(got["KAFKA_" + name.upper().replace(".", "_")]), value)

    def test_only_a_single_broker_flushes_each_write(self):
        def on_host(brokers):
            script = f'. deploy/kafka/nodes.sh; settings_of 1 {brokers}; printf "%s\\n" "${{settings[@]}}"'
            return subprocess.check_output(["bash", "-c", script], cwd=ROOT, text=True)

        def flushes(settings):
            values = re.findall(r"(?im)^[^#\n]*log.flush.interval.messages\D+(\d+)", settings)
            return values == ["1"]

        def in_compose(file, service):
            return yaml.safe_dump(environment(self.files[file]["services"][service]))

        single = ["one-server/kafka.properties", "kubernetes/dev/kafka.yaml", "kubernetes/test/kafka.yaml"]
        for file in single:
            self.assertTrue(flushes((ROOT / "deploy" / file).read_text()), file)
        self.assertTrue(flushes(on_host(1)))
        self.assertTrue(flushes(in_compose("docker-compose.yml", "kafka")))

        self.assertFalse(flushes((ROOT / "deploy/kubernetes/kafka/kafka.yaml").read_text()))
        self.assertFalse(flushes(on_host(3)))
        for service in ("kafka", "kafka-2", "kafka-3"):
            self.assertFalse(flushes(in_compose("deploy/docker/three.yml", service)), service)

    @needs_compose
    def test_likes_wait_for_one_of_three_brokers(self):
        for content, want in [("", "25s"), ("COUNTER_API_DEADLINE=3s", "3s")]:
            with self.subTest(content), tempfile.NamedTemporaryFile() as settings:
                pathlib.Path(settings.name).write_text(content)
                api = resolved("deploy/docker/three.yml", ENV_FILE=settings.name)["services"]["api"]
                self.assertEqual(environment(api)["COUNTER_API_DEADLINE"], want)

    @needs_compose
    def test_settings_come_from_the_shell_or_the_file(self):
        own = {"KAFKA_BROKERS": "own:9092", "COUNTER_PAGE_API": ":3001"}
        own |= {"COUNTER_KAFKA_PASSWORD": 'a #"$b}', "COUNTER_KAFKA_TLS_KEY": "a\nb"}
        text = "".join(f"{name}='{value}'\n" for name, value in own.items())
        bundled = {"KAFKA_BROKERS": "", "COUNTER_PAGE_API": ":3000/dev"}
        cases = [((ROOT / "config" / sample).read_text(), {}, bundled) for sample in (".env.dev", ".env.prod")]
        cases += [(text, {}, own), ("", own, own), ("KAFKA_BROKERS=other:9092", own, own)]
        for file in REPLICAS:
            for number, (content, shell, want) in enumerate(cases):
                with self.subTest(file=file, case=number), tempfile.NamedTemporaryFile() as settings:
                    pathlib.Path(settings.name).write_text(content)
                    services = resolved(file, ENV_FILE=settings.name, **shell)["services"]
                    for name in ("processor", "api", "gateway-1", "gateway-2", "eraser", "counter", "counter-sql"):
                        got = environment(services[name])
                        self.assertEqual({each: got[each].replace("$$", "$") for each in want}, want, name)
                        self.assertRegex(got["KAFKA_BROKER_URL"], "^kafka.broker.1.local:9092", name)
                        self.assertEqual(got["COUNTER_LOCALHOST_BROKERS"], got["KAFKA_BROKER_URL"], name)

    def test_the_manual_builds_each_image_once(self):
        named = re.search(r"^    docker compose build ([^#\n]+)", (ROOT / "docs/running.md").read_text(), re.M)[1].split()
        for file, config in self.files.items():
            services = config["services"]
            needed = {each["image"] for each in services.values() if "build" in each and not each.get("profiles")}
            self.assertCountEqual([services[name]["image"] for name in named], needed, file)
            self.assertIn("build", services["gateway-2"], "it can be updated alone")

    def test_counter_sorts_on_a_disk(self):
        for file, config in self.files.items():
            mounts = [(each["type"], each["target"]) for each in config["services"]["counter"]["volumes"]]
            self.assertIn(("volume", "/tmp"), mounts, file)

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

    @needs_compose
    def test_ports_are_on_loopback_unless_an_address_is_given(self):
        def addresses(config):
            return {(name, port.get("host_ip")) for name, each in config["services"].items() for port in each.get("ports", [])}

        for file, config in self.files.items():
            self.assertEqual({address for _, address in addresses(config)}, {"127.0.0.1"}, file)
            opened = addresses(resolved(file, PUBLISH_ON="0.0.0.0")) - addresses(config)
            self.assertEqual(opened, {(name, "0.0.0.0") for name in ("api", "gateway-1", "gateway-2")}, file)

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
