#!/usr/bin/env bash
# Measures the gateway on a separate Kafka, which is stopped afterwards. The arguments go to bench/crowd, which plays a
# viral moment (-h lists them). A flag that only bench/viewers has selects that benchmark instead: -who, -viewers,
# -videos, -reference, -hostile or -attack. It compares the gateway with the reference server, or attacks it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
program=bench-crowd hostile=no
for argument in "$@"; do
  [[ $argument =~ ^--?(who|viewers|videos|reference|hostile|attack)(=|$) ]] || continue
  program=bench-gateway
  [[ ! $argument =~ ^--?hostile$ ]] || hostile=yes
done
# -hostile measures only our gateway, so the reference server is not installed.
if [ "$program" = bench-gateway ] && [ "$hostile" = no ]; then
  command -v npm >/dev/null || scripts/build/deps.sh clients
  mkdir -p dist/reference
  cp bench/gateway/reference/* dist/reference
  (cd dist/reference && npm ci --silent --no-audit --no-fund)
fi
export RUNNER=host KAFKA_PORT=${BENCH_KAFKA_PORT:-19194} KAFKA_DATA=$PWD/data/bench-gateway-kafka
rm -rf "$KAFKA_DATA"
trap 'deploy/kafka/stop.sh; rm -rf "$KAFKA_DATA"' EXIT
deploy/kafka/start.sh
"dist/$program" -broker "127.0.0.1:$KAFKA_PORT" "$@"
