"""Tests the component history without a cluster:  scripts/test/check-platform.sh kubernetes"""

import copy
import unittest

import yaml
from kubernetes_resources import (
    FOLDER,
    OVERLAYS,
    built,
    container,
    environment,
    named,
    of_kind,
    own_overlay,
    pods,
    with_components,
)

OTHERS = ("eraser", "access", "viewers")


def unchanged(resources):
    """Returns the resources that the component must leave alone."""
    changed = of_kind(resources, "Deployment", "StatefulSet", "HorizontalPodAutoscaler")
    return [each for each in resources if each not in changed or each["metadata"]["name"] != "gateway"]


class History(unittest.TestCase):
    def check(self, before, after):
        """Checks that the gateways have volumes and a sidecar, and that all else is as it was."""
        self.assertCountEqual(unchanged(after), unchanged(before))
        (gateways,) = [each for each in after if each not in unchanged(after)]
        self.assertEqual(gateways["kind"], "StatefulSet")
        spec = gateways["spec"]
        self.assertEqual(spec["replicas"], 2)
        self.assertEqual(
            spec["persistentVolumeClaimRetentionPolicy"], {"whenScaled": "Retain", "whenDeleted": "Retain"}
        )
        self.assertEqual(named(after, "Service", spec["serviceName"])["spec"]["clusterIP"], "None")

        old, new = pods(before)["gateway"], copy.deepcopy(spec["template"])
        sidecar = new["spec"]["containers"].pop()
        self.assertEqual(container(new), container(old))
        self.assertLessEqual(old["metadata"]["labels"].items(), new["metadata"]["labels"].items())
        self.assertEqual(new["spec"]["securityContext"]["fsGroup"], old["spec"]["securityContext"]["runAsGroup"])
        # Each mount has one volume, and "data" is no longer an emptyDir.
        self.assertEqual([each["metadata"]["name"] for each in spec["volumeClaimTemplates"]], ["data"])
        mounted = {mount["name"] for each in (container(new), sidecar) for mount in each["volumeMounts"]}
        self.assertCountEqual([each["name"] for each in new["spec"]["volumes"]], mounted - {"data"})

        variables = {each["name"]: each["value"] for each in sidecar["env"]}
        self.assertEqual(variables["COUNTER_ADMIN_ADDR"], environment(after, new)["COUNTER_ADMIN_ADDR"])
        for each in container(new), sidecar:
            self.assertIn({"name": "data", "mountPath": variables["COUNTER_GATEWAY_DIR"]}, each["volumeMounts"])
        self.assertEqual(sidecar["image"], container(pods(after)["counter"])["image"])
        self.assertEqual(sidecar["securityContext"], container(new)["securityContext"])

    def test_production_has_it(self):
        self.check(with_components(without="history"), built("production"))

    def test_one_line_switches_it_on_in_dev(self):
        self.check(built("dev"), with_components("history", overlay="dev"))

    def test_overlays_have_no_empty_key(self):
        # Kustomize takes the last of two equal keys, so an empty "components" would drop those that a user has added.
        for overlay in OVERLAYS:
            with self.subTest(overlay):
                keys = yaml.safe_load((FOLDER / overlay / "kustomization.yaml").read_text())
                self.assertEqual([key for key, value in keys.items() if not value], [])

    def test_with_all_other_components(self):
        self.check(with_components(*OTHERS, without="history"), with_components(*OTHERS))

    def test_an_overlay_that_is_based_on_production_may_add_it_again(self):
        self.assertCountEqual(own_overlay("production", "history"), built("production"))

    def test_the_order_does_not_matter(self):
        others = ("backup", "eraser", "kafka", "access", "viewers")
        self.check(own_overlay("base", *others), own_overlay("base", "history", *others))


if __name__ == "__main__":
    unittest.main()
