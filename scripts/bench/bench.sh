#!/usr/bin/env bash
# Runs a benchmark on a separate Kafka, which is stopped afterwards. The first argument is the benchmark's
# program in dist/, such as bench (made from test/bench/throughput) or bench-latency. The other arguments go to that
# program (-h lists them). With PEERS=1, bench also measures Kafka Streams and Hazelcast Jet, and bench-pairs
# PostgreSQL and Redis. All these are in test/bench/peers.
# The broker is warmed up first, unless BENCH_WARM=0.
# Needs Linux, for /proc.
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
elif [ "$program" = bench-site ]; then
  export KAFKA_SETTINGS=${KAFKA_SETTINGS:-$root/deploy/one-server/kafka.properties}
  export KAFKA_JAVA_FLAGS=${KAFKA_JAVA_FLAGS:-$(sed -n 's/^flags=(\(.*\))$/\1/p' deploy/one-server/kafka.sh)}
  : "${KAFKA_JAVA_FLAGS:?deploy/one-server/kafka.sh has no line with flags}"
fi
export KAFKA_SETTINGS=${KAFKA_SETTINGS:-$root/scripts/bench/kafka.properties}
deploy/kafka/start.sh
read -r pid _ <"$KAFKA_DATA/kafka.pid"
peers=()
if [ "${PEERS:-}" = 1 ] && [ "$program" = bench ]; then
  peers=(-work "zipf,viral,flat" -who "${PEERS_WHO:-ours,jet,streams,walk,floor}")
elif [ "${PEERS:-}" = 1 ] && [ "$program" = bench-pairs ]; then
  peers=(-peers test/bench/peers/viewers/measure.sh)
fi
case ${BENCH_WARM:-1}:$program in
  0:* | *:bench | *:bench-takeover | *:bench-function) ;; # these three warm it up themselves
  *:bench-site) ;; # a small site never gives its broker a backlog
  *:bench-pairs) # the few large transactions of an anonymous backlog leave the code for small ones uncompiled
    for round in 1 2 3 4; do
      echo "warm-up $round of 4, left out of the results" >&2
      dist/bench-pairs -broker "$broker" -broker-pid "$pid" -dir "$root/data" -work zipf -intents 1000000 -for 5s >/dev/null
    done
    ;;
  *) scripts/build/go.sh go run ./test/bench/throughput -only-warm -broker "$broker" -broker-pid "$pid" -dir "$root/data" ;;
esac
"dist/$program" -broker "$broker" -broker-pid "$pid" -dir "$root/data" "${peers[@]}" "$@"
