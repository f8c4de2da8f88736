# For operators:  kubectl --namespace likes exec --stdin --tty deployment/counter -- counter status
apiVersion: apps/v1
kind: Deployment
metadata: {name: counter}
spec:
  selector: {matchLabels: {app.kubernetes.io/name: counter}}
  template:
    metadata: {labels: {app.kubernetes.io/name: counter}}
    spec:
      enableServiceLinks: false
      automountServiceAccountToken: false
      securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: counter
          image: distributed-counter/counter
          args: [idle]
          imagePullPolicy: IfNotPresent
          envFrom: # a later source wins; ../access explains the first two
            - configMapRef: {name: access, optional: true}
            - secretRef: {name: access, optional: true}
            - configMapRef: {name: settings}
            - secretRef: {name: credentials, optional: true}
          env: [{name: GOMEMLIMIT, value: 1800MiB}]
          resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 2Gi}} # the limit is high because "counter audit" may be run in this pod
          securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
          volumeMounts: [{name: tmp, mountPath: /tmp}]
      volumes: [{name: tmp, emptyDir: {}}] # commands sort large files there
---
# This job fails if a final count is not exact. The alert KubeJobFailed of kube-prometheus-stack reports the failure.
# To start an audit immediately, run:
#   kubectl --namespace likes create job --from cronjob/audit audit-now
apiVersion: batch/v1
kind: CronJob
metadata: {name: audit}
spec:
  schedule: "17 3 * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 0 # do not retry, because a second audit would fail in the same way
      template:
        metadata: {labels: {app.kubernetes.io/name: audit}}
        spec:
          restartPolicy: Never
          enableServiceLinks: false
          automountServiceAccountToken: false
          securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
          containers:
            - name: audit
              image: distributed-counter/counter
              args: [audit]
              imagePullPolicy: IfNotPresent
              envFrom: [{configMapRef: {name: settings}}, {secretRef: {name: credentials, optional: true}}]
              env: [{name: GOMEMLIMIT, value: 1800MiB}]
              resources: {requests: {cpu: 250m, memory: 256Mi}, limits: {memory: 2Gi}}
              securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
              volumeMounts: [{name: tmp, mountPath: /tmp}]
          volumes: [{name: tmp, emptyDir: {}}]
