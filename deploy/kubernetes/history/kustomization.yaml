# This component gives each gateway a volume, so that the history outlasts its pod: see "Keep the history" in
# docs/reference/kubernetes.md. It turns the Deployment "gateway" into a StatefulSet.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
replicas: [{name: gateway, count: 2}] # a gateway that is added, or returns, needs a copy of the others' history
patches:
  - {path: gateway.yaml, target: {kind: Deployment, name: gateway}, options: {allowKindChange: true}}
  # A gateway that an autoscaler adds would have no past.
  - target: {kind: HorizontalPodAutoscaler, name: gateway}
    patch: |-
      {$patch: delete, apiVersion: autoscaling/v2, kind: HorizontalPodAutoscaler, metadata: {name: gateway}}
replacements:
  # An overlay that is based on ../production adds this component after the images have got their registry.
  - source: {kind: Deployment, name: counter, fieldPath: "spec.template.spec.containers.[name=counter].image"}
    targets: [{select: {kind: StatefulSet, name: gateway}, fieldPaths: ["spec.template.spec.containers.[name=counter].image"]}]
