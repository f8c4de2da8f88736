# The fleet of docker-compose.yml, but with three brokers. It survives the loss of one broker: there are three copies of
# each record, and a write needs two.
#
#   docker compose -f deploy/docker/three.yml build processor api gateway-1 eraser
#   docker compose -f deploy/docker/three.yml up --detach              make start-kafka RUNNER=docker BROKERS=3
#   docker compose -f deploy/docker/three.yml down --remove-orphans
#
# Scaling, logs and limits are as in docker-compose.yml, with three processors unless --scale asks for more.
# The fleet has its own project and volumes, because a cluster of three brokers cannot reuse a single broker's data.
name: distributed-counter-three

x-quorum: &quorum
  KAFKA_CONTROLLER_QUORUM_VOTERS: 1@kafka.broker.1.local:9093,2@kafka.broker.2.local:9093,3@kafka.broker.3.local:9093
  KAFKA_DEFAULT_REPLICATION_FACTOR: 3
  KAFKA_MIN_INSYNC_REPLICAS: 2
  KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 3
  KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 2
  KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 3
  KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: 2
  KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: "9223372036854775807" # Kafka's default: the copies make flushing needless
  # The others stop waiting for a vanished broker by the time its session ends, and not after 30 seconds.
  KAFKA_REQUEST_TIMEOUT_MS: 6000
  KAFKA_SOCKET_CONNECTION_SETUP_TIMEOUT_MS: 1500
  KAFKA_SOCKET_CONNECTION_SETUP_TIMEOUT_MAX_MS: 1500

x-program: &program
  depends_on:
    kafka-2: {condition: service_healthy}
    kafka-3: {condition: service_healthy}
  environment: &three
    KAFKA_BROKER_URL: &bundled kafka.broker.1.local:9092,kafka.broker.2.local:9092,kafka.broker.3.local:9092
    COUNTER_LOCALHOST_BROKERS: *bundled
    COUNTER_REPLICATION: 3

services:
  kafka:
    extends: {file: ../../docker-compose.yml, service: kafka}
    environment: *quorum

  kafka-2:
    extends: {file: ../../docker-compose.yml, service: kafka}
    hostname: kafka.broker.2.local
    networks: {main-net: {aliases: !override [kafka.broker.2.local]}}
    ports: !override ["127.0.0.1:${KAFKA_PORT_2:-9095}:9094"]
    volumes: ["kafka-2:/var/lib/kafka/data"]
    environment:
      <<: *quorum
      KAFKA_NODE_ID: 2
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka.broker.2.local:9092,OUTSIDE://localhost:${KAFKA_PORT_2:-9095}

  kafka-3:
    extends: {file: ../../docker-compose.yml, service: kafka}
    hostname: kafka.broker.3.local
    networks: {main-net: {aliases: !override [kafka.broker.3.local]}}
    ports: !override ["127.0.0.1:${KAFKA_PORT_3:-9096}:9094"]
    volumes: ["kafka-3:/var/lib/kafka/data"]
    environment:
      <<: *quorum
      KAFKA_NODE_ID: 3
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka.broker.3.local:9092,OUTSIDE://localhost:${KAFKA_PORT_3:-9096}

  processor:
    <<: *program
    extends: {file: ../../docker-compose.yml, service: processor}
    deploy: {replicas: 3}
  api:
    <<: *program
    extends: {file: ../../docker-compose.yml, service: api}
    env_file: [three.env]
  gateway-1: {<<: *program, extends: {file: ../../docker-compose.yml, service: gateway-1}}
  gateway-2: {<<: *program, extends: {file: ../../docker-compose.yml, service: gateway-2}}
  eraser: {<<: *program, extends: {file: ../../docker-compose.yml, service: eraser}}
  counter:
    extends: {file: ../../docker-compose.yml, service: counter}
    environment: *three
  counter-sql:
    extends: {file: ../../docker-compose.yml, service: counter-sql}
    environment: *three
  prometheus: {extends: {file: ../../docker-compose.yml, service: prometheus}}
  grafana: {extends: {file: ../../docker-compose.yml, service: grafana}}

networks:
  main-net:
    name: ${NETWORK:-main-net}
    external: ${NETWORK_IS_MINE:-false}
    ipam: {config: [{subnet: "${SUBNET:-172.30.0.0/16}"}]}

volumes:
  kafka:
  kafka-2:
  kafka-3:
  processors:
  gateway-1:
  gateway-2:
  counter:
  prometheus:
