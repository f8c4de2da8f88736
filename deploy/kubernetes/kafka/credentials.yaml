# Strimzi makes a Secret for each KafkaUser, with the user's password. A pod does not start until its Secret exists.
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: processor}
spec:
  template:
    spec:
      volumes: [{name: kafka, secret: {secretName: likes-cluster-ca-cert}}]
      containers:
        - name: processor
          volumeMounts: [{name: kafka, mountPath: /kafka}]
          env:
            - {name: COUNTER_KAFKA_USER, value: processor}
            - {name: COUNTER_KAFKA_PASSWORD, valueFrom: {secretKeyRef: {name: processor, key: password}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: api}
spec:
  template:
    spec:
      volumes: [{name: kafka, secret: {secretName: likes-cluster-ca-cert}}]
      containers:
        - name: api
          volumeMounts: [{name: kafka, mountPath: /kafka}]
          env:
            - {name: COUNTER_KAFKA_USER, value: api}
            - {name: COUNTER_KAFKA_PASSWORD, valueFrom: {secretKeyRef: {name: api, key: password}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: gateway}
spec:
  template:
    spec:
      volumes: [{name: kafka, secret: {secretName: likes-cluster-ca-cert}}]
      containers:
        - name: gateway
          volumeMounts: [{name: kafka, mountPath: /kafka}]
          env:
            - {name: COUNTER_KAFKA_USER, value: gateway}
            - {name: COUNTER_KAFKA_PASSWORD, valueFrom: {secretKeyRef: {name: gateway, key: password}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: counter}
spec:
  template:
    spec:
      volumes: [{name: kafka, secret: {secretName: likes-cluster-ca-cert}}]
      containers:
        - name: counter
          volumeMounts: [{name: kafka, mountPath: /kafka}]
          env:
            - {name: COUNTER_KAFKA_USER, value: counter}
            - {name: COUNTER_KAFKA_PASSWORD, valueFrom: {secretKeyRef: {name: counter, key: password}}}
