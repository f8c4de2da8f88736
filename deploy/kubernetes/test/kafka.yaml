apiVersion: v1
kind: Service
metadata: {name: likes-kafka-bootstrap}
spec: {selector: {app.kubernetes.io/name: kafka}, ports: [{port: 9092}]}
---
# Its data goes with the pod, which is how the test loses Kafka.
apiVersion: v1
kind: Pod
metadata: {name: kafka, labels: {app.kubernetes.io/name: kafka}}
spec:
  enableServiceLinks: false
  automountServiceAccountToken: false
  securityContext: {runAsNonRoot: true, runAsUser: 1000, seccompProfile: {type: RuntimeDefault}}
  volumes: [{name: data, emptyDir: {}}]
  containers:
    - name: kafka
      image: docker.io/apache/kafka:4.2.1
      resources: {requests: {cpu: 250m, memory: 1Gi}, limits: {memory: 2Gi}}
      readinessProbe: {tcpSocket: {port: 9092}, periodSeconds: 2, timeoutSeconds: 5}
      securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
      volumeMounts: [{name: data, mountPath: /var/lib/kafka/data}]
      env:
        - {name: KAFKA_NODE_ID, value: "1"}
        - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
        - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092,CONTROLLER://:9093"}
        - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://likes-kafka-bootstrap:9092"}
        - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
        - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "1@localhost:9093"}
        - {name: KAFKA_LOG_DIRS, value: /var/lib/kafka/data}
        - {name: KAFKA_LOG_FLUSH_INTERVAL_MESSAGES, value: "1"}
        - {name: KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR, value: "1"}
        - {name: KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS, value: "4"}
        - {name: KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR, value: "1"}
        - {name: KAFKA_TRANSACTION_STATE_LOG_MIN_ISR, value: "1"}
        - {name: KAFKA_TRANSACTION_STATE_LOG_NUM_PARTITIONS, value: "4"}
        - {name: KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS, value: "0"}
        - {name: KAFKA_AUTO_CREATE_TOPICS_ENABLE, value: "false"}
        - {name: KAFKA_HEAP_OPTS, value: -Xms256m -Xmx1g}
