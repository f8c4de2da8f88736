# This component switches on one like per viewer. It needs ../access, and the Secret "viewers": see docs/reference/kubernetes.md.
# List it after ../kafka, whose users it extends.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
  - name: settings
    behavior: merge
    envs: [settings.env]
patches:
  - target: {kind: Deployment|StatefulSet, name: processor|gateway}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/envFrom/-, value: {secretRef: {name: viewers}}}
  # The second table in docs/reference/permissions.md. With brokers of your own, these patches find no target.
  - target: {kind: KafkaUser, name: api}
    patch: |-
      - {op: add, path: /spec/authorization/acls/-, value: {resource: {type: topic, name: viewer_intents}, operations: [Write]}}
  - target: {kind: KafkaUser, name: gateway}
    patch: |-
      - {op: add, path: /spec/authorization/acls/-, value: {resource: {type: topic, name: viewer_intents}, operations: [Describe]}}
      - {op: add, path: /spec/authorization/acls/-, value: {resource: {type: group, name: distirbuted-video-clicks-counter-viewer}, operations: [Describe]}}
  - target: {kind: KafkaUser, name: processor}
    patch: |-
      - {op: add, path: /spec/authorization/acls/-, value: {resource: {type: topic, name: viewer_intents}, operations: [AlterConfigs, Create, Delete, DescribeConfigs, Read, Write]}}
      - {op: add, path: /spec/authorization/acls/-, value: {resource: {type: topic, name: viewer_likes}, operations: [Create, DescribeConfigs, Read, Write]}}
      - {op: add, path: /spec/authorization/acls/-, value: {resource: {type: topic, name: video_clicks_ingestion}, operations: [Write]}}
      - {op: add, path: /spec/authorization/acls/-, value: {resource: {type: group, name: distirbuted-video-clicks-counter-viewer}, operations: [Read]}}
      - {op: add, path: /spec/authorization/acls/-, value: {resource: {type: transactionalId, name: viewer_likes/, patternType: prefix}, operations: [Write]}}
  - target: {kind: KafkaUser, name: counter}
    patch: |-
      - {op: add, path: /spec/authorization/acls/-, value: {resource: {type: topic, name: viewer_intents}, operations: [Alter, Describe, DescribeConfigs, Read, Write]}}
      - {op: add, path: /spec/authorization/acls/-, value: {resource: {type: topic, name: viewer_likes}, operations: [Alter, Describe, DescribeConfigs, Read, Write]}}
      - {op: add, path: /spec/authorization/acls/-, value: {resource: {type: group, name: distirbuted-video-clicks-counter-viewer}, operations: [Describe]}}
