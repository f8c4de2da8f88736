#!/usr/bin/env bash
# Starts the API, the gateway or processors, and waits until each is ready:
#   scripts/run/start.sh api
#   scripts/run/start.sh gateway
#   scripts/run/start.sh runner PROGRAM   only prints which RUNNER would be used
#   scripts/run/start.sh processor [N]    starts processors 1…N, and skips any that are running already. Processor i
#                                         keeps its state in data/processor-i, or in the Docker volume "processors"
#
#   RUNNER      host: run processes on this machine. They outlive the terminal; logs and pids are in data/run.
#               docker: run containers of the compose project.
#               auto (default): host if the program runs there already; docker if the compose project's Kafka or
#               processors are running; for processors that need the bundled Kafka, where that starts; otherwise host
#   START_WAIT  seconds to wait for each program (60; for containers 600)
#   FOREGROUND  1: start only the first program that is not running yet; it logs to this terminal, and ends on Ctrl-C
#   CODE_CKSUM  what scripts/run/sources.sh printed before the program was built; by default what it prints now
#
# A program that is running stays. If it has other code or settings, the script says so, and how to restart it.
#
# Settings come from the environment (make runs this under scripts/run/env.sh). If make start-kafka has started three
# brokers, or BROKERS is 3, programs use all three and create topics with three copies. If KAFKA_BROKERS is set, the
# script changes neither the brokers nor the number of copies. If programs or stores belong to another Kafka, it prints
# the commands that move them. Processors start the bundled Kafka if it is not running, and no other one is named.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/fleet.sh
. scripts/lib/settings.sh
root=$PWD
. deploy/kafka/nodes.sh
. scripts/run/changes.sh

RUN=data/run
wait=${START_WAIT:-60}
project=$(fleet_project)
goal=ready
joined=$RUN/processor.joined # exists if the processors on the host were started on another Kafka than the bundled one

# on_host PROGRAM prints the names of the program's running processes.
on_host() {
  local file name
  for file in "$RUN/$1"*.pid; do
    name=${file##*/}
    ! process_pid "${name%.pid}" >/dev/null || say "${name%.pid}"
  done
}

# may_start_kafka reports whether the settings mean the bundled Kafka, and it is stopped. Whoever names its address in
# the shell may mean a broker of their own that is still starting. So a first start waits for that, until $wait is over.
may_start_kafka() {
  needs_bundled_kafka || return 1
  [[ -z ${BROKERS:-} && (-n ${KAFKA_BROKERS:-} || " ${TYPED:-} " == *" KAFKA_BROKER_URL "*) ]] || return 0
  [ ! -e $joined ] || return 1
  [[ -n ${WAITED:-} || "${AS_IN_FILE:-} " == *" KAFKA_BROKERS "* ]] || has_kafka_volume "${fleets[@]}" ||
    { has_host_data && [ -e "$state/processor-1" ]; }
}

# choose_runner PROGRAM sets $runner to "docker" or "host", according to RUNNER.
choose_runner() {
  runner=${RUNNER:-auto}
  case $runner in
    auto)
      runner=host
      [ -z "$(on_host "$1")" ] || return 0
      if [ -n "$(fleet_containers "$project" kafka)$(fleet_containers "$project" processor)$(fleet_containers "$project" "$1")" ]; then
        ! has_compose || runner=docker
      elif [[ $1 == processor && ${FOREGROUND:-} != 1 ]] && may_start_kafka; then
        runner=$(deploy/kafka/start.sh runner)
      fi
      ;;
    docker) need_docker golang:1.26-bookworm ;;
    host) ;;
    *) die "RUNNER=$runner: expected docker, host or auto" ;;
  esac
}

