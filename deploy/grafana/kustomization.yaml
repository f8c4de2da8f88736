# The dashboards for the Grafana of kube-prometheus-stack, which finds them by the label grafana_dashboard.
# The folder ../kubernetes/monitoring includes this folder.
apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
configMapGenerator:
  - name: likes-dashboards
    files: [dashboards/fleet.json, dashboards/videos.json]
    options: {disableNameSuffixHash: true, labels: {grafana_dashboard: "1"}}
