#!/usr/bin/env bash
# Checks the build without cgo, which has no RocksDB. The script runs the tests of the store and of standalone on
# this machine, and compiles the programs for Linux on arm64, macOS and Windows. Windows differs most from Linux,
# so the script also compiles the tests for Windows. It stops at the first step that fails.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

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
