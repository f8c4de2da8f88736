# This folder describes the programs, set up for a Kafka that has neither TLS nor users. Deploy either ../dev or
# ../production; both include this folder.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [processor.yaml, api.yaml, gateway.yaml, counter.yaml]
labels:
  - pairs: {app.kubernetes.io/part-of: likes}
    includeTemplates: true
configMapGenerator:
  - name: settings # kustomize appends a hash of the settings to this name, so a change restarts the programs
    envs: [settings.env]
