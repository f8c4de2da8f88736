# This component runs the worker that carries out POST /erasures: see docs/reference/maintenance.md#run-the-eraser.
# List it before ../kafka, which gives it its login.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [eraser.yaml]
