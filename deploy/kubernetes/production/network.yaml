# These policies restrict the connections to and from the programs. The kubelet's probes are always let through.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: likes}
spec:
  podSelector: &programs {matchLabels: {app.kubernetes.io/part-of: likes}}
  policyTypes: [Ingress, Egress]
  ingress:
    - from: [{podSelector: *programs}] # peers, and gateways, which read viewers' likes at the processors' port admin
    - from: [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}]
      ports: [{port: admin}] # not public, because this port also serves Go's pprof profiles
  egress:
    - to: [{podSelector: *programs}]
    - ports: [{port: 53, protocol: UDP}, {port: 53, protocol: TCP}]
    - ports: [{port: 9093}] # Kafka
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: public}
spec:
  podSelector: {matchExpressions: [{key: app.kubernetes.io/name, operator: In, values: [api, gateway]}]}
  ingress: [{ports: [{port: http}]}]
