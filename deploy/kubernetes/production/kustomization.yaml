# This overlay is for production, and runs three brokers. docs/reference/kubernetes.md explains what to change before the first
# start.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
namespace: likes
resources: [../base, autoscaling.yaml, ingress.yaml, network.yaml]
components:
  - ../backup # a backup every night. Needs the claim in ../backup/volume.yaml, and must come before ../kafka
  # - ../eraser # carries out POST /erasures. Needs ../access, and must come before ../kafka
  - ../kafka # needs Strimzi. Leave it out if you already have brokers
  - ../monitoring # needs the Prometheus Operator
  - ../keda # needs KEDA, and ../monitoring
  # - ../access # server keys, tokens and a rate limit. Needs the Secret "access"
  # - ../viewers # one like per viewer. Needs ../access, and the Secret "viewers"
  # Volumes for the gateways. Without them, each restart loses the history that is older than a week.
  - ../history # to take it out, follow "Remove the component" in docs/reference/kubernetes.md
configMapGenerator:
  - name: settings
    behavior: merge
    envs: [settings.env]
patches:
  - {path: processor.yaml}
  - {path: contour.yaml, target: {kind: Service, name: api|gateway}}
images: # put your registry and version here
  - {name: distributed-counter/processor, newName: registry.example.com/likes/processor, newTag: "1"}
  - {name: distributed-counter/functions, newName: registry.example.com/likes/functions, newTag: "1"}
  - {name: distributed-counter/gateway, newName: registry.example.com/likes/gateway, newTag: "1"}
  - {name: distributed-counter/counter, newName: registry.example.com/likes/counter, newTag: "1"}
