#!/usr/bin/env bash
# Tests the chores of the history in Compose:  scripts/test/platform/history.sh
# It runs the commands under "The history in Compose" in docs/running.md, with its own project, network and
# ports, and compares both gateways with a recount after each chore. The images must be built.
# Needs Linux.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
. scripts/lib/process.sh
. scripts/test/history.sh
unset KAFKA_VERSION KAFKA_BROKERS "${!COUNTER_@}"

dir=$(mktemp -d) name=counter-history-$$ manual=$PWD/docs/running.md began=$(date -u +%FT%H:%M:00Z)
export COMPOSE_FILE=$PWD/docker-compose.yml COMPOSE_PROJECT_NAME=$name NETWORK=$name NETWORK_IS_MINE=true ENV_FILE=$dir/env
export COMPOSE_PROGRESS=quiet PUBLISH_ON=127.0.0.1 KAFKA_PORT=$((RANDOM % 10000 + 20000)) API_PORT=0 GATEWAY_1_PORT=0 GATEWAY_2_PORT=0
while tcp_answers 127.0.0.1 $KAFKA_PORT; do KAFKA_PORT=$((KAFKA_PORT + 1)); done
printf '%s\n' COUNTER_PANE=2s COUNTER_LISTINGS=public >"$ENV_FILE"

cleanup() {
  [ $? = 0 ] || docker compose logs --tail 15
  docker compose --profile operator down --volumes
  docker network rm "$name" >/dev/null
  rm -rf "$dir"
}
docker network create "$name" >/dev/null
trap cleanup EXIT
cd "$dir"

ask() { curl --silent --show-error --fail --max-time 30 --noproxy '*' "http://$(docker compose port "$1" 8000)$2"; }
follow() { run_scripts "$manual" "$@"; }

# await COMMAND… repeats a command until it succeeds, for at most three minutes.
await() {
  local end=$((SECONDS + 180))
  until "$@" >awaited 2>&1; do
    ((SECONDS < end)) || die "gave up waiting for: $*: $(cat awaited)"
    sleep 2
  done
}

both_agree() {
  await agrees gateway-1
  await agrees gateway-2
  say "both gateways answer as recounted, $1"
}

like() {
  curl --silent --fail --output /dev/null --noproxy '*' --retry 30 --retry-delay 1 --request POST \
    --header "Idempotency-Key: like-$(($(wc -l <acknowledged)))" "http://$(docker compose port api 3000)/dev/videos/cat/likes"
  echo >>acknowledged
}

backfill() {
  old_likes "$1" | tee backfilled >likes.csv
  follow "Backfill both gateways"
}

has_nothing() { [ "$(sum_of "$1" /likes/sum)" = 0 ]; }

touch acknowledged backfilled
docker compose up --detach --wait --scale processor=1
follow "The history in Compose"
like
both_agree "after a like"

old_totals | docker compose run --rm -T counter import --yes -
follow "Fetch and restore a copy" 1
backfill 2021
like
both_agree "after a backfill with the wrong years"
follow "Fetch and restore a copy" 2
: >backfilled
both_agree "after its undoing"
backfill 2022
both_agree "after the right backfill"

for gateway in gateway-1 gateway-2; do await has_all_final $gateway; done
docker compose exec -T kafka bash -c "$delete_final_counts" >/dev/null
docker compose rm --stop --force gateway-2
docker volume rm "${name}_gateway-2" >/dev/null
docker compose up --detach --no-deps --wait gateway-2
await has_nothing gateway-2
follow "Give a gateway the other's history"
like
both_agree "after one has lost its volume, and Kafka its final counts"
