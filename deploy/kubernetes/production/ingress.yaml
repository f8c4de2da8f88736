# The controller must pass WebSockets, and must not limit how long a response takes. docs/reference/kubernetes.md has the settings
# for each controller.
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
