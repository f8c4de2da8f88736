#!/usr/bin/env bash
# Runs the go command, or a script that calls it, with the settings to compile for this machine's RocksDB:
#   scripts/build/go.sh COMMAND…
#   scripts/build/go.sh --no-cgo COMMAND…    for code that needs no RocksDB
# scripts/build/deps.sh looks for RocksDB, and writes its result to dist/.store. This script reads that file.
# There are three cases:
#   - The version of grocksdb in go.mod fits the installed RocksDB.
#   - Another version of grocksdb is needed, and the go command selects it with -modfile.
#   - State is kept in memory, and cgo is not needed.
# No build uses profile-guided optimization: it brings no steady gain, and each build would compile all libraries anew.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)

# Writing DWARF takes a quarter of the compiler's time. Only debuggers read it, and they compile for themselves.
GOFLAGS="$(go env GOFLAGS) -gcflags=all=-dwarf=false"
export GOFLAGS
if [ "$1" = --no-cgo ]; then CGO_ENABLED=0 exec "${@:2}"; fi

[ -e "$root/dist/.store" ] || "$root/scripts/build/deps.sh"
while IFS='=' read -r name value; do
  case $name=$value in
    store=memory) export CGO_ENABLED=0 ;;
    store=rocksdb) export CGO_ENABLED=1 ;;
    # go test runs in each package's folder, so the path is absolute. It is quoted because it may have spaces.
    modfile=?*)
      GOFLAGS+=" '-modfile=$root/$value'"
      export GOWORK=off # go refuses -modfile in a workspace
      ;;
  esac
done <"$root/dist/.store"
exec "$@"
