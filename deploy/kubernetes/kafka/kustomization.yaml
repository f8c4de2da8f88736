# This component makes Strimzi run three Kafka brokers with TLS, and create a user for each program. Each user may do
# only what docs/reference/permissions.md lists.
# Strimzi makes the passwords and certificates, and keeps them in Secrets.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [kafka.yaml, users.yaml]
configMapGenerator:
  - name: settings
    behavior: merge
    envs: [settings.env]
patches:
  - path: credentials.yaml
  - target: {kind: Deployment, name: eraser}
    patch: |-
      - {op: add, path: /spec/template/spec/volumes, value: [{name: kafka, secret: {secretName: likes-cluster-ca-cert}}]}
      - {op: add, path: /spec/template/spec/containers/0/volumeMounts, value: [{name: kafka, mountPath: /kafka}]}
      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: COUNTER_KAFKA_USER, value: counter}}
      - {op: add, path: /spec/template/spec/containers/0/env/-, value: {name: COUNTER_KAFKA_PASSWORD, valueFrom: {secretKeyRef: {name: counter, key: password}}}}
  - target: {kind: CronJob, name: audit|backup, labelSelector: app.kubernetes.io/part-of=likes}
    patch: |-
      - {op: add, path: /spec/jobTemplate/spec/template/spec/volumes/-, value: {name: kafka, secret: {secretName: likes-cluster-ca-cert}}}
      - {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0/volumeMounts/-, value: {name: kafka, mountPath: /kafka}}
      - {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0/env/-, value: {name: COUNTER_KAFKA_USER, value: counter}}
      - {op: add, path: /spec/jobTemplate/spec/template/spec/containers/0/env/-, value: {name: COUNTER_KAFKA_PASSWORD, valueFrom: {secretKeyRef: {name: counter, key: password}}}}
