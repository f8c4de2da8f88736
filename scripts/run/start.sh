#!/usr/bin/env bash
# Starts the API, the gateway or processors, and waits until each is ready:
#   scripts/run/start.sh api
#   scripts/run/start.sh gateway
#   scripts/run/start.sh runner           only prints which RUNNER would be used
#   scripts/run/start.sh processor [N]    starts processors 1…N, and skips any that are running already. Processor i
#                                         keeps its state in data/processor-i, or in the Docker volume "processors"
#
#   RUNNER      host: run processes on this machine. They outlive the terminal; logs and pids are in data/run.
#               docker: run containers of the compose project. They get their settings from config/.env, and only
#               those in deploy/docker/shell.env from this script's environment.
#               auto (default): docker if the compose project's Kafka or processors are running, otherwise host
#   START_WAIT  seconds to wait for each program (60; for containers 600)
#   FOREGROUND  1: start only the first program that is not running yet; it logs to this terminal, and ends on Ctrl-C
#
# Settings come from the environment (make runs this under scripts/run/env.sh). If make start-kafka has started three
# brokers, or BROKERS is 3, programs use all three and create topics with three copies. If KAFKA_BROKERS is set, the
# script changes neither the brokers nor the number of copies. If programs or stores belong to another Kafka, it prints
# the commands that move them.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/fleet.sh
root=$PWD
. deploy/kafka/nodes.sh

RUN=data/run
wait=${START_WAIT:-60}
project=$(fleet_project)
goal=ready

# choose_runner sets $runner to "docker" or "host", according to RUNNER.
choose_runner() {
  runner=${RUNNER:-auto}
  case $runner in
    auto)
      runner=host
      [ -z "$(fleet_containers "$project" kafka)$(fleet_containers "$project" processor)" ] || ! has_compose || runner=docker
      ;;
    docker) need_docker golang:1.26-bookworm ;;
    host) ;;
    *) die "RUNNER=$runner: expected docker, host or auto" ;;
  esac
}

# brokers_of_three sets KAFKA_BROKERS and COUNTER_REPLICATION if Kafka has three brokers.
brokers_of_three() {
  [ -z "${KAFKA_BROKERS:-}" ] || return 0
  [ "${BROKERS:-}" = 3 ] || [ -e "$(folder 2)/kafka.pid" ] || [ -n "$(fleet_containers "${fleets[1]}" kafka)" ] || return 0
  export KAFKA_BROKERS=localhost:$port,localhost:$((port + 1)),localhost:$((port + 2)) COUNTER_REPLICATION=3
}

# containers_of SERVICE prints the ids of a service's containers, running or not, in both projects.
containers_of() {
  local fleet
  for fleet in "${fleets[@]}"; do fleet_containers "$fleet" "$1" --all; done
}

# setting_of SERVICE NAME prints a setting of one of the service's containers. It fails if there is no container.
setting_of() {
  local id
  id=$(containers_of "$1" | sed -n 1p)
  [ -n "$id" ] && docker inspect --format '{{range .Config.Env}}{{println .}}{{end}}' "$id" | sed -n "s/^$2=//p"
}

