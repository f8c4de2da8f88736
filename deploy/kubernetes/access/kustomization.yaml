# This component adds server keys, tokens and a rate limit. It needs the Secret "access": see docs/reference/kubernetes.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [network.yaml]
configMapGenerator:
  # This ConfigMap stays in the cluster if an overlay is later applied without the component. ../base still reads it
  # and the Secret, so such an omission keeps the keys and the limits.
  - {name: access, envs: [settings.env], options: {disableNameSuffixHash: true}}
  # This copy has a hash in its name, so that a change restarts the programs. It is not merged into "settings", where it
  # would override a stricter value of the overlay.
  - {name: access-settings, envs: [settings.env]}
patches:
  # The Secret is not optional, so a pod waits for it instead of refusing every key and token.
  - target: {kind: Deployment|StatefulSet, name: api|gateway|counter}
    patch: |-
      - {op: add, path: /spec/template/spec/containers/0/envFrom/0, value: {configMapRef: {name: access-settings}}}
      - {op: add, path: /spec/template/spec/containers/0/envFrom/-, value: {secretRef: {name: access}}}
