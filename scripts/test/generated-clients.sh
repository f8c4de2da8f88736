#!/usr/bin/env bash
# Generates clients with the commands of docs/reference/http.md, and runs them against the embedded broker. It needs
# a JDK, Maven, Node.js and Python. The first time, it fetches the generators and TypeScript into dist/.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/java.sh
. scripts/lib/node.sh
. scripts/lib/python.sh

need_jdk
need_node
folder=$PWD/dist/clients/generators

# fetch_generator VERSION NAME
fetch_generator() {
  mvn -B -q dependency:copy -Dartifact="org.openapitools:openapi-generator-cli:$1" -DoutputDirectory="$folder"
  mv "$folder/openapi-generator-cli-$1.jar" "$folder/$2"
}

# The versions stand in this script, so a copy of it says what is installed.
if ! cmp -s scripts/test/generated-clients.sh "$folder/installed"; then
  say "installing the generators of clients, once"
  rm -rf "$folder"
  npm install --loglevel=error --no-audit --no-fund --no-save --prefix "$folder" typescript@7.1.2 >/dev/null
  fetch_generator 7.16.0 older.jar # old on purpose: its clients are stricter about null
  fetch_generator 7.27.0 newer.jar # 7.29.0 waits until Maven can fetch its parent, openapi-generator-project
  cp scripts/test/generated-clients.sh "$folder/installed"
fi
need_venv "$folder/python" openapi-python-client==0.29.1

PATH=$folder/python/bin:$folder/node_modules/.bin:$PATH \
  scripts/build/go.sh go test -tags synctests,pebblegozstd,checkloans ./standalone/stack -run TestGeneratedClients -count 1 -timeout 20m -v \
  -args -generators "$folder"