# kafka_of PROGRAM prints the Kafka that a program was started on. It fails if the program is not started.
kafka_of() {
  local used file
  if [ "$runner" = docker ]; then
    used=$(setting_of "$1" KAFKA_BROKERS) || return
    used=$(outside_brokers "$used")
    say "${used:-the bundled Kafka}"
    return
  fi
  for file in "$RUN/$1"*.kafka; do
    file=${file##*/}
    ! process_pid "${file%.kafka}" >/dev/null || { cat "$RUN/$file"; return; }
  done
  return 1
}

# check_kafka PROGRAM exits if the program is started on another Kafka than $kafka.
check_kafka() {
  local used
  used=$(kafka_of "$1") && [ "$used" != "$kafka" ] || return 0
  say "$1 was started on $used, not on $kafka." >&2
  if [ "$1" != processor ] && [ "$(kafka_of processor)" = "$kafka" ]; then
    die "The processors have moved already. To follow them, run:"$'\n\n'"    make stop-$1 $(start_again "$1")"$'\n'
  fi
  refuse_move "To stay, set KAFKA_BROKERS back. If both are the same cluster, leave out the command that deletes the stores."
}

# check_refusal LOG exits if a processor has refused its stores. otherOrigin in origin.go gives that error its code.
check_refusal() {
  grep -m 1 -F '[code=foreign_stores]' <<<"$1" >&2 || return 0
  say "The processors' stores belong to another Kafka, or to other topics." >&2
  refuse_move "To stay, run make stop-processor, and set KAFKA_BROKERS and the topics back."
}

# start_again PROGRAM… prints the arguments for make that start the programs on $kafka. They repeat the settings that
# may have been arguments themselves.
start_again() {
  local page
  printf 'start-%s ' "$@"
  printf RUNNER=%s "$runner"
  ((count == 1)) || printf ' N=%d' "$count"
  [ -z "$given_brokers" ] || printf " KAFKA_BROKERS='%s'" "$given_brokers"
  [ "$runner" = docker ] || return 0
  [ -z "${PUBLISH_ON:-}" ] || printf ' PUBLISH_ON=%s' "$PUBLISH_ON"
  [[ -n $outside || $project = "${fleets[0]}" ]] || printf ' BROKERS=3'
  if [[ $* == *gateway* ]] && page=$(setting_of gateway COUNTER_PAGE_API); then printf " COUNTER_PAGE_API='%s'" "$page"; fi
}

# refuse_move HOW-TO-STAY prints the commands that move all programs to $kafka, and exits. It does not run them,
# because KAFKA_BROKERS may be a mistake, and the stores may be the last copy of the counts.
refuse_move() {
  local each programs=(processor) stop="make stop-gateway stop-api stop-processor" delete="" back=""
  for each in api gateway; do
    if [ "$each" = "$asked" ] || kafka_of $each >/dev/null; then programs+=("$each"); fi
  done
  if [ "$runner" = host ]; then
    delete="rm -rf $(printf %q "$state")/processor-*"
  else
    # Once the bundled brokers are stopped, make uses the project for one broker, which may have old stores too.
    for each in "${fleets[@]/%/_processors}"; do
      ! docker volume inspect "$each" >/dev/null 2>&1 || delete="${delete:-docker volume rm} $each"
    done
    [ -z "$outside" ] || stop+=" stop-kafka"
    [[ -z $outside ]] || ! docker volume inspect "${fleets[1]}_kafka" >/dev/null 2>&1 || back=" BROKERS=3"
  fi
  {
    printf 'To move to %s, run:\n\n' "$kafka"
    printf '    %s\n' "$stop" ${delete:+"$delete"} "make $(start_again "${programs[@]}")"
    say
    say "The old counts stay in the old Kafka, and a gateway with a folder sets its history aside there."
    say "To take the counts along, first make a backup: see \"On your own Kafka\" in docs/running.md."
    say "If the old Kafka has lost its data, keep the stores: they are the last copy."
    say "$1"
    say "To return later, set KAFKA_BROKERS back, and make start-processor RUNNER=$runner$back prints the commands."
  } >&2
  exit 1
}

# note_skipped_brokers warns of brokers that containers skip.
note_skipped_brokers() {
  [ -z "$outside" ] || return 0
  if [ -n "${KAFKA_BROKERS:-}" ]; then
    say "in containers, KAFKA_BROKERS=$KAFKA_BROKERS means the bundled Kafka; for another one on this machine, add RUNNER=host"
  elif [ -n "$(outside_brokers "${KAFKA_BROKER_URL:-}")" ]; then
    say "containers ignore KAFKA_BROKER_URL, and use the bundled Kafka; for your own, set KAFKA_BROKERS=$KAFKA_BROKER_URL"
  fi
}

# build_image SERVICE shows all steps only of a first build, and of one that fails. Of a later build, it shows what the
# steps print, such as the compiler's progress. Cached steps print nothing.
build_image() {
  local program=${1%-1} steps line printed='^#[0-9]+ [0-9]+\.[0-9]+ (.*)'
  if ! docker image inspect "distributed-counter/${program/api/functions}" >/dev/null 2>&1; then
    say "building the image of $1: several minutes the first time"
    scripts/run/compose.sh build "$1"
    return
  fi
  say "updating the image of $1"
  {
    steps=$(scripts/run/compose.sh --progress plain build "$1" 2>&1 | while IFS= read -r line; do
      say "$line"
      [[ ! $line =~ $printed ]] || say "${BASH_REMATCH[1]}" >&3
    done) || { say "$steps" >&2; return 1; }
  } 3>&1
}

# note_open_ports PROGRAM says if its containers listen beyond this machine, and how to change that.
note_open_ports() {
  local id open
  open=$(for id in $(fleet_containers "$project" "$1"); do docker port "$id"; done |
    awk '$3 !~ /^(127\.|\[?::1\]?:)/ { printf " %s", $3 }') || true
  [ -n "$open" ] || return 0
  say "$1 is open to the network at$open, even behind a firewall such as ufw; docs/access.md says who may like and read"
  say "to close it: make stop-$1 $(PUBLISH_ON=127.0.0.1 start_again "$1")"
}

# say_why NAME reads what a program's healthcheck has printed, and prints each failed check with its reason. If there
# is none, the program has not answered, and it prints the healthcheck's error.
say_why() {
  local answer reasons
  answer=$(cat)
  [[ $answer != *'"ok":true'* ]] || return 0
  reasons=$(grep -oE '"name":"[^"]*","state":"not ready","reason":"([^"\\]|\\.)*' <<<"$answer" |
    sed -E 's/^"name":"([^"]*)","state":"not ready","reason":"/  \1: /
      s/\\u003c/</g; s/\\u003e/>/g; s/\\u0026/\&/g; s/\\n/; /g; s/\\(["\\])/\1/g') || true
  printf 'why %s is not ready:\n%s\n' "$1" "${reasons:-  $answer}" >&2
}

# say_why_in_fleet SERVICE prints why each of a service's running containers is not ready.
say_why_in_fleet() {
  local id program=${1%-1}
  for id in $(fleet_containers "$project" "$1"); do
    docker exec "$id" "${program/api/functions}" healthcheck 2>&1 | say_why "$1 in container $id" || true
  done
}

# in_fleet SERVICE [N] starts containers of a service of the compose project until N are running (by default 1).
# Running containers stay as they are, even if there are more than N.
in_fleet() {
  local flags=(--detach --wait --wait-timeout "${START_WAIT:-600}" --no-recreate --remove-orphans) running count=${2:-1}
  note_skipped_brokers
  running=$(fleet_containers "$project" "$1" | wc -l)
  if ((running < count)); then
    build_image "$1" || die "the image of $1 could not be built: see above"
    say "starting $1 on $kafka"
  else
    count=$running
  fi
  # If any Kafka broker is running, leave Kafka as it is: do not start a broker that is stopped.
  [ -z "$outside$(fleet_containers "$project" kafka)" ] || flags+=(--no-deps)
  if ! scripts/run/compose.sh --progress quiet up "${flags[@]}" --scale "$1=$count" "$1"; then
    check_refusal "$(scripts/run/compose.sh logs --tail 50 "$1")"
    scripts/run/compose.sh logs --tail 5 "$1" >&2
    say_why_in_fleet "$1"
    die "the containers of $1 did not start: see above and make logs; after changing a setting, run make stop-${1%-1} first"
  fi
  say "$1: ready, $count in containers; log: make logs"
}

# note_page_api says where the page of the gateway's container sends likes, and how to change that.
note_page_api() {
  local api
  api=$(setting_of gateway-1 COUNTER_PAGE_API)
  say "the page sends likes to $api"
  [ "$api" = "${COUNTER_PAGE_API:=:3001}" ] ||
    say "if your API or sam local is at $COUNTER_PAGE_API: make stop-gateway start-gateway COUNTER_PAGE_API=$COUNTER_PAGE_API"
}

# start NAME DIRECTORY COMMAND starts a program with its state in DIRECTORY, and waits until it is ready.
start() {
  local name=$1 port=9100
  if process_pid "$name" >/dev/null; then
    say "$name is already running (pid $(process_pid "$name")), log: $RUN/$name.log"
    return
  fi
  while tcp_answers 127.0.0.1 $port; do port=$((port + 1)); done
  local fixed=${COUNTER_ADMIN_ADDR:-}
  local admin=${fixed:-localhost:$port} host=${fixed%:*}
  # Refuse an admin address that is in use. Otherwise the function "await" would mistake the program that listens
  # there for the new program.
  [ -z "$fixed" ] || ! tcp_answers "${host:-localhost}" "${fixed##*:}" ||
    die "$name is not started: COUNTER_ADMIN_ADDR=$fixed is in use: unset it, and each program gets an address of its own"
  local program=(env "COUNTER_DATA_DIR=$2" "COUNTER_ADMIN_ADDR=$admin" "$3")
  [ "${FOREGROUND:-}" != 1 ] || exec "${program[@]}"
  process_start "$name" "${program[@]}"
  say "$kafka" >"$RUN/$name.kafka"
  await "$name" "$admin" "$3"
}

# await NAME ADMIN-ADDRESS COMMAND waits until a program is ready, or only live if that is the $goal.
await() {
  local begin=$SECONDS host=${2%:*}
  until [ "$(http_status /${goal}z "${host:-localhost}" "${2##*:}")" = 200 ]; do
    if ! process_pid "$1" >/dev/null; then
      rm -f "$RUN/$1.pid"
      check_refusal "$(tail -10 "$RUN/$1.log")"
      tail -10 "$RUN/$1.log" >&2
      die "$1 exited during startup: see above"
    fi
    if ((SECONDS - begin >= wait)); then
      tail -10 "$RUN/$1.log" >&2
      COUNTER_ADMIN_ADDR=$2 "$3" healthcheck 2>&1 | say_why "$1" || true
      die "$1 is not ready after $wait s, but is still running and may become ready later; log: $RUN/$1.log"
    fi
    sleep 0.1
  done
  say "$1 is $goal; log: $RUN/$1.log; metrics: http://${host:-localhost}:${2##*:}/metrics"
}

# The function "brokers" prints each configured broker as HOST:PORT, followed by a space.
brokers() {
  local list=${KAFKA_BROKERS:-${KAFKA_BROKER_URL:-localhost:$port}}
  list=${list//kafka:\/\//}
  # shellcheck disable=SC2086 # a list of words
  printf '%s ' ${list//,/ }
}

# kafka_answers reports whether any broker takes a connection.
kafka_answers() {
  local broker host
  for broker in $(brokers); do
    host=${broker%:*}
    [ "$host" != localhost ] || host=127.0.0.1
    ! tcp_answers "$host" "${broker##*:}" || return 0
  done
  return 1
}

# note_surplus N prints the names of running processors whose number is greater than N. It does not stop them.
note_surplus() {
  local file name surplus=""
  for file in "$RUN"/processor-*.pid; do
    name=${file##*/}
    name=${name%.pid}
    [ -e "$file" ] && ((${name#processor-} > $1)) && process_pid "$name" >/dev/null && surplus+=" $name"
  done
  [ -z "$surplus" ] || say "still running as well:$surplus; N=$1 starts processors 1 to $1 and stops none (make stop-processor stops all)"
}

state=${COUNTER_DATA_DIR:-data}
case ${1:-} in
  api | gateway) ;;
  runner) choose_runner; say "$runner"; exit ;;
  processor) [[ ${2:-1} =~ ^[1-9][0-9]?$ ]] || die "N=$2: expected a number of processors from 1 to 99" ;;
  *) die "usage: scripts/run/start.sh api | gateway | processor [N]" ;;
esac
choose_runner
asked=$1 count=${2:-1} given_brokers=${KAFKA_BROKERS:-}
if [ "$runner" = docker ]; then
  outside=$(outside_brokers "$given_brokers")
  kafka=${outside:-the bundled Kafka}
else
  read -r kafka _ <<<"$(brokers)" # the first broker stands for its cluster
  brokers_of_three
fi
# On the host, the other address may only be another name of the same cluster, so the commands are just advice.
(check_kafka "$1") || [ "$runner" = host ]
case $1-$runner in
  api-host)
    kafka_answers || goal=live # the API may start before Kafka, but is not ready without it
    start api "$state" dist/functions
    ;;
  api-docker) in_fleet api; note_open_ports api ;;
  gateway-host) start gateway "$state" dist/gateway ;;
  gateway-docker) in_fleet gateway-1; note_page_api; note_open_ports gateway ;;
  processor-host)
    for ((i = 1; i <= ${2:-1}; i++)); do start "processor-$i" "$state/processor-$i" dist/processor; done
    note_surplus "${2:-1}"
    ;;
  processor-docker) in_fleet processor "${2:-1}" ;;
esac
case $1 in
  api)
    api=${COUNTER_API_ADDR:-:3000}
    say "likes: make like, or curl -X POST http://localhost:${api##*:}/dev/videos/93f98662-8907-4f43-bb4c-280501481046/likes"
    [ $goal = ready ] || say "no Kafka answers at $(brokers)yet: likes are answered with 503 until a broker is reachable (make start-kafka)"
    ;;
  gateway)
    gateway=${COUNTER_GATEWAY_ADDR:-:8000}
    gateway=http://localhost:${gateway##*:}
    say "the page: $gateway; counts: $gateway/videos/trending"
    ;;
esac
