#!/usr/bin/env bash
# Starts the API, the gateway, the eraser or processors, and waits until each is ready:
#   scripts/run/start.sh api
#   scripts/run/start.sh gateway          keeps its history in data/gateway-1/gateway, or in the Docker volume "gateway-1"
#   scripts/run/start.sh eraser           runs "counter eraser", where the processors run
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
. scripts/lib/environment.sh
root=$PWD
. deploy/kafka/nodes.sh
. scripts/run/start/runner.sh
. scripts/run/start/processes.sh
. scripts/run/start/containers.sh
. scripts/run/start/await.sh
. scripts/run/start/move.sh
. scripts/run/start/changes.sh

RUN=data/run
wait=${START_WAIT:-60}
project=$(fleet_project)
goal=ready
joined=$RUN/processor.joined # exists if the processors on the host were started on another Kafka than the bundled one

# note_left_running says what a failed start leaves behind.
note_left_running() {
  local each left=()
  for each in gateway api processor; do
    [ -z "$(on_host $each)$(fleet_containers "$project" $each)" ] || left+=("$each")
  done
  [ "$(nodes_running)$(fleet_containers "$(fleet_project)" kafka)" = 0 ] || left+=(kafka)
  [ ${#left[@]} = 0 ] || say "left running: ${left[*]}; to stop: make ${left[*]/#/stop-}" >&2
}

# note_typed names the settings of make's command line that the printed commands lack, since they may be secrets.
note_typed() {
  local name names=""
  for name in ${TYPED:-}; do
    [[ $name == KAFKA_BROKERS || $name == COUNTER_PAGE_API || " $(given_settings)" != *" $name "* ]] || names+=" $name"
  done
  [ -z "$names" ] || say "at each start, repeat your settings, or write them into config/.env:$names"
}

state=${COUNTER_DATA_DIR:-data}
if [[ $* == *processor* && ${RUNNER:-} != docker && ! -e $joined ]] && needs_bundled_kafka && ! may_start_kafka; then
  say "waiting $wait s for a broker of yours at $(brokers)before the bundled one starts there; make start-kafka skips that" >&2
  while ((SECONDS < wait)) && needs_bundled_kafka; do sleep 0.5; done
  WAITED=1 # make sets this for its second call
fi
case ${1:-} in
  api | gateway | eraser) ;;
  runner)
    choose_runner "${2:-api}"
    plan_kafka "${2:-api}" # before make builds for minutes
    say "$runner"
    exit
    ;;
  processor) [[ ${2:-1} =~ ^[1-9][0-9]?$ ]] || die "N=$2: expected a number of processors from 1 to 99" ;;
  *) die "usage: scripts/run/start.sh api | gateway | eraser | processor [N]" ;;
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
  api-docker) in_fleet api ;;
  gateway-host) start gateway "$state/gateway-1" dist/gateway ;; # make run, with another Kafka, has $state/gateway
  gateway-docker) in_fleet gateway-1; note_page_api ;;
  processor-host)
    for ((i = 1; i <= ${2:-1}; i++)); do start "processor-$i" "$state/processor-$i" dist/processor; done
    ! on_bundled_kafka || rm -f $joined
    note_surplus "${2:-1}"
    ;;
  eraser-host) COUNTER_ADMIN_ADDR="" start eraser "$state" dist/counter eraser ;; # a given address is a processor's
  eraser-docker) in_fleet eraser ;;
  processor-docker) in_fleet processor "${2:-1}" ;;
esac
case $1 in
  api)
    api=${COUNTER_API_ADDR:-:3000}
    [ "$runner" = host ] || api=${API_PORT:-3000}
    say "likes: make like, or curl -X POST http://localhost:${api##*:}/videos/93f98662-8907-4f43-bb4c-280501481046/likes"
    [ $goal = ready ] || say "no Kafka answers at $(brokers)yet: likes are answered with 503 until a broker is reachable (make start-kafka)"
    ;;
  gateway)
    gateway=${COUNTER_GATEWAY_ADDR:-:8000}
    [ "$runner" = host ] || gateway=${GATEWAY_1_PORT:-8000}
    gateway=http://localhost:${gateway##*:}
    say "the page: $gateway; counts: $gateway/videos/93f98662-8907-4f43-bb4c-280501481046/likes"
    ;;
esac
