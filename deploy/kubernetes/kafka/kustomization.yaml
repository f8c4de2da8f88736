# This component makes Strimzi run three Kafka brokers with TLS, and create a user for each program. Each user may do
# only what docs/running.md lists under "Permissions".
# Strimzi makes the passwords and certificates, and keeps them in Secrets.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [kafka.yaml, users.yaml]
configMapGenerator:
  - name: settings
    behavior: merge
    envs: [settings.env]
patches: [{path: credentials.yaml}]
