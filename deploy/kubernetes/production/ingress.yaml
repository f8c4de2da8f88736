# The controller must pass WebSockets, and must not limit how long a response takes. For a load balancer's own health
# checks, the API and the gateway answer GET / with 200.
#
# - Contour needs the two annotations below, or it refuses WebSockets, and ends responses after 15 seconds. It also
#   needs those of contour.yaml.
# - For the AWS Load Balancer Controller, add the annotations alb.ingress.kubernetes.io/target-type: ip and
#   alb.ingress.kubernetes.io/scheme: internet-facing. It takes the certificate from AWS Certificate Manager.
# - GKE ends streams after 30 seconds, unless you create a BackendConfig "gateway" with timeoutSec: 86400. Annotate the
#   Service "gateway" with cloud.google.com/backend-config: '{"default": "gateway"}', and both "gateway" and "api" with
#   cloud.google.com/neg: '{"ingress": true}'.
# - ingress-nginx needs two connections for each stream (docs/running.md#nginx). Its fixes ended in March 2026.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata:
  name: likes
  annotations: # other controllers ignore these
    projectcontour.io/response-timeout: infinity
    projectcontour.io/websocket-routes: /
spec:
  tls: [{hosts: [likes.example.com], secretName: likes-tls}]
  rules:
    - host: likes.example.com
      http:
        paths:
          - {path: /prod, pathType: Prefix, backend: {service: {name: api, port: {name: http}}}}
          - {path: /, pathType: Prefix, backend: {service: {name: gateway, port: {name: http}}}}
