#!/usr/bin/env bash
# Tests the scripts that start, stop and clean up, with processes that only sleep:  scripts/run/start_test.sh
unset MAKEFLAGS MFLAGS MAKELEVEL # otherwise, under make check, a nested make would print its working folder
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/fleet.sh
. scripts/lib/python.sh
. scripts/lib/testing.sh

# The function "running" starts a process under the name $1, as scripts/run/start.sh would.
running() {
  local RUN=$dir/data/run
  mkdir -p "$RUN"
  process_start "$1" "$idle"
}

# The function "ended" stops the named processes, which the function "running" has started.
ended() {
  local name RUN=$dir/data/run
  for name in "$@"; do process_stop "$name" 5 >/dev/null; done
}

# serve PORT serves the files of $dir, until "kill $!".
serve() {
  need_python
  "$python" -m http.server --bind 127.0.0.1 --directory "$dir" "$1" >"$tmp/server.log" 2>&1 &
  until tcp_answers 127.0.0.1 "$1"; do
    kill -0 $! 2>/dev/null || die "the test's server has ended: $(cat "$tmp/server.log")"
    sleep 0.1
  done
}

# script COMMAND… runs a script without containers, and prints its output on one line.
script() {
  (cd "$dir" && env -u KAFKA_BROKER_URL -u PUBLISH_ON PATH="$dir/bin" FLEET="counter-test-$$" RUNNER=host KAFKA_BROKERS=127.0.0.1:1 \
    COUNTER_KAFKA_ADDR=127.0.0.1:1 "$@" 2>&1) | tr '\n' ' ' || true
}

test_processors_beyond_n_are_named() {
  machine surplus
  for name in processor-1 processor-2 processor-3; do running $name; done
  want "N=2 while three processors run" "$(script scripts/run/start.sh processor 2)" "processor-1 is already running*processor-2 is already running*still running as well: processor-3; N=2 *"
  ended processor-3
  local keeps=""
  [ -e /proc/self ] || keeps="it keeps * KAFKA_BROKERS  "
  want "N=2 while two processors run" "$(script scripts/run/start.sh processor 2)" "processor-1 is already running (pid *), log: * processor-2 is already running (pid *), log: data/run/processor-2.log $keeps"
  ended processor-1 processor-2
}

test_without_kafka_the_api_names_the_cause() {
  machine lonely
  running api
  want "no Kafka" "$(script scripts/run/start.sh api)" "*no Kafka answers at 127.0.0.1:1 yet: likes are answered with 503 *"
  want "stop-api" "$(script scripts/run/stop.sh api)" "api stopped "
  want "stop-api, once more" "$(script scripts/run/stop.sh api)" "no api runs "
}

test_the_gateway_names_the_page() {
  machine page
  running gateway
  want "the page" "$(script env COUNTER_GATEWAY_ADDR=:8001 scripts/run/start.sh gateway)" "*the page: http://localhost:8001; counts: *"
  want "the page, by default" "$(script env -u COUNTER_GATEWAY_ADDR scripts/run/start.sh gateway)" "*the page: http://localhost:8000; counts: *"
  want "clean-data" "$(script scripts/run/clean-data.sh)" "gateway is running: stop it with make stop-gateway stop-processor stop-api stop-kafka "
  ended gateway
}

test_run_and_the_gateway_keep_their_histories_apart() {
  local program gateway=(FOREGROUND=1 scripts/run/start.sh gateway)
  machine histories
  for program in standalone gateway; do
    # shellcheck disable=SC2016 # the program expands them
    printf '#!/bin/sh\necho "in ${COUNTER_GATEWAY_DIR:-${COUNTER_DATA_DIR:-data}/gateway}"\n' >"$dir/dist/$program"
    chmod +x "$dir/dist/$program"
  done
  want "make run" "$(script scripts/run/run.sh)" "in data/gateway "
  want "make start-gateway" "$(script "${gateway[@]}")" "*in data/gateway-1/gateway "
  want "a folder for both" "$(script COUNTER_GATEWAY_DIR=own scripts/run/run.sh)" "*is not applied*in data/gateway "
  want "the gateway's folder" "$(script COUNTER_GATEWAY_DIR=own "${gateway[@]}")" "*in own "
  want "an argument" "$(script TYPED=COUNTER_GATEWAY_DIR COUNTER_GATEWAY_DIR=own scripts/run/run.sh)" "in own "
  want "off" "$(script COUNTER_GATEWAY_DIR=off scripts/run/run.sh)" "in off "
  fake_docker memory
  bundled RUNNER=docker COUNTER_GATEWAY_DIR=off scripts/run/start.sh gateway >/dev/null
  want "off in a container" "$(arrived COUNTER_GATEWAY_DIR)" off
}

