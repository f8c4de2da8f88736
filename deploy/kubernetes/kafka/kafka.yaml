apiVersion: kafka.strimzi.io/v1
kind: Kafka
metadata: {name: likes}
spec:
  kafka:
    version: 4.2.1 # if your cluster already runs a newer one, enter that: see "Kafka's version" in docs/reference/kubernetes.md
    # Kafka puts the copies of a record into different zones, if it has brokers there. Strimzi does not spread the
    # pods over zones: the constraints of the node pools do.
    rack: {type: topology-label, topologyKey: topology.kubernetes.io/zone}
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
      # The others stop waiting for a vanished broker by the time its session ends, and not after 30 seconds.
      request.timeout.ms: 6000
      socket.connection.setup.timeout.ms: 1500
      socket.connection.setup.timeout.max.ms: 1500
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
  template:
    pod:
      topologySpreadConstraints: # required, not preferred: a pod stays in the zone of its first disk
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector: &brokers {matchLabels: {strimzi.io/cluster: likes, strimzi.io/pool-name: broker}}
        - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: *brokers}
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
  template:
    pod:
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          whenUnsatisfiable: DoNotSchedule
          labelSelector: &controllers {matchLabels: {strimzi.io/cluster: likes, strimzi.io/pool-name: controller}}
        - {topologyKey: kubernetes.io/hostname, maxSkew: 1, whenUnsatisfiable: DoNotSchedule, labelSelector: *controllers}
