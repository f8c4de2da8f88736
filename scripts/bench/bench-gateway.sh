#!/usr/bin/env bash
# Measures the gateway on a separate Kafka, which is stopped afterwards. The arguments go to test/bench/crowd; -h lists them.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export RUNNER=host KAFKA_PORT=${BENCH_KAFKA_PORT:-19194} KAFKA_DATA=$PWD/data/bench-gateway-kafka
export KAFKA_SETTINGS=${KAFKA_SETTINGS:-$PWD/scripts/bench/kafka.properties}
rm -rf "$KAFKA_DATA"
trap 'deploy/kafka/stop.sh; rm -rf "$KAFKA_DATA"' EXIT
deploy/kafka/start.sh
dist/bench-gateway -broker "127.0.0.1:$KAFKA_PORT" "$@"
