# This component makes a backup every night. It needs the claim in volume.yaml: see docs/reference/kubernetes.md.
# List it before ../kafka, which gives the job its login.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [job.yaml]
