# The volume of the backups. It is no part of an overlay, so that deleting the fleet does not delete its backups.
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: backups}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 10Gi}}}
