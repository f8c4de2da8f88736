# This overlay is for trying things out on a cluster of one node. It runs a single Kafka broker, without TLS or users,
# and needs Strimzi.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: likes
resources: [../base, kafka.yaml]
replicas: [{name: processor, count: 2}]
# Volumes for the gateways. Without them, each restart loses the history that is older than a week.
# components: [../history] # to take it out again, follow "Remove the component" in docs/reference/kubernetes.md
