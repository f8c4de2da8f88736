# One replica is enough, since requests wait in Kafka while it is away.
apiVersion: apps/v1
kind: Deployment
metadata: {name: eraser, labels: {app.kubernetes.io/part-of: likes}}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: eraser}}
  template:
    metadata: {labels: {app.kubernetes.io/name: eraser, app.kubernetes.io/part-of: likes}}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      terminationGracePeriodSeconds: 30
      containers:
        - name: eraser
          image: distributed-counter/counter
          args: [eraser]
          imagePullPolicy: IfNotPresent
          envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: credentials, optional: true}}]
          env: [{name: GOMEMLIMIT, value: 450MiB}]
          ports: [{name: admin, containerPort: 9100}]
          resources: {requests: {cpu: 10m, memory: 64Mi}, limits: {memory: 512Mi}}
          livenessProbe: {httpGet: {path: /livez, port: admin}, timeoutSeconds: 5}
          readinessProbe: {httpGet: {path: /readyz, port: admin}, timeoutSeconds: 5, periodSeconds: 5}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
---
apiVersion: v1
kind: Service
metadata: {name: eraser, labels: {app.kubernetes.io/part-of: likes}}
spec:
  selector: {app.kubernetes.io/name: eraser}
  ports: [{name: admin, port: 9100}]
