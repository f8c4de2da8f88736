# The like counter on one server. "setup.sh --compose" installs this file, and the command "likes" runs it.
#
# The containers use the host's network, where all but Caddy listen on loopback. With published ports, Docker could
# hide clients' addresses from the rate limit. After a reboot they start in any order, and the programs wait for Kafka.
name: likes

x-service: &service
  network_mode: host
  restart: unless-stopped
  logging: {driver: json-file, options: {max-size: 10m, max-file: "3"}}
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]

# The programs are those that setup.sh has installed. The shell and the tools that they need, such as rclone, are
# the server's own too, because the image lacks some of them.
x-program: &program
  <<: *service
  image: debian:bookworm-slim
  user: ${LIKES_USER:?use the command likes}
  env_file: /etc/likes/checked.env
  read_only: true
  depends_on: [kafka]
  stop_grace_period: 30s
  volumes:
    - /usr:/usr:ro
    - /opt/likes:/opt/likes:ro
    - /etc/likes:/etc/likes:ro
    - /etc/ssl/certs/ca-certificates.crt:/etc/ssl/certs/ca-certificates.crt:ro
    - /var/lib/likes:/var/lib/likes
    - /var/backups/likes:/var/backups/likes

services:
  kafka:
    <<: *service
    # Not the newest: see docs/reference/brokers.md.
    image: apache/kafka:4.2.2
    stop_grace_period: 60s
    environment:
      # As in kafka.sh. The second variable also replaces Kafka's own choice of a collector.
      KAFKA_HEAP_OPTS: -Xms128m -Xmx384m -XX:+ExitOnOutOfMemoryError
      KAFKA_JVM_PERFORMANCE_OPTS: >-
        -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.1 -XX:-UseG1GC -XX:+UseSerialGC -XX:-UsePerfData
      KAFKA_LOG4J_OPTS: -Dlog4j2.level=WARN # to the console only, instead of files that nothing deletes
      KAFKA_GC_LOG_OPTS: -Dgclog=off # any value replaces the default, which keeps up to a gigabyte of files
      KAFKA_JMX_OPTS: -Djmx=off # any value replaces the default, which opens a port
    volumes:
      - /opt/likes/kafka.properties:/mnt/shared/config/server.properties:ro
      - /var/lib/likes/kafka:/var/lib/likes/kafka
    tmpfs: [/etc/kafka/secrets, /mnt/shared/config, /var/lib/kafka/data] # or they would become anonymous volumes

  processor:
    <<: *program
    command: /opt/likes/bin/processor
    environment: {COUNTER_ADMIN_ADDR: "127.0.0.1:9310"}

  api:
    <<: *program
    command: /opt/likes/bin/functions
    environment: {COUNTER_ADMIN_ADDR: "127.0.0.1:9311", GOMEMLIMIT: 128MiB}

  gateway:
    <<: *program
    command: /opt/likes/bin/gateway
    environment: {COUNTER_ADMIN_ADDR: "127.0.0.1:9312", GOMEMLIMIT: 256MiB}

  eraser:
    <<: *program
    command: /opt/likes/bin/counter eraser
    environment: {COUNTER_ADMIN_ADDR: "127.0.0.1:9315", GOMEMLIMIT: 200MiB}

  health:
    <<: *program
    command: /opt/likes/bin/counter server health 127.0.0.1:9313

  # The command likes sets the profile, and for SQLite the user and the folder.
  sql:
    <<: *program
    profiles: [sql]
    command: /opt/likes/bin/counter-sql ${LIKES_DATABASE_OPTIONS:-}
    user: ${LIKES_SQLITE_USER:-$LIKES_USER}
    environment:
      COUNTER_ADMIN_ADDR: "127.0.0.1:9314"
      DATABASE_URL: "${LIKES_DATABASE_URL:-}"
      # With SQLite, the program runs as the site's user, who can read its environment.
      COUNTER_API_KEYS: ""
      COUNTER_TOKEN_SECRET: ""
      COUNTER_TOKEN_SECOND_SECRET: ""
      COUNTER_TICKET_SECRET: ""
      COUNTER_TICKET_SECOND_SECRET: ""
      COUNTER_VIEWERS_SECRET: ""
      LIKES_BACKUP_REMOTE: ""
      OTEL_EXPORTER_OTLP_HEADERS: ""
      OTEL_EXPORTER_OTLP_TRACES_HEADERS: ""
    volumes:
      - /usr:/usr:ro
      - /opt/likes:/opt/likes:ro
      - /etc/likes:/etc/likes:ro
      - /etc/ssl/certs/ca-certificates.crt:/etc/ssl/certs/ca-certificates.crt:ro
      - ${LIKES_SQLITE_FOLDER:-/dev/null}:${LIKES_SQLITE_FOLDER:-/unused}

  caddy:
    <<: *service
    profiles: [caddy] # the value of LIKES_PROXY
    image: caddy:2
    command: caddy run --config /opt/likes/Caddyfile
    cap_add: [NET_BIND_SERVICE]
    environment: {LIKES_HOST: "${LIKES_HOST}", GOMEMLIMIT: 512MiB}
    volumes:
      - /opt/likes/Caddyfile:/opt/likes/Caddyfile:ro
      - /var/lib/likes/caddy:/var/lib/likes/caddy

  # Sleeps until 03:00 UTC, makes a backup, and begins again. "likes backup" runs in this container too.
  backup:
    <<: *program
    command:
      - bash
      - -c
      - while sleep $$((86400 - (EPOCHSECONDS - 3 * 3600) % 86400)); do timeout 3h /opt/likes/backup.sh; done
    stop_signal: SIGKILL # as a container's first process, the shell would ignore SIGTERM
