apiVersion: apps/v1
kind: Deployment
metadata: {name: api}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: api}}
  template:
    metadata: {labels: {app.kubernetes.io/name: api}}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      terminationGracePeriodSeconds: 50 # after COUNTER_DRAIN, a like may wait for COUNTER_API_DEADLINE
      topologySpreadConstraints:
        - {topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: &apis {matchLabels: {app.kubernetes.io/name: api}}}
        - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: *apis}
      containers:
        - name: api
          image: distributed-counter/functions
          imagePullPolicy: IfNotPresent
          envFrom: # a later source wins; ../access explains the first two
            - configMapRef: {name: access, optional: true}
            - secretRef: {name: access, optional: true}
            - configMapRef: {name: settings}
            - secretRef: {name: credentials, optional: true}
          env:
            - {name: COUNTER_DRAIN, value: 10s} # keep serving this long after SIGTERM, until all balancers have stopped sending requests
            - {name: GOMEMLIMIT, valueFrom: {resourceFieldRef: {resource: requests.memory}}} # Go collects garbage more often as the API nears its requested memory
          ports: [{name: admin, containerPort: 9100}, {name: http, containerPort: 3000}]
          resources: {requests: {cpu: 250m, memory: 256Mi}, limits: {memory: 512Mi}}
          livenessProbe: {httpGet: {path: /livez, port: admin}, timeoutSeconds: 5}
          readinessProbe: {httpGet: {path: /readyz, port: admin}, timeoutSeconds: 5, periodSeconds: 5}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
---
apiVersion: v1
kind: Service
metadata: {name: api}
spec:
  selector: {app.kubernetes.io/name: api}
  ports: [{name: http, port: 3000}, {name: admin, port: 9100}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: api}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: {matchLabels: {app.kubernetes.io/name: api}}
