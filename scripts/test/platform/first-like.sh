#!/usr/bin/env bash
# Types the README's commands into a fresh clone of the last commit, and waits for the like's final count:
#   scripts/test/platform/first-like.sh docker    make start-processor, sam local start-api, the POST
#   scripts/test/platform/first-like.sh host      without Docker: make start-processor, serverless offline, the POST
# It then checks that settings arrive. The test has its own ports, compose project and network.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../../.."
. scripts/lib/process.sh
. scripts/lib/settings.sh
[[ ${1:-} =~ ^(docker|host)$ ]] || die "usage: scripts/test/platform/first-like.sh docker | host"

# shellcheck disable=SC2046 # a list of names
unset $(given_settings) MAKEFLAGS MAKELEVEL RUNNER BROKERS ENV_FILE KAFKA_DATA
port=$((RANDOM % 10000 + 20000)) free=()
while [ ${#free[@]} -lt 4 ]; do
  port=$((port + 1))
  if tcp_answers 127.0.0.1 $port; then free=(); else free+=("$port"); fi
done
export KAFKA_PORT=${free[1]} API_PORT=${free[2]} PORT=${free[3]} # Kafka's controller takes the first
export COUNTER_KAFKA_ADDR=localhost:$KAFKA_PORT PUBLISH_ON=127.0.0.1
export FLEET=counter-first-$$ NETWORK=counter-first-$$ SUBNET=172.31.$(($$ % 256)).0/24
export AWS_EC2_METADATA_DISABLED=true SAM_CLI_TELEMETRY=0
PATH=$PATH:$PWD/dist/sam/bin

RUN=$(mktemp -d)
git -c advice.detachedHead=false clone --quiet . "$RUN/clone"
cd "$RUN/clone"

# interrupt NAME ends a command of another terminal, together with its children.
interrupt() {
  local pid
  pid=$(process_pid "$1") || return 0
  kill -TERM -- "-$pid"
  while process_pid "$1" >/dev/null; do sleep 0.1; done
}

cleanup() {
  [ $? = 0 ] || tail -n 15 "$RUN"/*.log || true
  interrupt watch
  interrupt lambda
  make stop-api stop-processor stop-kafka clean-data YES=1
  rm -rf "$RUN"
}
trap cleanup EXIT

# prints TEXT COMMAND… runs a command, whose output must have the text.
prints() {
  local output
  output=$("${@:2}" 2>&1) || true
  [[ $output == *"$1"* ]] || die "${*:2}: got $output, want $1"
}

# await NAME COMMAND… repeats a command until it succeeds, while NAME runs, and for at most ten minutes.
await() {
  local deadline=$((SECONDS + 600))
  until "${@:2}"; do
    process_pid "$1" >/dev/null && ((SECONDS < deadline)) || die "$1: gave up waiting for ${*:2}"
    sleep 0.5
  done
}

# lambda COMMAND… serves the Lambda in another terminal, in place of the previous one.
lambda() {
  interrupt lambda
  process_start lambda "$@"
  await lambda curl -s -o /dev/null "$url/videos/metadata"
}

like() { curl -sS -w ' status %{http_code}' -X POST "$url/videos/$1/likes"; }

count_a_like() {
  prints "status 200" like cat
  process_start watch make watch JSON=1
  await watch grep -E '^\{"type":"1min","video_uid":"cat","count":1,.*"total":1[,}]' "$RUN/watch.log"
}

# only_dog_is_listed checks that a setting of access and a file of the host have arrived.
say '[{"unique_identifier":"dog","title":"Dog"}]' >"my videos.json"
listed=(COUNTER_LISTED_ONLY=on "COUNTER_VIDEOS_FILE=my videos.json")
only_dog_is_listed() {
  prints "status 200" like dog
  prints "status 404" like cat
}

# edit changes the function's code, and is_edited checks that the new code is served.
edit() { printf 'package main\n\nfunc init() { println("the edit runs") }\n' >functions/edit.go; }
is_edited() { await lambda grep -q "the edit runs" "$RUN/lambda.log"; }

# is_silent checks that a start of the running processors warns of no setting.
is_silent() { [[ $(make start-processor 2>&1) != *"not applied"* ]] || die "make start-processor warns, although no setting has changed"; }

# shellcheck disable=SC2016 # Compose's JSON and Docker's write these characters differently
compares_the_files_of_compose() {
  is_silent
  say COUNTER_INGESTION_RETENTION=72h >>config/.env.prod
  prints "start: COUNTER_INGESTION_RETENTION" make start-processor
  git checkout config/.env.prod
  say 'services: {kafka: {environment: {KAFKA_LOG_INITIAL_TASK_DELAY_MS: 3600000}}, processor: {environment: {ODD: "a$$b<&>\n"}}}' \
    >docker-compose.override.yml
  prints "start: KAFKA_LOG_INITIAL_TASK_DELAY_MS" make start-processor
  prints "start: ODD" make start-processor
  scripts/run/compose.sh stop
  make start-processor
  is_silent
}

restarts_without_a_download() {
  local output
  output=$(make stop-processor start-processor 2>&1) || die "$output"
  [[ $output != *"fetching the static libraries"* ]] || die "the restart after an edit has downloaded RocksDB again"
}

on_host() {
  local offline=(npx serverless offline start --httpPort "$PORT" --lambdaPort "$API_PORT")
  export DOCKER_HOST=unix://$RUN/none
  url=http://localhost:$PORT/dev
  make start-processor
  npm ci
  lambda "${offline[@]}"
  count_a_like
  edit
  lambda "${offline[@]}"
  is_edited
  say COUNTER_ANONYMOUS=off >config/.env
  lambda "${offline[@]}"
  prints "these settings: COUNTER_ANONYMOUS" cat "$RUN/lambda.log"
  rm config/.env
  lambda make start-serverless "${listed[@]}"
  only_dog_is_listed
}

in_docker() {
  local sam=(sam local start-api --port "$PORT" --docker-network "$NETWORK")
  url=http://127.0.0.1:$PORT
  prints "make start-processor" "${sam[@]}"
  sam build
  dist/videos/bootstrap --version
  rm -r dist .aws-sam

  make start-processor
  lambda "${sam[@]}"
  count_a_like
  edit
  make start-processor
  lambda "${sam[@]}"
  is_edited
  prints "these settings: COUNTER_ANONYMOUS" make start-processor COUNTER_ANONYMOUS=off
  compares_the_files_of_compose
  say "// an edit" >>processor/main.go
  prints "runs other code" make start-processor
  restarts_without_a_download
  lambda make start-sam "${listed[@]}"
  only_dog_is_listed

  url=http://127.0.0.1:$API_PORT
  make start-api "${listed[@]}" COUNTER_API_ADDR=127.0.0.1:1
  only_dog_is_listed
  prints "start: COUNTER_ANONYMOUS" make start-api "${listed[@]}" COUNTER_ANONYMOUS=off
  scripts/run/compose.sh stop api # unlike make stop-api, this keeps the container
  make start-api COUNTER_ANONYMOUS=off
  prints "status 401" like dog
}

if [ "$1" = host ]; then on_host; else in_docker; fi
say "$1: the first like is counted, and settings arrive"
