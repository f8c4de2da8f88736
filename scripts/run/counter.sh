#!/usr/bin/env bash
# Runs counter for make:  scripts/run/counter.sh ARGUMENT…
# If the bundled Kafka is meant but does not run, it first names the targets that start one, which an installed program
# must not do.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
root=$PWD
. deploy/kafka/nodes.sh

! needs_bundled_kafka || say "no Kafka runs here: run make start-processor, or make run in another terminal" >&2
exec dist/counter "$@"
