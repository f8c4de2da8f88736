# This component needs the Prometheus Operator. If your Prometheus selects monitors and rules by a label, add that
# label here.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources: [monitor.yaml, rules.yaml, ../../grafana]
# labels: [{pairs: {release: prometheus}}]
