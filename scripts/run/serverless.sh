#!/usr/bin/env bash
# Runs the Lambda with "serverless offline", on this machine without Docker, until Ctrl-C:
#   scripts/run/serverless.sh [FLAG…]    passes the flags to serverless offline start
#   scripts/run/serverless.sh check      checks the prerequisites, and installs the packages of package-lock.json if
#                                        they are missing or that file has changed
#   scripts/run/serverless.sh test       tests the plugin in functions/offline, and the template that would be deployed
# The Lambda answers at http://localhost:3000/dev. If port 3000 is in use, for example by the API of Docker Compose,
# the script takes the first free port from 3003 on.
# KAFKA_BROKERS names the brokers.
#   PORT  the port to listen on; the script fails if this port is in use
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/node.sh
. scripts/lib/settings.sh
root=$PWD
. deploy/kafka/nodes.sh

need_node
need_packages "serverless offline (120 MB in node_modules)"
export SLS_TELEMETRY_DISABLED=1
if [ "${1:-}" = test ]; then AWS_EC2_METADATA_DISABLED=true exec node --test --test-reporter=dot functions/offline/*.test.js deploy/lambda/*.test.js; fi
[ -z "${PORT:-}" ] || ! tcp_answers 127.0.0.1 "$PORT" || die "port $PORT is in use: choose another, make start-serverless PORT=3005"
[ "${1:-}" != check ] || exit 0

withhold_from_lambda
withhold api "serverless offline does not pass it on" "${!OTEL_@}"
! needs_bundled_kafka || say "no Kafka answers at localhost:$port yet, so likes get 503: run make start-processor in another terminal"

# free_port PORT prints the first free port from PORT on.
free_port() {
  local port=$1
  while tcp_answers 127.0.0.1 "$port"; do port=$((port + 1)); done
  printf '%d\n' "$port"
}

port=${PORT:-3000}
flags=(--stage dev "$@")
# default FLAG VALUE adds a flag unless the caller gave it, because serverless refuses a flag that is given twice.
default() { [[ " ${flags[*]} " == *" $1"[\ =]* ]] || flags+=("$1" "$2"); }

if [ -z "${PORT:-}" ] && [[ " $* " != *" --httpPort"* ]] && tcp_answers 127.0.0.1 $port; then
  port=$(free_port 3003) # make start-sam uses port 3001
  say "port 3000 is in use, perhaps by the API of docker compose up; the Lambda will answer at http://localhost:$port/dev"
fi
default --httpPort "$port"
default --lambdaPort "$(free_port $((port + 2)))" # where serverless offline accepts direct invocations; 3002 by default
exec node node_modules/.bin/serverless offline start "${flags[@]}"
