# A pod from which to copy backups, since the image of counter has no tools for that. It ends after an hour, because
# the job cannot use the volume from another node meanwhile.
apiVersion: v1
kind: Pod
metadata: {name: backups}
spec:
  restartPolicy: Never
  terminationGracePeriodSeconds: 1 # as a container's first process, sleep ignores SIGTERM
  automountServiceAccountToken: false
  securityContext: {runAsNonRoot: true, runAsUser: 10001, runAsGroup: 10001, seccompProfile: {type: RuntimeDefault}}
  containers:
    - name: reader
      image: docker.io/library/debian:bookworm-slim
      command: [sleep, 1h]
      workingDir: /backups
      resources: {requests: {cpu: 10m, memory: 16Mi}, limits: {memory: 128Mi}}
      securityContext: {allowPrivilegeEscalation: false, readOnlyRootFilesystem: true, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: backups, mountPath: /backups, readOnly: true}]
  volumes: [{name: backups, persistentVolumeClaim: {claimName: backups}}]
