# This file runs everything in containers: Kafka, the API, the processors, the eraser and the gateways.
#
#   docker compose build processor api gateway-1 eraser      build each image once; both gateways run the same one
#   docker compose up --detach                               start it; it also starts again after a reboot
#   docker compose up --detach --scale processor=5           run five processors instead of two
#   docker compose run --rm counter status                   show problems and remedies; --help lists all commands
#   docker compose --profile monitoring up --detach          add Prometheus and Grafana; "down" needs this --profile too
#   docker compose down --remove-orphans                     stop it, and keep the counts
#   docker compose down --remove-orphans --volumes           stop it, and delete the counts
#
#   likes        http://localhost:3000/dev/videos/ID/likes
#   the page     http://localhost:8000; the second gateway serves it on port 8001
#   Kafka        localhost:9094; containers on the network main-net use kafka.broker.1.local:9092
#   dashboards   http://localhost:3030; Prometheus is on port 9090. Both need --profile monitoring
#
# Only this machine has these ports; but before Docker 28, a neighbor on the same network may reach them too.
# To open 3000, 8000 and 8001 to the network, write PUBLISH_ON=0.0.0.0 into a file .env beside this one.
#
# Write your settings into config/.env. They take precedence over config/.env.prod, which only containers read. The
# settings in this file override both files, and so do the shell's values of those in deploy/docker/shell.env, such as
# KAFKA_BROKERS for your own Kafka. With RUNNER=docker, the Makefile uses this compose project and any override file, so
# you can mix make and docker compose commands; only make passes on the shell's other settings. deploy/docker/three.yml
# is the same fleet with three brokers.
#
# Batches, unlikes and rankings need a key. To set one, copy the settings under "Who may like" from config/.env.prod to
# config/.env, which neither git nor an image takes in, and run "up" again.
# "docker compose run --rm counter key" makes a server key. The containers have none of this machine's files, so give
# COUNTER_TOKEN_KEYS as a URL or as JSON. For one like per viewer or guest, copy the settings under that heading too;
# to try it without keys, copy config/.env.dev to config/.env.
name: distributed-counter

# The restart policy is "unless-stopped", so that the containers start again after a reboot. The policy
# "on-failure" would not restart them: they end with status 0 when the Docker engine stops them at shutdown.
x-service: &service
  restart: unless-stopped
  logging: {driver: json-file, options: {max-size: 10m, max-file: "3"}}

x-program: &program
  <<: *service
  networks: [main-net]
  depends_on: {kafka: {condition: service_healthy}}
  env_file:
    - deploy/docker/shell.env
    - config/.env.prod
    - {path: "${ENV_FILE:-config/.env}", required: false}
    - deploy/docker/shell-wins.env
  environment: &environment
    KAFKA_BROKER_URL: &bundled kafka.broker.1.local:9092 # applies unless KAFKA_BROKERS is set
    COUNTER_LOCALHOST_BROKERS: *bundled
    COUNTER_ADMIN_ADDR: ":9100" # for Prometheus, and for gateways, which read viewers' likes from processors
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  stop_grace_period: 30s # after SIGTERM, the API and the gateways serve for 5 s more; stopping then takes a second

x-build: &build
  context: .
  dockerfile: deploy/docker/Dockerfile
  args: {VERSION: "${VERSION:-development}", COMMIT: "${COMMIT:-unknown}"}
  labels: {distributed-counter.code: "${CODE_CKSUM:-}"} # by this, make notices a container with other code

x-gateway: &gateway
  <<: *program
  image: distributed-counter/gateway
  build: {<<: *build, target: gateway}
  mem_limit: 1g # a gateway, like the API, collects garbage more often when it comes near its memory limit
  environment:
    <<: *environment
    COUNTER_GATEWAY_ADDR: ":8000"
    COUNTER_GATEWAY_PEERS: gateway-1:8000,gateway-2:8000 # lets the gateways run behind one load balancer

x-monitoring: &monitoring
  <<: *service
  profiles: [monitoring]
  networks: [main-net]
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
  mem_limit: 512m

