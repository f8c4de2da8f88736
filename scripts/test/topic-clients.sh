#!/usr/bin/env bash
# Runs the examples of docs/reference/topics.md against the embedded broker. It needs kcat, a JDK, Maven and Python.
# The first time, it fetches Kafka's jars and confluent-kafka into dist/.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/java.sh
. scripts/lib/python.sh

need_jdk
venv=dist/clients/confluent-kafka
need_venv $venv confluent-kafka==2.17.0
version=$(deploy/kafka/bin/kafka-topics.sh --version) # fetches the jars

PATH=$PWD/$venv/bin:$PATH CLASSPATH="$PWD/dist/kafka/${version%% *}/*" \
  scripts/build/go.sh go test -tags synctests,pebblegozstd,checkloans ./counter -run 'Test(Producers|Readers)OfTheManual' -count 1 -v -args -clients
