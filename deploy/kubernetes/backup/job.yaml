apiVersion: batch/v1
kind: CronJob
metadata: {name: backup, labels: {app.kubernetes.io/part-of: likes}}
spec:
  schedule: "17 2 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      activeDeadlineSeconds: 21600 # otherwise a pod that waits for its volume would silently hold up all later backups
      template:
        metadata: {labels: {app.kubernetes.io/name: backup, app.kubernetes.io/part-of: likes}}
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          automountServiceAccountToken: false
          # Without the policy, each run would make the earlier backups readable by the group.
          securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, fsGroup: 10001, fsGroupChangePolicy: OnRootMismatch, seccompProfile: {type: RuntimeDefault}}
          containers:
            - name: backup
              image: distributed-counter/counter
              args: [backup, --strict, --keep=30, /backups]
              imagePullPolicy: IfNotPresent
              envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: credentials, optional: true}}]
              env: [{name: GOMEMLIMIT, value: 1800MiB}]
              resources: {requests: {cpu: 250m, memory: 256Mi}, limits: {memory: 2Gi}}
              securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
              volumeMounts: [{name: tmp, mountPath: /tmp}, {name: backups, mountPath: /backups}]
          volumes: [{name: tmp, emptyDir: {}}, {name: backups, persistentVolumeClaim: {claimName: backups}}]
