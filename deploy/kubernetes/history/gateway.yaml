apiVersion: apps/v1
kind: StatefulSet
metadata: {name: gateway}
spec:
  serviceName: gateways
  podManagementPolicy: Parallel # no gateway waits for another one
  # The volumes have the only copy of the history that Kafka no longer has.
  persistentVolumeClaimRetentionPolicy: {whenScaled: Retain, whenDeleted: Retain}
  template:
    metadata:
      labels: {app.kubernetes.io/component: history} # during a move, this tells these pods from the Deployment's
      annotations: {kubectl.kubernetes.io/default-container: gateway}
    spec:
      securityContext: {fsGroup: 10001, fsGroupChangePolicy: OnRootMismatch}
      containers:
        - name: gateway # stays the first, which other components patch
        # Operators run commands here. It shares the gateway's volume, and its loopback, on which the history is served.
        # It needs neither Kafka nor any Secret.
        - name: counter
          image: distributed-counter/counter
          args: [idle]
          imagePullPolicy: IfNotPresent
          env:
            - {name: COUNTER_ADMIN_ADDR, value: ":9100"}
            - {name: COUNTER_GATEWAY_DIR, value: /data}
            - {name: GOMEMLIMIT, value: 900MiB}
          resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 1Gi}}
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: data, mountPath: /data}, {name: tmp, mountPath: /tmp}]
      volumes:
        - {name: data, $patch: delete}
        - {name: tmp, emptyDir: {}} # a backfill sorts its file there
  volumeClaimTemplates: # to change the size later, see "Enlarge volumes" in docs/reference/kubernetes.md
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
