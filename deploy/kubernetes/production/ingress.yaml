# Any Ingress controller will do. You need not raise its timeouts, because WebSockets and event streams are never silent
# for longer than 25 seconds. You do not need sticky sessions either, because gateways forward requests to each other.
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: {name: likes}
spec:
  tls: [{hosts: [likes.example.com], secretName: likes-tls}]
  rules:
    - host: likes.example.com
      http:
        paths:
          - {path: /prod, pathType: Prefix, backend: {service: {name: api, port: {name: http}}}}
          - {path: /, pathType: Prefix, backend: {service: {name: gateway, port: {name: http}}}}
