#!/usr/bin/env bash
# Checks the build without cgo, and so without RocksDB: its tests pass here, and the programs compile for the
# systems that people try them on. For Windows, which differs most, the tests are compiled, too. The script
# stops at the first step that fails.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. deploy/process.sh

export CGO_ENABLED=0
programs=(./processor ./standalone ./counter ./functions ./gateway)
for target in linux/arm64 darwin/arm64; do
  say "compiling for $target"
  GOOS=${target%/*} GOARCH=${target#*/} go build "${programs[@]}"
done
say "compiling all programs and tests for windows/amd64"
GOOS=windows GOARCH=amd64 go vet ./...
say "testing with state in memory"
go test ./processor/state ./standalone/...