services:
  kafka:
    <<: *service
    image: apache/kafka:${KAFKA_VERSION:-4.2.2} # not the newest: see docs/reference/brokers.md
    # Keep an older Kafka away from the data of 4.3 or newer. is_newer in deploy/kafka/nodes.sh explains the check.
    command:
      - bash
      - -c
      - |
        case ${KAFKA_VERSION:-4.2.2} in 3.* | 4.[012].*)
          if cat "$$KAFKA_LOG_DIRS"/__cluster_metadata-0/*.{checkpoint,log} 2>/dev/null |
            LC_ALL=C tr -d '\000\200-\377' | LC_ALL=C grep -q $$'\021metadata.version[\036-\177]'; then
            echo "A newer Kafka wrote this volume, which is unchanged. Start it with: KAFKA_VERSION=4.4.0 docker compose up"
            exit 1
          fi
        esac
        meta=$$KAFKA_LOG_DIRS/meta.properties # a volume keeps its cluster id
        [ ! -e "$$meta" ] || CLUSTER_ID=$$(sed -n 's/^cluster.id=//p' "$$meta")
        # Log only to the console, which Docker bounds, and not also to files that nothing deletes.
        export KAFKA_GC_LOG_OPTS=$${KAFKA_GC_LOG_OPTS:--Xlog:gc=off}
        case ${KAFKA_VERSION:-4.2.2}/$$KAFKA_LOG4J_LOGGERS in
          3.* | */?*) ;; # Kafka 3, and levels for single loggers, need the image's file of settings
          *) export KAFKA_LOG4J_OPTS=$${KAFKA_LOG4J_OPTS:--Dlog4j2.level=$${KAFKA_LOG4J_ROOT_LOGLEVEL:-INFO}} ;;
        esac
        exec /etc/kafka/docker/run
    hostname: kafka.broker.1.local
    mem_limit: 2g # room for the Java heap (KAFKA_HEAP_OPTS) and for the page cache
    networks: {main-net: {aliases: [kafka.broker.1.local]}}
    ports: ["127.0.0.1:${KAFKA_PORT:-9094}:9094"]
    volumes: ["kafka:/var/lib/kafka/data"]
    tmpfs: [/etc/kafka/secrets, /mnt/shared/config] # without tmpfs, these empty folders would become anonymous volumes
    stop_grace_period: 60s
    # If any Kafka setting is given, the image ignores its own defaults, so this list has to be complete. The
    # settings match those in deploy/kafka/nodes.sh.
    environment:
      KAFKA_NODE_ID: 1
      KAFKA_PROCESS_ROLES: broker,controller
      KAFKA_LISTENERS: INTERNAL://:9092,OUTSIDE://:9094,CONTROLLER://:9093
      KAFKA_ADVERTISED_LISTENERS: INTERNAL://kafka.broker.1.local:9092,OUTSIDE://localhost:${KAFKA_PORT:-9094}
      KAFKA_LISTENER_SECURITY_PROTOCOL_MAP: INTERNAL:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT
      KAFKA_INTER_BROKER_LISTENER_NAME: INTERNAL
      KAFKA_CONTROLLER_LISTENER_NAMES: CONTROLLER
      KAFKA_CONTROLLER_QUORUM_VOTERS: 1@localhost:9093
      KAFKA_LOG_DIRS: /var/lib/kafka/data
      KAFKA_LOG_FLUSH_INTERVAL_MESSAGES: 1 # no other broker has a copy
      KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_OFFSETS_TOPIC_NUM_PARTITIONS: 4
      KAFKA_TRANSACTION_STATE_LOG_REPLICATION_FACTOR: 1
      KAFKA_TRANSACTION_STATE_LOG_MIN_ISR: 1
      KAFKA_TRANSACTION_STATE_LOG_NUM_PARTITIONS: 4
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_REPLICATION_FACTOR: 1
      KAFKA_SHARE_COORDINATOR_STATE_TOPIC_MIN_ISR: 1
      KAFKA_GROUP_INITIAL_REBALANCE_DELAY_MS: 0
      KAFKA_METADATA_MAX_IDLE_INTERVAL_MS: 0
      KAFKA_NUM_PARTITIONS: 3
      KAFKA_AUTO_CREATE_TOPICS_ENABLE: "false"
      KAFKA_HEAP_OPTS: -Xms256m -Xmx1g
    # Check only that the port is open, because Kafka's own tools would start a Java VM for each check. If a program
    # connects before the broker is fully ready, it tries again.
    healthcheck:
      test: [CMD, bash, -c, "exec 3<>/dev/tcp/localhost/9092"]
      interval: 5s
      timeout: 5s
      retries: 5
      start_period: 180s # for slow machines; Kafka is healthy as soon as it answers

  # All replicas share one volume. Each replica locks the first free folder in that volume, and the lock is released
  # when the process ends for any reason. A restarted replica therefore finds a free folder that already has state, and
  # reads only the newer records from Kafka.
  processor:
    <<: *program
    image: distributed-counter/processor
    build: {<<: *build, target: processor}
    deploy: {replicas: 2}
    mem_limit: 2g # unless COUNTER_MEMORY_MIB is set, the processor derives its memory budget from this limit
    volumes: ["processors:/data"]
    environment: {<<: *environment, COUNTER_DATA_DIR: "/data/*"}

  api:
    <<: *program
    image: distributed-counter/functions
    build: {<<: *build, target: functions}
    mem_limit: 512m
    stop_grace_period: 45s # after COUNTER_DRAIN, a like may wait for COUNTER_API_DEADLINE
    environment: {<<: *environment, COUNTER_API_ADDR: ":3000"}
    ports: ["${PUBLISH_ON:-127.0.0.1}:${API_PORT:-3000}:3000"]

  gateway-1:
    <<: *gateway
    ports: ["${PUBLISH_ON:-127.0.0.1}:${GATEWAY_1_PORT:-8000}:8000"]
    volumes: ["gateway-1:/data"]

  gateway-2:
    <<: *gateway
    ports: ["${PUBLISH_ON:-127.0.0.1}:${GATEWAY_2_PORT:-8001}:8000"]
    volumes: ["gateway-2:/data"]

  # This service carries out the requests of POST /erasures: see docs/reference/maintenance.md#run-the-eraser.
  eraser:
    <<: *program
    image: distributed-counter/counter
    build: {<<: *build, target: counter}
    command: [eraser]
    mem_limit: 512m
    environment: {<<: *environment, GOMEMLIMIT: 450MiB}
    healthcheck: {test: [CMD, counter, healthcheck], interval: 5s, timeout: 6s, start_period: 60s}

  # Operators use this service to run one command at a time. It starts no other service, because "counter status" has
  # to show which services are down.
  counter:
    <<: *program
    profiles: [operator]
    restart: "no"
    depends_on: {}
    image: distributed-counter/counter
    build: {<<: *build, target: counter}
    mem_limit: 2g
    volumes: ["counter:/tmp"] # for sorting; a tmpfs would count against mem_limit
    environment: {<<: *environment, GOMEMLIMIT: 1800MiB}

  # This service copies counts into the PostgreSQL that DATABASE_URL names in config/.env: see docs/reference/sql.md.
  counter-sql:
    <<: *program
    profiles: [sql]
    depends_on: {} # it waits for Kafka by itself, which may be your own
    image: distributed-counter/counter-sql
    build: {<<: *build, target: counter-sql}
    mem_limit: 1g
    environment: {<<: *environment, GOMEMLIMIT: 900MiB}

  # Prometheus keeps metrics for 15 days, and evaluates the alerts in deploy/prometheus/rules.yml.
  prometheus:
    <<: *monitoring
    image: prom/prometheus:v3.15.1
    environment: {GOMEMLIMIT: 450MiB}
    ports: ["127.0.0.1:${PROMETHEUS_PORT:-9090}:9090"]
    volumes: ["./deploy/prometheus:/etc/prometheus:ro", "prometheus:/prometheus"]

  # Anybody on this machine may view the dashboards, and nobody can log in. Grafana keeps no state: it reads the
  # dashboards from deploy/grafana.
  grafana:
    <<: *monitoring
    image: grafana/grafana:13.2.4
    environment:
      GOMEMLIMIT: 450MiB
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_SECURITY_DISABLE_INITIAL_ADMIN_CREATION: "true"
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/provisioning/dashboards/fleet.json
      GF_USERS_DEFAULT_THEME: system
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_PLUGINS_PREINSTALL_DISABLED: "true" # otherwise Grafana would replace the image's plugin for Prometheus
    ports: ["127.0.0.1:${GRAFANA_PORT:-3030}:3000"]
    volumes:
      - ./deploy/grafana/datasources:/etc/grafana/provisioning/datasources:ro
      - ./deploy/grafana/dashboards:/etc/grafana/provisioning/dashboards:ro
    tmpfs: ["/var/lib/grafana:mode=1777", /tmp]

networks:
  main-net:
    name: ${NETWORK:-main-net}
    external: ${NETWORK_IS_MINE:-false} # true if you created the network yourself: docker network create main-net
    ipam: {config: [{subnet: "${SUBNET:-172.30.0.0/16}"}]}

volumes:
  kafka:
  processors:
  gateway-1: # has the only copy of the history that Kafka no longer keeps: see docs/internals/formats.md
  gateway-2:
  counter: # empty between commands
  prometheus:
