#!/usr/bin/env bash
# Compiles programs for releases and images:
#   scripts/build/compile.sh SYSTEM/ARCHITECTURE FOLDER PROGRAM…
#   scripts/build/compile.sh SYSTEM/ARCHITECTURE    only fetches the compiler and the libraries that STORE needs
# The programs need no library or other file on the system on which they run. The build is reproducible: the same
# sources, compilers and libraries yield the same bytes, in any folder.
#   VERSION, COMMIT  what --version prints
#   STORE            rocksdb: link RocksDB. This requires Debian 12 and, for another architecture, a cross compiler;
#                    memory (default): do not link RocksDB
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/apt.sh
. scripts/lib/rocksdb.sh

target=$1
shift
system=${target%/*} architecture=${target#*/}
link="-s -w -buildid= -X distributed-counter/internal/process.version=${VERSION:-development} -X distributed-counter/internal/process.commit=${COMMIT:-unknown}"

# need_libraries downloads the static libraries of RocksDB and its dependencies for $architecture, and unpacks them
# into the folder $static. The .deb files stay in that folder, because scripts/release/release.sh lists them.
need_libraries() {
  local apt=(apt-get -qq -o "APT::Architecture=$architecture" -o "APT::Architectures=$architecture" -o APT::Sandbox::User=root
    -o "Dir::State::Lists=$static/lists" -o "Dir::Cache=$static/cache") package
  local packages=(librocksdb-dev libsnappy-dev libbz2-dev zlib1g-dev liblz4-dev libzstd-dev libc6-dev "libstdc++-$gcc-dev")
  packages+=(libbz2-1.0 "gcc-$gcc-base") # these packages contain the license texts
  [ ! -e "$static/complete" ] || return 0
  say "fetching the static libraries of RocksDB for $architecture"
  mkdir -p "$static/lists/partial" "$static/cache/archives/partial"
  "${apt[@]}" update
  (cd "$static" && "${apt[@]}" download "${packages[@]}")
  for package in "$static"/*.deb; do dpkg -x "$package" "$static"; done
  rm -r "$static/lists" "$static/cache"
  mkdir "$static/include" # only RocksDB's headers: the compiler must use the headers of its own C library
  ln -s ../usr/include/rocksdb "$static/include/"
  touch "$static/complete"
}

# need_compiler finds or installs the C++ compiler for the architecture.
need_compiler() {
  ! command -v "$machine-g++" >/dev/null || return 0
  become_root || die "$machine-g++ is missing, and only root can install software: apt-get install g++-${machine//_/-}"
  apt_update
  apt_install "g++-${machine//_/-}"
}

case ${STORE:-memory} in
  memory) export CGO_ENABLED=0 ;;
  rocksdb)
    case $target in
      linux/amd64) machine=x86_64-linux-gnu ;;
      linux/arm64) machine=aarch64-linux-gnu ;;
      *) die "$target: RocksDB is linked for linux/amd64 and linux/arm64 only; for others, STORE=memory" ;;
    esac
    is_debian || die "STORE=rocksdb: the static libraries come from Debian 12: run this in a Debian 12 container, or with STORE=memory"
    static=$PWD/dist/static/$architecture
    need_compiler
    gcc=$("$machine-gcc" -dumpversion)
    need_libraries
    [ $# != 0 ] || exit 0
    export CGO_ENABLED=1 CC=$machine-gcc CXX=$machine-g++
    # The path may have spaces. The go command reads quotes in these flags, but rocksdb_found does not.
    export CGO_CFLAGS="-O2 \"-I$static/include\""
    export CGO_LDFLAGS="\"-L$static/usr/lib/$machine\" \"-L$static/usr/lib/gcc/$machine/$gcc\""
    found=$(CGO_CFLAGS=-I${static#"$PWD/"}/include rocksdb_found)
    if ! row=$(rocksdb_row "$found") || [ "$(cut -d ' ' -f 2 <<<"$row")" != "$(rocksdb_in_go_mod)" ]; then
      rm -r "$static" # otherwise a later build in a Debian 12 container would reuse these unsuitable libraries
      die "RocksDB $found does not suit the binding in go.mod: compile on Debian 12, or with STORE=memory"
    fi
    link+=" -extldflags '-static -lbz2'" # RocksDB needs bz2, the only library that the Go binding does not link
    ;;
  *) die "STORE=$STORE: expected rocksdb or memory" ;;
esac
[ $# != 0 ] || exit 0
folder=$1
shift
mkdir -p "$folder"
# The build tags make Go use its own code to look up hosts and users. The C library's code for these lookups
# would load shared libraries at run time. With pebblegozstd, Pebble brings no second zstd library beside RocksDB's.
GOOS=$system GOARCH=$architecture GOFLAGS='' GOWORK=off \
  scripts/build/progress.sh "building ${*##*/} for $target: a few minutes the first time" \
  go build -v -buildvcs=false -trimpath -tags netgo,osusergo,pebblegozstd -ldflags "$link" -o "$folder/" "$@"
