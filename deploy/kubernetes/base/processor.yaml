apiVersion: apps/v1
kind: StatefulSet
metadata: {name: processor}
spec:
  replicas: 3 # so that one processor may fail; running more replicas than there are partitions does not help
  serviceName: processors
  podManagementPolicy: Parallel # no processor waits for another one
  persistentVolumeClaimRetentionPolicy:
    whenScaled: Retain # keep the volume, so that a processor that comes back reads only new records
    whenDeleted: Retain # after a loss in Kafka, the volumes may have the only copy: see docs/internals/formats.md
  selector: {matchLabels: {app.kubernetes.io/name: processor}}
  template:
    metadata: {labels: {app.kubernetes.io/name: processor}}
    spec:
      # With service links, Kubernetes would set environment variables for each Service. A Service named counter would
      # yield variables such as COUNTER_PORT, which look like this project's settings.
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      terminationGracePeriodSeconds: 30 # a clean stop takes about a second
      topologySpreadConstraints:
        - {topologyKey: topology.kubernetes.io/zone, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: &processors {matchLabels: {app.kubernetes.io/name: processor}}}
        - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: ScheduleAnyway, labelSelector: *processors}
      containers:
        - name: processor
          image: distributed-counter/processor
          imagePullPolicy: IfNotPresent
          envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: credentials, optional: true}}]
          env:
            # From Kubernetes 1.35 on, a pod has a label with its node's zone. Without that label, the setting is empty.
            - {name: COUNTER_KAFKA_RACK, valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}}
          ports: [{name: admin, containerPort: 9100}, {name: peers, containerPort: 9200}]
          # Without COUNTER_MEMORY_MIB, a processor derives its memory budget from the limit below.
          # 512 MiB are enough for 12 partitions.
          resources: {requests: {cpu: 250m, memory: 512Mi}, limits: {memory: 512Mi}}
          livenessProbe: {httpGet: {path: /livez, port: admin}, timeoutSeconds: 5}
          readinessProbe: {httpGet: {path: /readyz, port: admin}, timeoutSeconds: 5, periodSeconds: 5}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /data}]
  volumeClaimTemplates: # to change the size later, see "Enlarge volumes" in docs/reference/kubernetes.md
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
---
# Processors learn each other's addresses from Kafka, so they need no DNS names. This Service exists because a
# StatefulSet needs one, and because Prometheus uses it to find the processors.
apiVersion: v1
kind: Service
metadata: {name: processors}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: processor}
  ports: [{name: admin, port: 9100}, {name: peers, port: 9200}]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: {name: processor}
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow # lets nodes be drained during a Kafka outage, when no processor is ready
  selector: {matchLabels: {app.kubernetes.io/name: processor}}
