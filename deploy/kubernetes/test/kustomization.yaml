# scripts/test/kubernetes.sh adds this component to ../base. It runs Kafka without Strimzi, whose installation would
# reach beyond the test's namespace, and makes the fleet fit on a node with two cores.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [kafka.yaml]
replicas: [{name: processor, count: 2}]
configMapGenerator:
  - name: settings
    behavior: merge
    literals: [COUNTER_PANE=5s, COUNTER_LISTINGS=public, VIEWER_INTENTS_TOPIC_PARTITIONS=3]
patches:
  - target: {kind: Deployment|StatefulSet}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/resources/requests/cpu, value: 50m}
