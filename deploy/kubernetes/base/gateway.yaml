apiVersion: apps/v1
kind: Deployment
metadata: {name: gateway}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: gateway}}
  template:
    metadata: {labels: {app.kubernetes.io/name: gateway}}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      terminationGracePeriodSeconds: 30
      topologySpreadConstraints:
        - {topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: &gateways {matchLabels: {app.kubernetes.io/name: gateway}}}
        - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: *gateways}
      containers:
        - name: gateway
          image: distributed-counter/gateway
          imagePullPolicy: IfNotPresent
          envFrom: # a later source wins; ../access explains the first two
            - configMapRef: {name: access, optional: true}
            - secretRef: {name: access, optional: true}
            - configMapRef: {name: settings}
            - secretRef: {name: credentials, optional: true}
          env:
            - {name: COUNTER_DRAIN, value: 10s}
            - {name: GOMEMLIMIT, valueFrom: {resourceFieldRef: {resource: requests.memory}}}
            # From Kubernetes 1.35 on, a pod has a label with its node's zone. Without that label, the setting is empty.
            - {name: COUNTER_KAFKA_RACK, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
          ports: [{name: admin, containerPort: 9100}, {name: http, containerPort: 8000}]
          resources: {requests: {cpu: 250m, memory: 512Mi}, limits: {memory: 1Gi}}
          livenessProbe: {httpGet: {path: /livez, port: admin}, timeoutSeconds: 5}
          readinessProbe: {httpGet: {path: /readyz, port: admin}, timeoutSeconds: 5, periodSeconds: 5}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /data}]
      volumes: [{name: data, emptyDir: {}}] # a new pod has only the history that Kafka still has; ../history keeps it
---
apiVersion: v1
kind: Service
metadata: {name: gateway}
spec:
  selector: {app.kubernetes.io/name: gateway}
  ports: [{name: http, port: 8000}]
---
# Gateways find each other through this Service, which COUNTER_GATEWAY_PEERS names. A gateway forwards each request to
# the gateway that has the client's session, so the balancer does not need sticky sessions.
apiVersion: v1
kind: Service
metadata: {name: gateways}
spec:
  clusterIP: None
  publishNotReadyAddresses: true # a gateway that is about to stop still has clients, so its peers must find it
  selector: {app.kubernetes.io/name: gateway}
  ports: [{name: http, port: 8000}, {name: admin, port: 9100}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: gateway}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector: {matchLabels: {app.kubernetes.io/name: gateway}}