test_make_run_asks_for_a_trial() {
  machine trial
  # shellcheck disable=SC2016 # the program expands it
  printf '#!/bin/sh\necho "$COUNTER_TRIAL"\n' >"$dir/dist/standalone"
  chmod +x "$dir/dist/standalone"
  want "by default" "$(script env -u COUNTER_TRIAL scripts/run/run.sh)" "on "
  want "turned off" "$(script COUNTER_TRIAL=off scripts/run/run.sh)" "off "
}

test_clean_data_names_what_was_there() {
  machine clean
  want "clean-data without any data" "$(script scripts/run/clean-data.sh)" "*there was no state to remove "
  mkdir -p "$dir/data/processor-1"
  want "clean-data with data" "$(script scripts/run/clean-data.sh)" "*removed data/ "
  want "files left after clean-data" "$(find "$dir/data" 2>/dev/null)" ""
}

test_a_second_run_asks_for_the_first() {
  local port=$((RANDOM % 10000 + 20000))
  machine twice
  serve $port
  want "make run twice" "$(script env COUNTER_KAFKA_ADDR=localhost:$port scripts/run/run.sh)" "localhost:$port is in use: is another make run going*"
  kill $!
}

# start.sh does not start a program whose admin address is in use. If it did, the program that already listens
# there would answer /readyz, and the script would conclude that the new program is ready.
test_one_admin_address_is_for_one_program() {
  local port=$((RANDOM % 10000 + 20000))
  machine fixed
  touch "$dir/readyz"
  serve $port
  printf '#!/bin/sh\nsleep 1\n' >"$dir/dist/processor"
  chmod +x "$dir/dist/processor"
  want "a second program" "$(script env COUNTER_ADMIN_ADDR=127.0.0.1:$port scripts/run/start.sh processor)" \
    "processor-1 is not started: COUNTER_ADMIN_ADDR=127.0.0.1:$port is in use: unset it*"
  kill $!
}

refusal='any words [code=foreign_stores]'

# fake_docker NAME makes a machine whose docker knows the containers in $dir/containers, as lines of PROJECT SERVICE
# BROKERS, and the volumes in $dir/volumes. No container starts unless $dir/ports has its ports. Each has logged $dir/log,
# and has the state in $dir/state. Its healthcheck runs $dir/healthcheck. Its image has the code's checksum in
# $dir/label, and its time in $dir/created. Its environment is in $dir/SERVICE.has, and that of its image in
# $dir/image.has. Compose's files give $dir/SERVICE.json, to which it adds the settings that make passes on.
fake_docker() {
  machine "$1"
  touch "$dir"/{containers,volumes,images,log,healthcheck,label} "$dir"/{image,kafka,processor,api,gateway-1}.{has,json}
  say 2100-01-01T00:00:00.123456789Z >"$dir/created"
  say running 0 >"$dir/state"
  cat >"$dir/bin/docker" <<'END'
#!/usr/bin/env bash
service() { awk -v id="$1" 'NR == id { name = $2 } END { print name ? name : "image" }' containers; }
case $* in
  ps*) awk -v all="$*" 'index(all, "project=" $1 " ") { print NR, $2 }' containers ;;
  inspect*json*) sed 's/.*/"&"/' "$(service "${*: -1}").has" ;;
  inspect*compose.service*) service "${*: -1}" ;;
  inspect*Image*) echo image ;;
  compose*" config "*)
    given=$(sed -n 's/^      \(.*\):$/\1/p')
    for file in *.json; do
      printf '    "%s": {\n      "environment": {\n' "${file%.json}"
      sed 's/^/        /' "$file"
      for name in $given; do printf '        "%s": "%s",\n' "$name" "${!name}"; done
      printf '      },\n      "labels": {\n        "other": "text"\n      }\n    },\n'
    done
    ;;
  inspect*Labels*) cat label ;;
  *inspect*Created*) cat created ;;
  inspect*Status*) cat state ;;
  inspect*RestartCount*) echo 0 ;;
  inspect*) awk -v id="${*: -1}" 'NR == id { print "KAFKA_BROKERS=" $3 "\nCOUNTER_PAGE_API=:3001" }' containers ;;
  "volume inspect"*) grep -qx "$3" volumes ;;
  logs*) cat log ;;
  compose*" build "*) echo step; [ ! -e slow ] || . ./slow; [ ! -e broken ] && echo "$CODE_CKSUM" >label ;;
  compose*" up "*kafka*) echo "$*" >kafka-up ;;
  compose*" up "*) echo "$*" >up; cat >settings.yml; env >settings.env; [ -e ports ] ;;
  "image inspect distributed-counter/"*) grep -qx "${3#*/}" images ;;
  "exec "*" healthcheck") . ./healthcheck ;;
  port*) cat ports ;;
  run* | network*) exit 1 ;;
