#!/usr/bin/env bash
# Tests the image of counter-sql beside a fleet:  scripts/test/platform/sql.sh
# It runs the command under "In a container" in docs/reference/sql.md, with its own project, network and ports.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
. scripts/lib/process.sh
unset KAFKA_VERSION KAFKA_BROKERS "${!COUNTER_@}"

dir=$(mktemp -d) name=counter-sql-$$
export COMPOSE_PROJECT_NAME=$name NETWORK=$name NETWORK_IS_MINE=true ENV_FILE=$dir/env
export COMPOSE_PROGRESS=quiet PUBLISH_ON=127.0.0.1 KAFKA_PORT=$((RANDOM % 10000 + 20000)) API_PORT=0
while tcp_answers 127.0.0.1 $KAFKA_PORT; do KAFKA_PORT=$((KAFKA_PORT + 1)); done
printf '%s\n' COUNTER_PANE=2s "DATABASE_URL=postgres://counter:secret@$name/likes?sslmode=require" >"$ENV_FILE"

cleanup() {
  [ $? = 0 ] || docker compose --profile sql logs --tail 15
  docker compose --profile sql down --volumes
  docker rm --force "$name" >/dev/null 2>&1 || true
  docker network rm "$name" >/dev/null
  rm -rf "$dir"
}
docker network create "$name" >/dev/null
trap cleanup EXIT

start_postgres() {
  docker build --quiet --tag distributed-counter/test-postgres - >/dev/null <<'EOF'
FROM debian:bookworm-slim
RUN apt-get update && apt-get install -y --no-install-recommends postgresql
RUN pg_conftool set listen_addresses '*' && echo 'hostssl all all all scram-sha-256' >>/etc/postgresql/15/main/pg_hba.conf
USER postgres
CMD ["pg_ctlcluster", "--foreground", "15", "main", "start"]
EOF
  docker run --detach --init --name "$name" --network "$name" distributed-counter/test-postgres >/dev/null
  selects postgres 'SELECT 1' 1
  docker exec "$name" psql -q -c "CREATE ROLE counter LOGIN PASSWORD 'secret'" -c 'CREATE DATABASE likes OWNER counter'
}

# selects DATABASE QUERY ROW repeats a query until it gives the row, for up to two minutes.
selects() {
  local deadline=$((SECONDS + 120)) got
  until got=$(docker exec "$name" psql -At -c "$2" "$1" 2>&1) && [ "$got" = "$3" ]; do
    ((SECONDS < deadline)) || die "$2: got $got, want $3"
    sleep 1
  done
}

# like NUMBER sends a like, and waits until both tables have that many.
like() {
  curl -sf -o /dev/null --retry 30 --retry-delay 1 -X POST -H "Idempotency-Key: \"$1\"" \
    "http://$(docker compose port api 3000)/dev/videos/cat/likes"
  selects likes "SELECT sum(likes), (SELECT total FROM likes_totals) FROM likes WHERE size = '1min'" "$1|$1"
}

start_postgres
read -ra command < <(grep '^    docker compose up' docs/reference/sql.md)
"${command[@]}"
docker compose up --detach --wait --scale processor=1 processor api counter-sql
like 1
docker restart "$name" >/dev/null
like 2
say "the image of counter-sql has copied likes into PostgreSQL, also after a restart of the database"
