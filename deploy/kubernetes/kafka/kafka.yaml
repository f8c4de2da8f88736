apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: likes}
spec:
  kafka:
    rack: {type: topology-label, topologyKey: topology.kubernetes.io/zone} # the copies of a record are in different zones
    listeners:
      - {name: tls, port: 9093, type: internal, tls: true, authentication: {type: scram-sha-512}}
    authorization: {type: simple}
    config: # a write needs two of the three copies, so one broker may fail
      default.replication.factor: 3
      min.insync.replicas: 2
      offsets.topic.replication.factor: 3
      transaction.state.log.replication.factor: 3
      transaction.state.log.min.isr: 2
      share.coordinator.state.topic.replication.factor: 3
      share.coordinator.state.topic.min.isr: 2
      auto.create.topics.enable: false
      replica.selector.class: org.apache.kafka.common.replica.RackAwareReplicaSelector # see COUNTER_KAFKA_RACK
  entityOperator: {userOperator: {}}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: broker, labels: {strimzi.io/cluster: likes}}
spec:
  replicas: 3
  roles: [broker]
  jvmOptions: {"-Xms": 2g, "-Xmx": 2g}
  resources: {requests: {cpu: "1", memory: 4Gi}, limits: {memory: 4Gi}} # half of the memory is left for the page cache
  storage:
    type: jbod
    volumes: [{id: 0, type: persistent-claim, size: 100Gi}]
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaNodePool
metadata: {name: controller, labels: {strimzi.io/cluster: likes}}
spec:
  replicas: 3
  roles: [controller]
  resources: {requests: {cpu: 250m, memory: 1Gi}, limits: {memory: 1Gi}}
  storage:
    type: jbod
    volumes: [{id: 0, type: persistent-claim, size: 10Gi, kraftMetadata: shared}]
