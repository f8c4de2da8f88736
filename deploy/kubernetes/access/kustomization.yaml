# This component limits who may like, and how often. It needs the Secret "access": see docs/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [network.yaml]
configMapGenerator:
  - name: settings
    behavior: merge
    envs: [settings.env]
patches:
  # The Secret is not optional, so a pod waits for it instead of refusing every key and token.
  - target: {kind: Deployment, name: api|gateway|counter}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/envFrom/-, value: {secretRef: {name: access}}}