esac
END
  chmod +x "$dir/bin/docker"
}

# in_docker BROKERS ARGUMENT… runs start.sh on the machine of fake_docker.
in_docker() { script env -u BROKERS FLEET=f RUNNER=docker "KAFKA_BROKERS=$1" scripts/run/start.sh "${@:2}"; }

test_only_a_first_or_failed_build_shows_its_steps() {
  fake_docker cached
  want "the first build" "$(in_docker "" api)" "building *minutes* step starting *"
  say functions >"$dir/images"
  want "a later build" "$(in_docker "" api)" "updating the image of api starting *"
  touch "$dir/broken"
  want "a failed build" "$(in_docker "" api)" "updating * step the image of api could not be built*"
}

# The build goes on only once its progress has reached the user.
test_a_later_build_shows_its_progress_while_it_runs() {
  fake_docker slow
  say functions >"$dir/images"
  cat >"$dir/slow" <<'END'
printf '%s\n' '#7 CACHED' '#8 [source 4/5] RUN compile' '#8 10.25   40 packages compiled: net' >&2
for ((i = 0; i < 600; i++)); do
  ! grep -q 'packages compiled' seen || exit 0
  sleep 0.1
done
exit 1
END
  script env -u BROKERS FLEET=f RUNNER=docker KAFKA_BROKERS= bash -c 'scripts/run/start.sh api >seen' >/dev/null
  want "a slow build" "$(tr '\n' ' ' <"$dir/seen")" "updating the image of api   40 packages compiled: net starting *"
}

test_the_first_refusal_has_the_whole_move() {
  fake_docker move
  printf 'f %s\n' kafka processor gateway-1 >"$dir/containers"
  say f_processors >"$dir/volumes"
  local move="*:      make stop-gateway stop-api stop-processor stop-kafka     docker volume rm f_processors     make"
  local own="KAFKA_BROKERS='own:9092' COUNTER_PAGE_API=':3001'  The old counts stay*"
  want "processors" "$(in_docker own:9092 processor 2)" "$move start-processor start-gateway RUNNER=docker N=2 $own"
  want "the gateway first" "$(in_docker own:9092 gateway)" "$move start-processor start-gateway RUNNER=docker $own"
  printf 'f %s\n' "processor own:9092" api >"$dir/containers"
  want "the API last" "$(in_docker own:9092 api)" "*run:      make stop-api start-api RUNNER=docker KAFKA_BROKERS='own:9092'  left running: api processor; to stop: make stop-api stop-processor "
}

test_three_brokers_are_left_and_found_again() {
  fake_docker three
  say "f-three processor" >"$dir/containers" # its brokers are stopped
  printf '%s\n' f-three_{kafka,processors} >"$dir/volumes"
  want "away" "$(in_docker own:9092 processor)" "* docker volume rm f-three_processors  *To return*RUNNER=docker BROKERS=3 prints*"
  printf '%s\n' "f processor own:9092" "f-three kafka" >"$dir/containers"
  printf '%s\n' f-three_kafka f_processors >"$dir/volumes"
  want "back" "$(in_docker "" processor)" \
    "* stop-processor     docker volume rm f_processors     make start-processor RUNNER=docker BROKERS=3  *"
}

test_refused_stores_have_the_whole_move() {
  fake_docker stopped
  say f_processors >"$dir/volumes"
  want "another failure" "$(in_docker own:9092 processor)" "*the containers of processor did not start*"
  say "$refusal" >"$dir/log"
  say "f processor own:9092" >"$dir/containers"
  say false >"$dir/healthcheck"
  say running 1 >"$dir/state"
  touch "$dir/ports"
  want "containers" "$(in_docker own:9092 processor)" "*any words* docker volume rm f_processors     make start-processor RUNNER=docker *"
  rm "$dir/bin/docker"
  printf '#!/bin/sh\necho %q\nexit 1\n' "$refusal" >"$dir/dist/processor"
  chmod +x "$dir/dist/processor"
  ln -s "$(command -v nohup)" "$dir/bin/nohup"
  want "the host" "$(script scripts/run/start.sh processor)" "any words* rm -rf data/processor-\*     make start-processor RUNNER=host *"
}

# fake_processor gives the machine a processor that sleeps, and whose healthcheck runs $dir/healthcheck.
fake_processor() {
  printf '#!/bin/sh\n[ "$1" = healthcheck ] || exec idle\n. ./healthcheck\n' >"$dir/dist/processor"
  chmod +x "$dir/dist/processor"
  touch "$dir/healthcheck"
  ln -s "$(command -v nohup)" "$idle" "$dir/bin"
}

# This command starts a processor, and prints the exit status.
with_status=(bash -c 'scripts/run/start.sh processor; echo "status $?"')

