#!/usr/bin/env bash
# Stops the Kafka that start.sh started, and nothing else. On the host, the script stops the brokers whose data is in
# KAFKA_DATA. If KAFKA_DATA is not set, it stops the brokers whose data is in the default folder, and also the brokers
# of the Docker Compose project. The brokers' data is not deleted.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
. "$root/scripts/lib/process.sh"
. "$root/scripts/lib/fleet.sh"
. "$root/deploy/kafka/nodes.sh"

# All three brokers stop at the same time. If they stopped one by one, the last broker could not deregister, because
# no majority of controllers would be left.
bound=30 # seconds until SIGKILL
stops=""
for i in 1 2 3; do
  RUN=$(folder $i)
  [ -e "$RUN/kafka.pid" ] || continue
  process_stop kafka $bound &
  stops+=" $!"
done
status=0
# shellcheck disable=SC2086 # one word for each job
wait_all $stops || status=1
cd "$root"
{ [ -z "${KAFKA_DATA:-}" ] && fleet_stop kafka "$stops"; } || [ -n "$stops" ] || say "kafka is not running"
exit $status
