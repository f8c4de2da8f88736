#!/usr/bin/env bash
# Stops what start.sh or docker compose started, and nothing else:  scripts/run/stop.sh api | gateway | processor | eraser
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/fleet.sh

RUN=data/run
bound=30 # seconds until SIGKILL; a clean stop takes about one second
case ${1:-} in api | gateway | processor | eraser) ;; *) die "usage: scripts/run/stop.sh api | gateway | processor | eraser" ;; esac

stops=""
for file in "$RUN/$1".pid "$RUN/$1"-*.pid; do
  [ -e "$file" ] || continue
  name=${file##*/}
  process_stop "${name%.pid}" $bound &
  stops+=" $!"
done
status=0
# shellcheck disable=SC2086 # one word for each job
wait_all $stops || status=1
fleet_stop "$1" "$stops" || [ -n "$stops" ] || say "no $1 runs"
exit $status
