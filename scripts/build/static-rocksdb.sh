#!/usr/bin/env bash
# Prints the flags with which Go's linker takes RocksDB's static library, as it does for the images. Calls within the
# shared library are much slower. The script prints nothing if the static library is missing, or does not link.
# Tests keep the shared library, which links faster, except those of upgrades.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/rocksdb.sh

# With flags of the user's own, the headers may belong to another RocksDB than the system's.
grep -qsx store=rocksdb dist/.store && [ -z "${CGO_CFLAGS:-}${CGO_LDFLAGS:-}" ] || exit 0
archive=$($(go env CC) -print-file-name=librocksdb.a)
[ -f "$archive" ] && [ ! -e /usr/local/include/rocksdb ] || exit 0

# The linker prefers a shared library to a static one in the same folder, so the static one gets a folder of its own.
folder=dist/.static-rocksdb
flags="-L$folder -lbz2" # the only library of RocksDB that the binding does not link
if [ ! "$folder/links" -nt "$archive" ]; then
  mkdir -p "$folder"
  ln -sf "$archive" "$folder/"
  rocksdb_libraries+=" -no-pie $flags"
  rocksdb_links || exit 0
  touch "$folder/links"
fi
printf '%s\n' "-extldflags '$flags'"
