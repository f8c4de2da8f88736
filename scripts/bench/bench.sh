#!/usr/bin/env bash
# Runs a benchmark on a separate Kafka, which is stopped afterwards. The first argument is the benchmark's
# program in dist/, such as bench (made from bench/throughput) or bench-latency. The other arguments go to that
# program (-h lists them). With PEERS=1, the programs bench and bench-takeover also measure Kafka Streams,
# using the scripts in PEERS_DIR, and bench-pairs measures PostgreSQL and Redis.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
cd "$root"
program=$1
shift
export RUNNER=host KAFKA_PORT=${BENCH_KAFKA_PORT:-19094} KAFKA_DATA=$root/data/$program-kafka
wipe() { rm -rf "$KAFKA_DATA" "$KAFKA_DATA"-[23]; }
wipe
trap 'deploy/kafka/stop.sh; wipe' EXIT
broker=127.0.0.1:$KAFKA_PORT
if [ "$program" = bench-takeover ]; then
  if [[ " $* " == *" -hosts "* ]]; then
    scripts/bench/hosts.sh up 3
    trap 'deploy/kafka/stop.sh; wipe; scripts/bench/hosts.sh down' EXIT
    export KAFKA_HOST=198.18.77.254
    broker=$KAFKA_HOST:$KAFKA_PORT
  fi
  [ "${BROKERS:-1}" != 3 ] || broker+=,${broker%:*}:$((KAFKA_PORT + 1)),${broker%:*}:$((KAFKA_PORT + 2))
fi
deploy/kafka/start.sh
read -r pid _ <"$KAFKA_DATA/kafka.pid"
broker_pid=()
[[ $program != bench && $program != bench-pairs ]] || broker_pid=(-broker-pid "$pid")
peers=()
if [ "${PEERS:-}" = 1 ] && [[ $program == bench || $program == bench-takeover ]]; then
  [ -x "${PEERS_DIR:-}/bench.sh" ] || { echo "PEERS=1 needs PEERS_DIR, the folder with the bench.sh for Kafka Streams" >&2; exit 1; }
  # The scripts in PEERS_DIR keep their builds in PEERS_TMP. They measure the broker's CPU time, and
  # expect the broker's pid in the file that is written here.
  export PEERS_TMP=${PEERS_TMP:-$root/dist/peers}
  mkdir -p "$PEERS_TMP/kafka"
  printf '%s' "$pid" >"$PEERS_TMP/kafka/pid"
  peers=(-peers "$PEERS_DIR")
  [ "$program" != bench ] || peers+=(-who "${PEERS_WHO:-ceiling,ours,kstreams-eos-emit,kstreams-eos-emit-64m}")
elif [ "${PEERS:-}" = 1 ] && [ "$program" = bench-pairs ]; then
  peers=(-peers bench/peers/viewers/measure.sh)
fi
"dist/$program" -broker "$broker" "${broker_pid[@]}" -dir "$root/data" "${peers[@]}" "$@"
