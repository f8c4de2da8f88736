#!/usr/bin/env bash
# Removes all state: data/, and the containers and volumes of the compose project. The script removes nothing
# while a program is using the state. All clones on a machine share the volumes, so it asks before it removes any.
#   YES  1: do not ask
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/fleet.sh

need_process_table
RUN=data/run
for file in data/run/*.pid; do
  name=${file##*/}
  ! process_pid "${name%.pid}" >/dev/null || die "${name%.pid} is running: stop it with make stop-gateway stop-processor stop-api stop-kafka"
done
for file in data/*/kafka.pid; do
  RUN=${file%/*}
  ! process_pid kafka >/dev/null || die "Kafka is running with its data in $RUN: stop it with make stop-kafka, or wait until the measurement ends"
done
for project in "${fleets[@]}"; do
  running=$(fleet_containers "$project") || ! has_docker || die "docker ps failed, so containers may be running: nothing is removed"
  [ -z "$running" ] ||
    die "containers of $project are running: stop them with make stop-gateway stop-processor stop-api stop-kafka, or docker compose -p $project stop"
done
kafka=${COUNTER_KAFKA_ADDR:-localhost:9094}
! tcp_answers 127.0.0.1 "${kafka##*:}" || die "something serves Kafka at $kafka; perhaps the command make run is using this data: stop it first"

# confirm exits unless the fleets have no volume, or the user agrees to lose them.
confirm() {
  local project volumes="" answer=""
  for project in "${fleets[@]}"; do
    volumes+=$(docker volume ls --quiet --filter "label=com.docker.compose.project=$project" | tr '\n' ' ')
  done
  [[ -n $volumes && ${YES:-} != 1 ]] || return 0
  say "All clones on this machine keep their counts in these volumes: $volumes" >&2
  [ ! -t 0 ] || read -r -p "Delete them, and data/? [y/N] " answer || true
  [[ $answer == [yY] || $answer == yes ]] || die "nothing is removed; to remove all without a question, run make clean-data YES=1"
}

gone=""
# remove KIND FLAG… removes the containers, volumes or networks of $project, by running "docker KIND rm FLAG…".
remove() {
  local kind=$1 listed ids
  shift
  listed=$(docker "$kind" ls --quiet ${all:+--all} --filter "label=com.docker.compose.project=$project")
  [ -n "$listed" ] || return 0
  ids=($listed)
  docker "$kind" rm "$@" "${ids[@]}" >/dev/null
  gone+=", ${#ids[@]} ${kind}s of $project"
}
if has_docker; then
  confirm
  for project in "${fleets[@]}"; do
    all=1 remove container --volumes
    remove volume
    remove network
  done
elif command -v docker >/dev/null; then
  say "no Docker engine answers: if containers were started, their volumes are still there"
fi
if [ -e data ]; then
  rm -rf data
  gone=", data/$gone"
fi
if [ -n "$gone" ]; then say "removed ${gone#, }"; else say "there was no state to remove"; fi