test_a_start_fails_with_the_reason_unless_the_processor_is_ready() {
  local runner
  fake_docker unready
  fake_processor
  say "f processor" >"$dir/containers"
  touch "$dir/ports"
  for runner in docker host host; do # the last round finds the process running
    local start=(env FLEET=f "RUNNER=$runner" "${with_status[@]}")
    say 'echo "disk: full" >&2; false' >"$dir/healthcheck"
    want "$runner, never ready" "$(script env START_WAIT=0 "${start[@]}")" "*disk: full *is not ready after*status 1 "
    say ': >healthcheck; false' >"$dir/healthcheck"
    want "$runner, ready later" "$(script "${start[@]}")" "*status 0 "
  done
  ended processor-1
}

test_the_healthcheck_gets_the_path_of_libraries_but_no_settings() {
  machine libraries
  fake_processor
  say '[ "$LD_LIBRARY_PATH" = /own ] && [ -z "$LOG_LEVEL$COUNTER_TYPO" ] && [ -n "$COUNTER_ADMIN_ADDR" ]' >"$dir/healthcheck"
  want "a start" "$(script env START_WAIT=0 LD_LIBRARY_PATH=/own LOG_LEVEL=loud COUNTER_TYPO=1 "${with_status[@]}")" "*status 0 "
  ended processor-1
}

test_a_process_on_another_kafka_is_not_taken_for_started() {
  machine elsewhere
  fake_processor
  script env KAFKA_BROKERS=localhost:2 "${with_status[@]}" >/dev/null
  want "another Kafka" "$(script "${with_status[@]}")" "processor was started on localhost:2, not on 127.0.0.1:1. To move*status 1 "
  want "more brokers" "$(script env KAFKA_BROKERS=localhost:2,localhost:3 "${with_status[@]}")" "processor-1 is already running*status 0 "
  printf '#!/bin/sh\necho "PROCESSOR READY"\necho "${MEMBER:-$KAFKA_BROKERS} yes"\n' >"$dir/dist/counter"
  chmod +x "$dir/dist/counter"
  want "another fleet" "$(script "${with_status[@]}")" "*status 1 "
  want "another name of its Kafka" "$(script env MEMBER=a:9100 "${with_status[@]}")" "*processor-1 is already running*status 0 "
  printf '#!/bin/sh\nexit 2\n' >"$dir/dist/counter"
  want "its Kafka has just ended" "$(script env KAFKA_BROKERS=localhost:2 "${with_status[@]}")" "*no Kafka answers*status 1 "
  ended processor-1
}

test_kafka_is_not_swapped_under_a_processor() {
  local port=$((RANDOM % 10000 + 20000))
  local start=("KAFKA_PORT=$port" "COUNTER_KAFKA_ADDR=localhost:$port" "${with_status[@]}")
  machine swapped
  fake_processor
  fake_java
  serve $port
  want "beside make run" "$(bundled "${start[@]}")" "using the broker at localhost:$port*status 0 "
  kill $!
  wait $! || true
  want "after make run" "$(bundled "${start[@]}")" "the processors' Kafka does not answer*make stop-processor start-processor *status 1 "
  ended processor-1
  want "the remedy" "$(bundled "${start[@]}")" "starting Kafka *"
}

test_a_named_broker_keeps_the_bundled_address() {
  fake_docker own
  fake_processor
  fake_java
  want "no broker comes" "$(bundled RUNNER=host START_WAIT=0 KAFKA_BROKERS=localhost:1 "${with_status[@]}")" "waiting *starting Kafka *"
  rm -r "$dir/data"
  local port=$((RANDOM % 10000 + 20000))
  bundled KAFKA_PORT=$port KAFKA_BROKERS=localhost:$port bash -c '"$@" >said 2>&1' - "${with_status[@]}" &
  local starting=$!
  until [ -s "$dir/said" ]; do sleep 0.1; done
  serve $port
  wait $starting
  kill $!
  want "a broker comes" "$(<"$dir/said")" "waiting *using the broker*"
  ended processor-1
  want "its old name" "$(bundled TYPED=KAFKA_BROKER_URL KAFKA_BROKER_URL=localhost:1 "${with_status[@]}")" "using the broker*"
  ended processor-1
  want "the shipped settings" "$(bundled RUNNER=host KAFKA_BROKER_URL=localhost:1 "${with_status[@]}")" "starting Kafka *"
  rm -r "$dir/data"
  want "config/.env" "$(bundled RUNNER=host "AS_IN_FILE= KAFKA_BROKERS" KAFKA_BROKERS=localhost:1 "${with_status[@]}")" "starting Kafka *"
  mkdir -p "$dir"/data/{kafka/topics,processor-1}
  want "stores of the bundled Kafka" "$(bundled KAFKA_BROKERS=localhost:1 "${with_status[@]}")" "starting Kafka *"
}

