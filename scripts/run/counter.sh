#!/usr/bin/env bash
# Runs counter for make:  scripts/run/counter.sh ARGUMENT…
# If no Kafka has ever run here, it first names the targets that start one, which an installed program must not do. A
# Kafka that has data gets no such advice, because its start may delete likes that have expired.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/fleet.sh
root=$PWD
. deploy/kafka/nodes.sh

has_data() { [[ -e data || -e ${COUNTER_DATA_DIR:-data} ]] || has_host_data || has_kafka_volume "${fleets[@]}"; }

if needs_bundled_kafka && ! has_data; then
  say "nothing has been started here yet: run make start-processor, or make run in another terminal" >&2
fi
exec dist/counter "$@"
