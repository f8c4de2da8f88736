#!/usr/bin/env bash
# Stops the Kafka that start.sh started, and nothing else: the brokers on the host that use the same KAFKA_DATA and, if
# KAFKA_DATA is not set, the brokers of the compose project. Their data stays.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
. "$root/deploy/process.sh"
. "$root/deploy/docker/fleet.sh"
. "$root/deploy/kafka/nodes.sh"

# All three brokers stop at the same time. If they stopped one by one, the last broker could not deregister, because
# no majority of controllers would be left.
bound=30 # seconds until SIGKILL
stopped=0
for i in 1 2 3; do
  RUN=$(folder $i)
  [ -e "$RUN/kafka.pid" ] || continue
  process_stop kafka $bound &
  stopped=$((stopped + 1))
done
wait
if [ -z "${KAFKA_DATA:-}" ]; then fleet_stop kafka && stopped=$((stopped + 1)); fi
((stopped > 0)) || say "kafka is not running"
