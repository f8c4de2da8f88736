#!/usr/bin/env bash
# Tests which Kafka the containers use, and counter's image at a million rows:  scripts/test/platform/kafka.sh
# It follows "In containers" and "On your own Kafka" in docs/running.md, with its own project, network and ports.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
. scripts/lib/process.sh
. scripts/lib/fleet.sh
root=$PWD
unset KAFKA_VERSION KAFKA_BROKERS "${!COUNTER_@}"
. deploy/kafka/nodes.sh

dir=$(mktemp -d) name=counter-kafka-$$
export FLEET=$name COMPOSE_PROJECT_NAME=$name NETWORK=$name NETWORK_IS_MINE=true ENV_FILE=$dir/env RUNNER=docker BROKERS=1
export KAFKA_PORT=$((RANDOM % 10000 + 20000)) API_PORT=0 GATEWAY_1_PORT=0 # for 0, Docker chooses a port
while tcp_answers 127.0.0.1 $KAFKA_PORT; do KAFKA_PORT=$((KAFKA_PORT + 1)); done
compose() { scripts/run/compose.sh --progress quiet "$@"; }
counter() { compose run --rm -T counter "$@"; }

cleanup() {
  [ $? = 0 ] || compose logs --tail 15
  docker rm --force --volumes "$name" >/dev/null 2>&1 || true
  compose --profile operator down --volumes
  docker network rm "$name" >/dev/null
  rm -rf "$dir"
}
docker network create --opt com.docker.network.bridge.host_binding_ipv4=127.0.0.1 "$name" >/dev/null
trap cleanup EXIT

# prints TEXT COMMAND… repeats a command until its output has the text, for up to three minutes.
prints() {
  local deadline=$((SECONDS + 180)) output
  until output=$("${@:2}" 2>&1) || true; [[ $output == *"$1"* ]]; do
    ((SECONDS < deadline)) || die "${*:2}: got $output, want $1"
    sleep 1
  done
}

# start_own_kafka starts a broker outside of the project, which demands a client certificate.
start_own_kafka() {
  local who
  mkdir -m 755 "$dir/broker"
  for who in broker client; do
    openssl req -x509 -newkey rsa:2048 -nodes -subj "/CN=$who" -addext "subjectAltName=DNS:$name" \
      -keyout "$dir/$who.key" -out "$dir/$who.pem" 2>/dev/null
  done
  cat "$dir"/broker.{key,pem} >"$dir/broker/keys.pem"
  cp "$dir/client.pem" "$dir/broker"
  settings_of 1 1
  printf '%s\n' "${settings[@]/OUTSIDE:PLAINTEXT/OUTSIDE:SSL}" log.dirs=/var/lib/kafka/data \
    controller.quorum.voters=1@localhost:9093 inter.broker.listener.name=INTERNAL \
    listeners=INTERNAL://localhost:9092,OUTSIDE://:9094,CONTROLLER://localhost:9093 \
    "advertised.listeners=INTERNAL://localhost:9092,OUTSIDE://$name:9094" ssl.client.auth=required \
    ssl.{key,trust}store.type=PEM ssl.keystore.location=/mnt/shared/config/keys.pem \
    ssl.truststore.location=/mnt/shared/config/client.pem >"$dir/broker/server.properties"
  chmod 644 "$dir"/broker/*
  docker run --detach --name "$name" --network "$name" --volume "$dir/broker:/mnt/shared/config:ro" \
    "apache/kafka:$version" >/dev/null
  prints "Kafka Server started" docker logs "$name"
}

printf '%s\n' COUNTER_PANE=2s COUNTER_VIEWERS=on "COUNTER_VIEWERS_SECRET=$(openssl rand -hex 32)" \
  "COUNTER_TOKEN_SECRET=$(openssl rand -hex 32)" COUNTER_GUESTS=on COUNTER_ANONYMOUS=single >"$ENV_FILE"
compose build counter

say "== A volume of Kafka $newest keeps opening, and localhost means the bundled Kafka"
KAFKA_VERSION=$newest deploy/kafka/start.sh
export KAFKA_BROKERS=localhost:9094
scripts/run/start.sh processor
counter import --yes - <<<$'video,total\ncat,7'
compose down
docker compose --progress quiet up --detach kafka
prints "KAFKA_VERSION=$newest" docker compose logs kafka
deploy/kafka/start.sh
scripts/run/start.sh processor
prints cat,7 counter export

say "== A million rows"
awk 'BEGIN { print "viewer,video"; for (i = 0; i < 1000000; i++) printf "u%d,v%035d\n", i / 10, i }' |
  counter import --pairs --yes -
counter backup --strict - >"$dir/likes.backup"
counter export --wait >"$dir/totals"
[ "$(grep -c '^v[0-9]*,1$' "$dir/totals")" = 1000000 ] || die "the export lacks totals: $(head -3 "$dir/totals")"
counter repair --yes
compose stop processor
counter resize --yes --partitions 4
counter resize --yes --viewers 13

say "== A move to another Kafka, which demands a certificate"
export KAFKA_BROKERS=$name:9094 COUNTER_KAFKA_TLS=on COUNTER_KAFKA_TLS_CA=$dir/broker.pem
export COUNTER_KAFKA_TLS_CERT=$dir/client.pem COUNTER_KAFKA_TLS_KEY=$dir/client.key
! scripts/run/start.sh processor 2>"$dir/refusal" || die "a processor on the bundled Kafka passed for one on $KAFKA_BROKERS"
compose down # the printed make targets would also stop this machine's own processes
start_own_kafka
! scripts/run/start.sh processor 2>"$dir/later" || die "a processor took the bundled Kafka's stores to $KAFKA_BROKERS"
remedy=$(grep '^ *docker volume rm ' "$dir/refusal")
grep -qxF "$remedy" "$dir/later" || die "the refusal of the stores lacks $remedy: $(cat "$dir/later")"
compose down
bash -c "$remedy"
for program in processor api gateway; do scripts/run/start.sh $program; done
[ -z "$(fleet_containers "$name" kafka --all)" ] || die "the bundled Kafka was started too"
counter restore --yes - <"$dir/likes.backup"
counter audit --viewers
counter export --wait | cmp - "$dir/totals"
curl -fsS -X POST "$(compose port api 3000)/dev/videos/cat/likes"
prints '"total":8' curl -sS "$(compose port gateway-1 8000)/videos/cat/likes"
for command in status audit "inspect cat" transactions "republish --yes" "erase --yes cat"; do
  # shellcheck disable=SC2086 # a list of words
  counter $command
done
say "the containers use the right Kafka, and counter has moved a million likes"
