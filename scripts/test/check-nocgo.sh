#!/usr/bin/env bash
# Checks the build without cgo, which has no RocksDB. The script runs the tests of the store and of standalone on
# this machine, and compiles the programs for Linux on arm64, macOS and Windows. It also compiles the tests for
# macOS and Windows. It stops at the first step that fails.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

export CGO_ENABLED=0
programs=(./processor ./standalone ./counter ./functions ./gateway)
say "compiling for linux/arm64"
GOOS=linux GOARCH=arm64 go build "${programs[@]}"
for target in darwin/arm64 windows/amd64; do
  say "compiling all programs and tests for $target"
  GOOS=${target%/*} GOARCH=${target#*/} go vet ./...
done
say "testing with state in memory"
go test -tags checkloans ./processor/state ./standalone/...
