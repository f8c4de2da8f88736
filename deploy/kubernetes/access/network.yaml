# The API and gateways fetch the issuer's key set. A policy cannot name a host, so this one opens the port to all hosts.
# Leave it out unless COUNTER_TOKEN_KEYS is a URL.
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: issuer}
spec:
  podSelector: {matchExpressions: [{key: app.kubernetes.io/name, operator: In, values: [api, gateway]}]}
  policyTypes: [Egress]
  egress: [{ports: [{port: 443}]}]