# bundled [VARIABLE…] COMMAND… runs a script without named brokers, while the bundled Kafka is stopped.
bundled() { script env -u BROKERS -u KAFKA_DATA -u KAFKA_BROKERS FLEET=f RUNNER=auto KAFKA_PORT=1 "$@"; }

# fake_java gives the machine a Java that cannot format Kafka's folder.
fake_java() {
  printf '#!/bin/sh\necho version \\"17\\"\n[ "$1" = -version ]\n' >"$dir/bin/java"
  chmod +x "$dir/bin/java"
  mkdir -p "$dir/dist/kafka/4.2.2"
}

test_only_its_owner_enters_the_folder_of_kafka() {
  fake_docker private
  fake_java
  ln -sf "$(type -P chmod)" "$dir/bin"
  mkdir -p "$dir/data/kafka"
  chmod 755 "$dir/data/kafka"
  bundled RUNNER=host deploy/kafka/start.sh >/dev/null
  want "its mode" "$(find "$dir/data/kafka" -prune -perm 700)" "?*"
}

test_processors_start_kafka_where_its_data_is() {
  local start=(scripts/run/start.sh processor)
  fake_docker first
  fake_java
  touch "$dir/ports"
  want "a fresh clone" "$(bundled "${start[@]}")" "*starting processor on the bundled Kafka processor: ready*"
  want "with Kafka" "$(find "$dir" -name kafka-up)" "?*"
  say f-three_kafka >"$dir/volumes"
  bundled "${start[@]}" >/dev/null
  want "volumes of three brokers" "$(<"$dir/up")" "*three.yml*"
  want "processes beside a volume" "$(bundled RUNNER=host "${start[@]}" </dev/null)" "starting Kafka * (docker, 3 of 3 *"
  : >"$dir/volumes"
  mkdir -p "$dir/data/kafka/topics"
  want "data on the host" "$(bundled "${start[@]}")" "starting Kafka * (host, *"
  rm -r "$dir/data/kafka" "$dir/bin/docker"
  want "Docker is stopped" "$(bundled "${start[@]}")" "Kafka has its data in Docker, * make start-kafka RUNNER=host "
  rm -r "$dir/data"
  want "no Docker" "$(bundled "${start[@]}")" "starting Kafka * (host, *"
  want "the gateway first" "$(bundled scripts/run/start.sh runner gateway)" "*run make start-processor host "
}

test_counts_in_the_other_kafka_are_named() {
  fake_docker both
  fake_java
  want "no counts" "$(bundled RUNNER=host deploy/kafka/start.sh)" "starting Kafka *"
  say f_kafka >"$dir/volumes"
  want "a volume without a mark" "$(bundled RUNNER=host deploy/kafka/start.sh)" "warning: this Kafka begins empty*"
  want "only a volume" "$(bundled deploy/kafka/start.sh </dev/null)" "starting Kafka *"
  mkdir -p "$dir/data/kafka/topics"
  want "both, for Kafka" "$(bundled deploy/kafka/start.sh </dev/null)" "warning: * use RUNNER=host *"
  want "both, for processors" "$(bundled scripts/run/start.sh processor)" "warning: * use RUNNER=host *"
  rm -r "$dir/data"
  printf '#!/bin/sh\nexit 1\n' >"$dir/bin/docker"
  want "Docker never ran" "$(bundled scripts/run/start.sh processor)" "starting Kafka *"
  mkdir -p "$dir/data/run"
  touch "$dir/data/run/f.volume"
  want "Docker is stopped" "$(bundled RUNNER=host deploy/kafka/start.sh)" "warning: this Kafka begins empty*"
}

test_only_the_bundled_kafka_gets_the_advice_to_start() {
  local unstarted=(COUNTER_KAFKA_ADDR=localhost:1 scripts/run/counter.sh status)
  fake_docker unstarted
  ln -s "$(type -P echo)" "$dir/dist/counter"
  want "a fresh clone" "$(bundled "${unstarted[@]}")" "*make start-processor* status "
  want "another Kafka" "$(bundled KAFKA_BROKERS=localhost:2 "${unstarted[@]}")" "status "
}

test_a_gateway_asks_for_a_processor() {
  fake_docker early
  want "none runs" "$(in_docker "" gateway)" "*run make start-processor *"
  say "f processor" >"$dir/containers"
  want "one runs" "$(in_docker "" gateway | grep -c start-processor)" 0
}

