#!/usr/bin/env bash
# Installs the reference server in dist/reference. test/bench/crowd runs this script before it measures that server.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/node.sh

need_node
mkdir -p dist/reference
cp test/bench/gateway/reference/* dist/reference
cd dist/reference
npm ci --loglevel=error --no-audit --no-fund >/dev/null