# plan_kafka PROGRAM sets $kafka_runner to where the bundled Kafka has to be started for a program on the host, if at
# all. It exits if that is impossible, or would leave the existing counts behind.
plan_kafka() {
  kafka_runner=""
  [[ $runner == host && $1 != api && -z $(fleet_containers "$project" kafka) ]] && may_start_kafka || return 0
  if [ "$1" = gateway ]; then
    [ -n "$(on_host gateway)" ] || say "no Kafka answers at $(brokers)yet, and the gateway needs it: run make start-processor" >&2
  elif [[ -e $joined && -n $(on_host processor) ]]; then
    die "the processors' Kafka does not answer: start it again, or move to the bundled one with make stop-processor start-processor"
  elif has_kafka_volume "${fleets[@]}" && ! { [ "${RUNNER:-}" = host ] && has_host_data; }; then
    kafka_runner=docker
  elif [ -e "$volume_mark" ] && ! has_host_data && ! has_docker; then
    die "Kafka has its data in Docker, which does not answer: start Docker, or begin an empty Kafka with make start-kafka RUNNER=host"
  else
    need_java
    kafka_runner=host
  fi
}

# note_left_running says what a failed start leaves behind.
note_left_running() {
  local each left=()
  for each in gateway api processor; do
    [ -z "$(on_host $each)$(fleet_containers "$project" $each)" ] || left+=("$each")
  done
  [ "$(nodes_running)$(fleet_containers "$(fleet_project)" kafka)" = 0 ] || left+=(kafka)
  [ ${#left[@]} = 0 ] || say "left running: ${left[*]}; to stop: make ${left[*]/#/stop-}" >&2
}

# note_no_processor names the remedy for an API or a gateway that may be waiting for its topics.
note_no_processor() {
  [[ $asked != processor && -z $(on_host processor)$(fleet_containers "$project" processor) ]] || return 0
  say "no processor runs here; if the topics are missing, $asked waits for one: run make start-processor" >&2
}

# brokers_of_three sets KAFKA_BROKERS, and the defaults of deploy/docker/three.yml, if Kafka has three brokers.
brokers_of_three() {
  [ -z "${KAFKA_BROKERS:-}" ] || return 0
  [[ ${KAFKA_BROKER_URL:-localhost:9094} == *localhost:9094 ]] || names_bundled_kafka || return 0
  [ "${BROKERS:-}" = 3 ] || [ -e "$(folder 2)/kafka.pid" ] || [ -n "$(fleet_containers "${fleets[1]}" kafka)" ] || return 0
  export KAFKA_BROKERS=localhost:$port,localhost:$((port + 1)),localhost:$((port + 2)) COUNTER_REPLICATION=${COUNTER_REPLICATION:-3}
  [ "$asked" = api ] || return 0
  set -a
  . deploy/docker/three.env
  set +a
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
  local used name
  if [ "$runner" = docker ]; then
    used=$(setting_of "$1" KAFKA_BROKERS) || return
    used=$(outside_brokers "$used")
    say "${used:-the bundled Kafka}"
    return
  fi
  name=$(on_host "$1" | sed -n 1p)
  [ -n "$name" ] && cat "$RUN/$name.kafka" 2>/dev/null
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

# start_arguments PROGRAM… prints the arguments for make that start the programs on $kafka. They repeat the settings
# that may have been arguments themselves.
start_arguments() {
  printf 'start-%s ' "$@"
  printf RUNNER=%s "$runner"
  ((count == 1)) || printf ' N=%d' "$count"
  [ -z "$given_brokers" ] || printf " KAFKA_BROKERS='%s'" "$given_brokers"
  [ "$runner" = docker ] || return 0
  [ -z "${PUBLISH_ON:-}" ] || printf ' PUBLISH_ON=%s' "$PUBLISH_ON"
  [[ -n $outside || $project = "${fleets[0]}" ]] || printf ' BROKERS=3'
}

# start_again PROGRAM… is start_arguments, and keeps the address to which a gateway's container sends likes.
start_again() {
  local page
  start_arguments "$@"
  [[ $runner == docker && $* == *gateway* ]] && page=$(setting_of gateway COUNTER_PAGE_API) || return 0
  printf " COUNTER_PAGE_API='%s'" "$page"
}

# note_typed names the settings of make's command line that the printed commands lack, since they may be secrets.
note_typed() {
  local name names=""
  for name in ${TYPED:-}; do
    [[ $name == KAFKA_BROKERS || $name == COUNTER_PAGE_API || " $(given_settings)" != *" $name "* ]] || names+=" $name"
  done
  [ -z "$names" ] || say "at each start, repeat your settings, or write them into config/.env:$names"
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

# in_fleet SERVICE [N] starts containers of a service of the compose project until N are running (by default 1).
# Running containers stay as they are, even if there are more than N.
in_fleet() {
  local flags=(--detach --no-recreate --remove-orphans) count=${2:-1} wait=${START_WAIT:-600} program=${1%-1} running id restarts
  running=$(fleet_containers "$project" "$1" | awk 'END { print NR }')
  if ((running < count)); then
    build_image "$1" || die "the image of $1 could not be built: see above"
    say "starting $1 on $kafka"
    note_no_processor
    # Compose would start a stopped container again, with its old settings.
    for id in $(fleet_containers "$project" "$1" --filter status=exited --filter status=created); do docker rm "$id" >/dev/null; done
  else
    count=$running
  fi
  up() { fleet_settings "$1" | scripts/run/compose.sh --file - --progress quiet up "${flags[@]}" --scale "$1=$count" "${@:2}" "$1"; }
  # If any Kafka broker is running, leave Kafka as it is: do not start a broker that is stopped.
  # Compose stops waiting as soon as a container is unhealthy, so a Kafka that still runs may only be slow.
  [ -n "$outside$(fleet_containers "$project" kafka)" ] || up "$1" ||
    [ -n "$(fleet_containers "$project" kafka --filter status=running --filter status=paused)" ] || die "Kafka did not start: see make logs"
  up "$1" --no-deps || die "the containers of $1 did not start: see above and make logs"
  is_ready() { docker exec "$id" "${program/api/functions}" healthcheck; }
  is_running() { [ "$(docker inspect --format '{{.State.Status}} {{.RestartCount}}' "$id")" = "running $restarts" ]; }
  last_lines() { docker logs --tail 10 "$id" 2>&1; }
  running=$(fleet_containers "$project" "$1") || die "Docker does not answer anymore"
  for id in $running; do
    restarts=$(docker inspect --format '{{.RestartCount}}' "$id")
    await "$1 in container $id"
  done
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

# healthcheck EXECUTABLE ADDRESS asks a program on the host whether it is ready. It leaves out the settings, since a
# wrong one would fail the check of a program that runs without it. Other variables stay, such as LD_LIBRARY_PATH.
healthcheck() (
  for name in $GIVEN_SETTINGS "${!COUNTER_@}" "${!OTEL_@}"; do unset "$name"; done
  COUNTER_ADMIN_ADDR=$2 exec "$1" healthcheck
)

# start NAME DIRECTORY COMMAND starts a program with its state in DIRECTORY, and waits until it is ready.
start() {
  local name=$1 executable=$3 port=9100 pid admin
  is_ready() {
    if [ $goal = live ]; then tcp_answers "${host:-localhost}" "${admin##*:}"; else healthcheck "$executable" "$admin"; fi
  }
  is_running() { process_pid "$name" >/dev/null; }
  last_lines() { tail -10 "$RUN/$name.log"; }
  if pid=$(process_pid "$name"); then
    say "$name is already running (pid $pid), log: $RUN/$name.log"
    [ -r "/proc/$pid/environ" ] ||
      say "it keeps the settings of its start; to apply others, run make stop-$asked first${GIVEN_SETTINGS:+: $GIVEN_SETTINGS}"
    [ "$asked" = processor ] || return 0
    admin=$({ cat "$RUN/$name.admin" || tr '\0' '\n' <"/proc/$pid/environ" | sed -n 's/^COUNTER_ADMIN_ADDR=//p'; } 2>/dev/null) || true
    [ -z "$admin" ] || await "$name"
    # A processor stays ready for the first seconds of an outage, in which counter exits with 2.
    kafka_answers || dist/counter status >/dev/null 2>&1 || [ $? != 2 ] || die "no Kafka answers at $(brokers)now: start it"
    return 0
  fi
  while tcp_answers 127.0.0.1 $port; do port=$((port + 1)); done
  local fixed=${COUNTER_ADMIN_ADDR:-}
  local admin=${fixed:-localhost:$port} host=${fixed%:*}
  # Otherwise the program that listens there would answer the healthcheck.
  [ -z "$fixed" ] || ! tcp_answers "${host:-localhost}" "${fixed##*:}" ||
    die "$name is not started: COUNTER_ADMIN_ADDR=$fixed is in use: unset it, and each program gets an address of its own"
  local program=(env "COUNTER_DATA_DIR=$2" "COUNTER_ADMIN_ADDR=$admin" "$3")
  if [ "${FOREGROUND:-}" = 1 ]; then
    [ -z "$changes" ] || say "$changes" >&2 # exec skips the trap that prints them
    exec "${program[@]}"
  fi
  process_start "$name" "${program[@]}"
  say "$kafka" >"$RUN/$name.kafka"
  say "$admin" >"$RUN/$name.admin"
  record_build "$name"
  await "$name"
  say "$name is $goal; log: $RUN/$name.log; metrics: http://${host:-localhost}:${admin##*:}/metrics"
}

# await NAME waits until a program is ready, and now and then says why it is not. The caller defines the functions
# is_ready, is_running and last_lines.
await() {
  local deadline=$((SECONDS + wait)) report=$((SECONDS + 10)) why
  until why=$(is_ready 2>&1 >/dev/null); do
    if ! is_running; then
      check_refusal "$(last_lines)"
      die "$(last_lines)"$'\n'"$1 exited during startup: see above; after changing a setting, run make stop-$asked first"
    fi
    ((SECONDS < deadline)) || die "$why"$'\n'"$1 is not ready after $wait s, but is still running and may become ready later; log: make logs"
    if ((SECONDS >= report)); then
      report=$((SECONDS + 30))
      say "waiting for $why" >&2
      note_no_processor
      [ "$runner" = docker ] || kafka_answers || say "no Kafka answers at $(brokers)yet: start yours, correct KAFKA_BROKERS, or run make start-kafka" >&2
    fi
    sleep 0.2
  done
}

# on_bundled_kafka reports whether the settings mean the bundled Kafka, and it runs.
on_bundled_kafka() { names_bundled_kafka && [ "$(nodes_running)$(fleet_containers "$(fleet_project)" kafka)" != 0 ]; }

# members prints the processors that Kafka knows. Two addresses of one cluster give the same list.
members() { { dist/counter status 2>/dev/null || true; } | sed -n '/^PROCESSOR/,/^$/s/ .*//p'; }

# kafka_answers reports whether any broker takes a connection.
kafka_answers() {
  local broker
  for broker in $(brokers); do
    ! tcp_answers "${broker%:*}" "${broker##*:}" || return 0
  done
  return 1
}

# note_surplus N prints the names of running processors whose number is greater than N. It does not stop them.
note_surplus() {
  local name surplus=""
  for name in $(on_host processor); do
    ((${name#processor-} <= $1)) || surplus+=" $name"
  done
  [ -z "$surplus" ] || say "still running as well:$surplus; N=$1 starts processors 1 to $1 and stops none (make stop-processor stops all)"
}

state=${COUNTER_DATA_DIR:-data}
if [[ $* == *processor* && ${RUNNER:-} != docker && ! -e $joined ]] && needs_bundled_kafka && ! may_start_kafka; then
  say "waiting $wait s for a broker of yours at $(brokers)before the bundled one starts there; make start-kafka skips that" >&2
  while ((SECONDS < wait)) && needs_bundled_kafka; do sleep 0.5; done
  WAITED=1 # make sets this for its second call
fi
case ${1:-} in
  api | gateway) ;;
  runner)
    choose_runner "${2:-api}"
    plan_kafka "${2:-api}" # before make builds for minutes
    say "$runner"
    exit
    ;;
  processor) [[ ${2:-1} =~ ^[1-9][0-9]?$ ]] || die "N=$2: expected a number of processors from 1 to 99" ;;
  *) die "usage: scripts/run/start.sh api | gateway | processor [N]" ;;
esac
need_process_table
changes="" # printed last, where the user looks
trap '[ $? = 0 ] || note_left_running; note_typed; [ -z "$changes" ] || say "$changes" >&2' EXIT
choose_runner "$1"
asked=$1 count=${2:-1} given_brokers=${KAFKA_BROKERS:-}
passing=$(passing_settings "$1")
CODE_CKSUM=${CODE_CKSUM:-$(scripts/run/sources.sh "$1" cksum)}
export CODE_CKSUM
if [ "$runner" = docker ]; then
  outside=$(brokers_for_containers)
  kafka=${outside:-the bundled Kafka}
  if [ -n "$outside" ]; then export KAFKA_BROKERS=$outside; else resume_brokers; fi
  project=$(fleet_project)
  check_kafka "$1"
  note_skipped_brokers
  [ -n "$outside$(fleet_containers "$project" kafka)" ] || note_host_data
  fit_for_fleet "$1"
else
  read -r kafka _ <<<"$(brokers)" # the first broker stands for its cluster
  if (check_kafka "$1") && [ "$1" = processor ]; then
    plan_kafka processor
    [ -z "$kafka_runner" ] || RUNNER=$kafka_runner deploy/kafka/start.sh
    if [ -z "$(on_host processor)" ] && ! on_bundled_kafka; then
      mkdir -p $RUN
      : >$joined
      ! names_bundled_kafka || say "using the broker at $kafka, and not the bundled Kafka; that of make run ends with make run"
    fi
  elif [ "$1" = processor ]; then # the commands are just advice if the other address is a name of the same cluster
    here=$(members)
    there=$(KAFKA_BROKERS=$(kafka_of processor) members)
    [[ -n $here && $here == "${there:-$here}" ]] || exit 1
  fi
  brokers_of_three
  [ -n "${KAFKA_BROKERS:-}${KAFKA_BROKER_URL:-}${COUNTER_KAFKA_ADDR:-}" ] || export KAFKA_BROKERS=$kafka
fi
GIVEN_SETTINGS=$(given_settings) # a later start compares them with its own
export GIVEN_SETTINGS
changes=$(describe_changes)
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
    ! on_bundled_kafka || rm -f $joined
    note_surplus "${2:-1}"
    ;;
  processor-docker) in_fleet processor "${2:-1}" ;;
esac
case $1 in
  api)
    api=${COUNTER_API_ADDR:-:3000}
    [ "$runner" = host ] || api=${API_PORT:-3000}
    say "likes: make like, or curl -X POST http://localhost:${api##*:}/dev/videos/93f98662-8907-4f43-bb4c-280501481046/likes"
    [ $goal = ready ] || say "no Kafka answers at $(brokers)yet: likes are answered with 503 until a broker is reachable (make start-kafka)"
    ;;
  gateway)
    gateway=${COUNTER_GATEWAY_ADDR:-:8000}
    [ "$runner" = host ] || gateway=${GATEWAY_1_PORT:-8000}
    gateway=http://localhost:${gateway##*:}
    say "the page: $gateway; counts: $gateway/videos/trending"
    ;;
esac
