# Makes KEDA adjust the number of processors to the load.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [scaling.yaml]
patches:
  - target: {kind: StatefulSet, name: processor}
    patch: | # without this patch, each kubectl apply would reset the number of replicas that KEDA chose
      - {op: remove, path: /spec/replicas}
