apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: likes}
spec:
  kafka:
    version: 4.2.1 # if your cluster already runs a newer one, enter that: see "Kafka's version" in docs/reference/kubernetes.md
    listeners: [{name: plain, port: 9092, type: internal, tls: false}]
    config: # as in docker-compose.yml
      default.replication.factor: 1
      min.insync.replicas: 1
      log.flush.interval.messages: 1
      offsets.topic.replication.factor: 1
      offsets.topic.num.partitions: 4
      transaction.state.log.replication.factor: 1
      transaction.state.log.min.isr: 1
      transaction.state.log.num.partitions: 4
      share.coordinator.state.topic.replication.factor: 1
      share.coordinator.state.topic.min.isr: 1
      group.initial.rebalance.delay.ms: 0
      auto.create.topics.enable: false
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: broker, labels: {strimzi.io/cluster: likes}}
spec:
  replicas: 1
  roles: [broker, controller]
  jvmOptions: {"-Xms": 256m, "-Xmx": 1g}
  resources: {requests: {cpu: 250m, memory: 1Gi}, limits: {memory: 2Gi}}
  storage:
    type: jbod
    volumes: [{id: 0, type: persistent-claim, size: 10Gi, deleteClaim: true, kraftMetadata: shared}]
