# This overlay is for trying things out on a cluster of one node. It runs a single Kafka broker, without TLS or users,
# and needs Strimzi.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: likes
resources: [../base, kafka.yaml]
replicas: [{name: processor, count: 2}]
patches:
  # The broker's volume goes with the overlay, and the stores of its processors would not fit the next Kafka.
  - target: {kind: StatefulSet, name: processor}
    patch: |-
      - {op: replace, path: /spec/persistentVolumeClaimRetentionPolicy/whenDeleted, value: Delete}
# Volumes for the gateways. Without them, each restart loses the history that is older than a week.
# components: [../history] # to take it out again, follow "Remove the component" in docs/reference/kubernetes.md