test_named_brokers_start_no_kafka() {
  local name
  fake_docker named
  fake_java
  for name in KAFKA_BROKERS KAFKA_BROKER_URL; do
    want $name "$(bundled $name=localhost:2 scripts/run/start.sh processor | grep -c 'starting ')" 0
    want "$name in containers" "$(bundled RUNNER=docker $name=own:9092 scripts/run/start.sh processor)" "* on own:9092 *"
    want "its command" "$(cat "$dir/up" "$dir/settings.env")" "* --no-deps *KAFKA_BROKERS=own:9092*"
    want "the bundled Kafka" "$(find "$dir" -name kafka-up)" ""
  done
}

# arrived NAME prints the value that the last start has given to its container.
arrived() { ! grep -qx " *$1:" "$dir/settings.yml" || sed -n "s/^$1=//p" "$dir/settings.env"; }

test_each_setting_reaches_a_container_or_is_named() {
  local program name output all withheld=""
  fake_docker settings
  read -ra all <<<"$(awk '/^[A-Z]/ && !/^KAFKA_BROKER/ { printf "%s=secret:1 ", $1 }' scripts/lib/settings.txt)"
  for program in api gateway processor; do
    output=$(bundled RUNNER=docker TYPED=MODE "${all[@]}" scripts/run/start.sh $program)
    want "values in messages" "$(grep -c secret: <<<"$output")" 0
    while read -r name _; do
      [ "$(arrived "$name")" != secret:1 ] || continue
      want "$name of $program" "$output" "* $name is not applied*"
      withheld+=${name#COUNTER_}$'\n'
    done < <(grep " $program" scripts/lib/settings.txt | grep -v ^KAFKA_BROKER)
  done
  want "what stays on the host" "$(sort -u <<<"$withheld" | xargs)" \
    "ADMIN_ADDR API_ADDR DATA_DIR GATEWAY_ADDR GATEWAY_DIR GATEWAY_PEERS LOCALHOST_BROKERS PEER_ADDR"
}

test_files_and_addresses_of_the_host_break_no_container() {
  local start=(RUNNER=docker scripts/run/env.sh scripts/run/start.sh api)
  fake_docker files
  mkdir "$dir/config"
  say '{}' >"$dir/private.json"
  chmod 600 "$dir/private.json"
  # shellcheck disable=SC2016 # Compose would expand it
  printf '%s\n' 'COUNTER_TOKEN_SECRET=$SECRET' COUNTER_{TOKEN_KEYS,VIDEOS_FILE}=private.json >"$dir/config/.env"
  want "warnings" "$(bundled COUNTER_ANONYMUS=off OTEL_EXPORTER_OTLP_ENDPOINT=http://localhost:1 "${start[@]}")" \
    "*COUNTER_ANONYMUS is not applied*ENDPOINT is not applied*COUNTER_VIDEOS_FILE is not applied*"
  want "the keys" "$(arrived COUNTER_TOKEN_KEYS)" "{}"
  want "a value that Compose expands" "$(grep -c TOKEN_SECRET "$dir/settings.yml")" 0
  chmod o+r "$dir/private.json"
  want "all is well" "$(bundled COUNTER_TOKEN_SECRET=mine "${start[@]}" | grep -c 'not applied')" 0
  want "the shell wins" "$(arrived COUNTER_TOKEN_SECRET)" mine
}

test_stray_settings_do_not_change_a_fleet_silently() {
  local start=(RUNNER=docker scripts/run/env.sh scripts/run/start.sh processor)
  fake_docker stray
  mkdir "$dir/config"
  printf '%s\n' COUNTER_GRACE=9s COUNTER_REPLICATION=1 COUNTER_PAGE_API= >"$dir/config/.env"
  want "the shell" "$(bundled MODE=dev COUNTER_GRACE=8s "${start[@]}")" "*MODE is not applied*from your shell*: COUNTER_GRACE *"
  want "its values" "$(arrived MODE),$(arrived COUNTER_GRACE)" ,8s
  want "all is well" "$(bundled TYPED=MODE MODE=dev COUNTER_GRACE=9s "${start[@]}" | grep -c 'not applied\|your shell')" 0
  want "its values" "$(arrived MODE),$(arrived COUNTER_GRACE),$(arrived COUNTER_REPLICATION)" dev,9s,1
  want "Compose's files" "$(bundled BROKERS=3 ENV_FILE=other "${start[@]}")" "*REPLICATION is not applied*GRACE is not applied*"
  want "what hides them" "$(grep 'GRACE\|REPLICATION\|PAGE_API' "$dir/settings.yml")" ""
}

test_a_running_program_has_its_other_settings_named() {
  local runner start=(scripts/run/start.sh gateway) settings=(GIVEN_SETTINGS=COUNTER_PAGE_API COUNTER_PAGE_API=:3001)
  fake_docker running
  say "f gateway-1" >"$dir/containers"
  touch "$dir/ports"
  printf '%s\n' "${settings[@]}" >"$dir/gateway-1.has"
  RUN=$dir/data/run process_start gateway env "${settings[@]}" bash -c ': >"$0"; exec "$1"' "$dir/began" "$idle"
  until [ -e "$dir/began" ]; do sleep 0.1; done
  for runner in docker host; do
    [[ $runner == docker || -e /proc/self ]] || continue
    want "the same" "$(bundled RUNNER=$runner COUNTER_PAGE_API=:3001 COUNTER_GRACE=9s "${start[@]}" | grep -c 'not applied')" 0
    want "one less" "$(bundled RUNNER=$runner "${start[@]}")" "*not applied*: COUNTER_PAGE_API to restart, run: make stop-gateway start-gateway *"
    want "one more" "$(bundled RUNNER=$runner COUNTER_PAGE_API=:3001 COUNTER_LISTINGS=private "${start[@]}")" \
      "*: COUNTER_LISTINGS to restart, add your COUNTER_LISTINGS to this command: make stop-gateway *"
  done
  ended gateway
}

# unapplied [VARIABLE…] prints what a start of the processors names as not applied.
unapplied() { bundled "$@" bash -c 'scripts/run/start.sh processor 2>&1 | sed -n "s/.*keeps the settings of its start: //p"'; }

# shellcheck disable=SC2016 # Compose doubles each dollar
test_settings_from_the_files_of_compose_are_compared() {
  fake_docker compared
  printf 'f %s\n' kafka processor >"$dir/containers"
  touch "$dir/ports"
  printf '%s\n' COUNTER_LOG_FORMAT=json LOG_LEVEL=warn >"$dir/image.has"
  printf '%s\n' COUNTER_LOG_FORMAT=json LOG_LEVEL=info 'COUNTER_KAFKA_PASSWORD=a$b=<&>\"\n' COUNTER_GRACE=5 COUNTER_PANE= \
    SHELL_COUNTER_PREFIX=a. KAFKA_BROKERS=localhost:9094 http_proxy=proxy >"$dir/processor.has"
  printf '%s\n' '"COUNTER_KAFKA_PASSWORD": "a$$b=\u003c\u0026\u003e\"\n",' '"COUNTER_PANE": null,' '"COUNTER_GRACE": "5",' \
    '"DATABASE_URL": "for counter-sql",' '"GATEWAY_1_PORT": "8002",' \
    '"COUNTER_API_ORIGINS": "for the API",' '"LOG_LEVEL": "info"' >"$dir/processor.json"
  want "no change" "$(bundled scripts/run/start.sh processor)" "processor: ready, 1 in containers; log: make logs "
  want "a variable" "$(unapplied LOG_LEVEL=debug)" "LOG_LEVEL "
  printf '%s\n' '"COUNTER_GRACE": "5.0",' '"COUNTER_LOG_FORMAT": "text",' '"GOGC": "50",' '"KAFKA_BROKERS": "own:9092"' >"$dir/processor.json"
  want "changed, added and removed" "$(unapplied)" "COUNTER_GRACE COUNTER_KAFKA_PASSWORD COUNTER_LOG_FORMAT GOGC KAFKA_BROKERS LOG_LEVEL "
}

test_a_running_broker_stays_and_has_its_other_settings_named() {
  fake_docker broker
  printf 'f %s\n' kafka processor >"$dir/containers"
  touch "$dir/ports"
  say '"KAFKA_LOG_INITIAL_TASK_DELAY_MS": "3600000"' >"$dir/kafka.json"
  want "the warning" "$(bundled scripts/run/start.sh processor)" "*: KAFKA_LOG_INITIAL_TASK_DELAY_MS *: make stop-kafka start-kafka RUNNER=docker "
  want "starts of Kafka" "$(find "$dir" -name kafka-up)" ""
  say KAFKA_LOG_INITIAL_TASK_DELAY_MS=3600000 >"$dir/kafka.has"
  want "after a restart" "$(unapplied)" ""
}

test_stopped_brokers_start_with_the_present_settings() {
  fake_docker stopped-brokers
  touch "$dir/ports"
  in_docker "" processor >/dev/null
  want "one broker" "$(<"$dir/kafka-up")" "* up --detach --wait kafka"
  want "the processors" "$(<"$dir/up")" "* --no-recreate * --no-deps processor"
  bundled RUNNER=docker BROKERS=3 scripts/run/start.sh processor >/dev/null
  want "three brokers" "$(<"$dir/kafka-up")" "* up --detach --wait kafka kafka-2 kafka-3"
}

test_an_override_file_applies_as_with_compose() {
  fake_docker override
  touch "$dir/ports" "$dir/docker-compose.override.yml"
  in_docker "" processor >/dev/null
  want "one broker" "$(<"$dir/up")" "* --file docker-compose.yml --file docker-compose.override.yml --file - *"
  bundled RUNNER=docker BROKERS=3 scripts/run/start.sh processor >/dev/null
  want "three brokers" "$(<"$dir/up")" "* --file deploy/docker/three.yml --file - *"
}

test_a_prefix_that_no_lambda_gets_is_named() {
  local start=(RUNNER=docker scripts/run/start.sh processor)
  fake_docker unshared
  touch "$dir/ports"
  printf '%s\n' '"COUNTER_PREFIX": "a.",' '"VIDEO_EVENTS_INGESTION_TOPIC_NAME": "video_clicks_ingestion"' >"$dir/processor.json"
  want "only in a file of Compose" "$(bundled "${start[@]}")" "*move them to config/.env: COUNTER_PREFIX "
  mkdir "$dir/config"
  say COUNTER_PREFIX=a. >"$dir/config/.env"
  want "the remedy" "$(bundled scripts/run/env.sh env "${start[@]}" | grep -c warning)" 0
}

# shellcheck disable=SC2016 # the dollars are for make
test_a_dollar_that_make_swallows_is_named() {
  want "bare" "$(make -n start-api 'COUNTER_TOKEN_SECRET=a$bc' 2>&1 >/dev/null)" '* $ in COUNTER_TOKEN_SECRET: write $$ to keep it'
  want "meant" "$(make -n start-api 'COUNTER_TOKEN_SECRET=a$$b$(HOME)${HOME}' 2>&1 >/dev/null)" ""
}

test_a_setting_for_another_program_is_named() {
  want "unread" "$(make -n start-kafka COUNTER_ANONYMOUS=off 2>&1 >/dev/null)" "*COUNTER_ANONYMOUS is not applied*"
  want "read" "$(make -n start-kafka start-api COUNTER_ANONYMOUS=off BROKERS=3 2>&1 >/dev/null)" ""
  machine demo
  want "the demo" "$(script env MODE=dev COUNTER_PANE=5s scripts/run/run.sh demo)" "warning: COUNTER_PANE is not applied*"
}

# kafka_on LEVEL [VARIABLE…] prints the command that starts Kafka on data with this metadata.version, in octal. The
# second record is a broker's registration, which names the range of levels that it supports.
kafka_on() {
  local topics=$dir/data/kafka/topics
  mkdir -p "$topics/__cluster_metadata-0"
  touch "$topics/meta.properties"
  printf '\377\021metadata.version\0%b\0\021metadata.version\0\7\0\41' "\\0$1" >"$topics/__cluster_metadata-0/0.log"
  script env -u KAFKA_VERSION -u KAFKA_DATA KAFKA_FOREGROUND=1 "${@:2}" deploy/kafka/start.sh
}

test_kafka_has_the_version_that_its_data_needs() {
  machine versions
  mkdir -p "$dir"/dist/kafka/{4.2.2,4.3.1,4.4.0}
  printf '#!/bin/sh\necho version \\"17\\" "$@"\n' >"$dir/bin/java"
  chmod +x "$dir/bin/java"
  want "data of 4.1" "$(kafka_on 33)" "*/kafka/4.2.2/*"
  want "data of 4.2" "$(kafka_on 35)" "*/kafka/4.2.2/*"
  want "data of 4.3" "$(kafka_on 36)" "*/kafka/4.4.0/*"
  want "data of 4.4" "$(kafka_on 41)" "*/kafka/4.4.0/*"
  want "a chosen version" "$(kafka_on 36 KAFKA_VERSION=4.3.1)" "*/kafka/4.3.1/*"
  want "a version that is too old" "$(kafka_on 41 KAFKA_VERSION=4.2.2)" "*set KAFKA_VERSION=4.4.0*"
}

test_only_faulty_releases_of_kafka_get_a_warning() {
  local version output warned=""
  machine faulty
  fake_java
  for version in 4.2.2 4.3.0 4.3.2 4.3.3 4.4.0 4.4.1; do
    mkdir -p "$dir/dist/kafka/$version"
    output=$(script env -u KAFKA_DATA KAFKA_VERSION=$version KAFKA_PORT=1 deploy/kafka/start.sh)
    want "Kafka $version" "$output" "starting Kafka $version *"
    [[ $output != *warning:* ]] || warned+=" $version"
  done
  want "the versions with a warning" "$warned" " 4.3.0 4.3.2 4.4.0"
}

test_localhost_means_the_bundled_kafka() {
  local list
  for list in "" :9094 kafka://LOCALHOST:9094 "127.0.0.1:9094; [::1]:9095" kafka.broker.1.local:9092; do
    want "$list" "$(outside_brokers "$list")" ""
  done
  for list in one localhost.example:9092 localhost:9094,two:9092; do want "$list" "$(outside_brokers $list)" $list; done
}

run_tests
