#!/usr/bin/env bash
# Names the settings that make would give to the Lambda, but that it lacks if the user starts it without make:
#   scripts/run/env.sh scripts/run/unapplied.sh sam | serverless
# Standard input has the Lambda's own environment, with a zero byte after each variable.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/fleet.sh
. scripts/lib/settings.sh

# Make would not apply these either, and says so itself.
withhold_from_lambda 2>/dev/null
own_kafka=""
if [ "$1" = sam ]; then
  server="sam local start-api"
  own_kafka=$(brokers_for_containers)
else
  server="serverless offline"
  for name in "${!OTEL_@}"; do unset "$name"; done
  root=$PWD
  . deploy/kafka/nodes.sh
  names_bundled_kafka || own_kafka=1
fi
[ -n "$own_kafka" ] || unset KAFKA_BROKERS KAFKA_BROKER_URL
[ -z "${KAFKA_BROKERS:-}" ] || unset KAFKA_BROKER_URL

GIVEN_SETTINGS="" typed=""
for name in $(given_settings); do
  [ -z "${!name}" ] || GIVEN_SETTINGS+=" $name"
done
# config/.env.prod repeats these defaults of the program.
names=$({ printf '%s\0' MODE=prod LOG_LEVEL=info; cat; } | differing_settings api)
[ -n "$names" ] || exit 0
for name in $names; do
  [[ " ${TYPED:-} " != *" $name "* ]] || typed+=" $name"
done
say "without make, $server does not get these settings:$names"
say "to apply them, run this in its place${typed:+, and add your$typed}: make start-$1"
