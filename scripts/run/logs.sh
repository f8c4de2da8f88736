#!/usr/bin/env bash
# Follows the logs of all running processes and containers, until Ctrl-C:  scripts/run/logs.sh
#   FOLLOW  if 0, print the existing lines and exit
#   LINES   number of earlier lines to print from each log (20)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/fleet.sh

lines=${LINES:-20}
follow=1
[ "${FOLLOW:-1}" != 0 ] || follow=""
shopt -s nullglob
files=(data/run/*.log data/kafka/kafka.lo[g] data/kafka-[23]/kafka.log)
jobs=()
trap '[ ${#jobs[@]} = 0 ] || kill "${jobs[@]}" 2>/dev/null || true' EXIT
if [ ${#files[@]} -gt 0 ]; then
  tail -n "$lines" ${follow:+-F} "${files[@]}" &
  jobs+=($!)
fi
if has_docker && has_compose; then
  for project in "${fleets[@]}"; do
    [ -n "$(fleet_containers "$project" "" --all)" ] || continue
    docker compose --project-name "$project" --file "$(fleet_file "$project")" logs --tail "$lines" ${follow:+--follow} &
    jobs+=($!)
  done
fi
[ ${#jobs[@]} -gt 0 ] || die "nothing is running, and there are no logs: make start-kafka start-processor start-api"
wait
