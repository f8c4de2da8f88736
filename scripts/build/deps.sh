#!/usr/bin/env bash
# Provides what a build needs: Go, a C and C++ toolchain, and RocksDB's library. On Debian and Ubuntu,
# the script installs a missing toolchain or library if this user may install packages. Without a suitable
# RocksDB, the programs are built without cgo and keep their state in memory. The script then prints the reason.
#
#   scripts/build/deps.sh go       only Go
#   scripts/build/deps.sh plain    Go and the memory to compile, which is enough for the API and the gateway
#   scripts/build/deps.sh          all that a build needs; writes what it found to dist/.store (the stamp), for go.sh
#   scripts/build/deps.sh anew     like the previous line, but checks everything again even if dist/.store is up to date,
#                                  and prints what plain go commands need
#   scripts/build/deps.sh shellcheck
#   scripts/build/deps.sh network  ip and nft, for hosts whose links can be cut
#
#   STORE  auto (default): RocksDB, or memory if it is unavailable
#          rocksdb: RocksDB, or fail
#          memory: nothing but Go is needed; state is read from Kafka again at each start
#   LOW_MEMORY  try: compile even if the memory seems too small
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/apt.sh
. scripts/lib/memory.sh
. scripts/lib/rocksdb.sh

go_needed=$(sed -n 's/^go \([0-9]*\.[0-9]*\).*/\1/p' go.mod)
go_patched=1.27.5 # the newest patch release of that version
go_too_new=1.28   # github.com/cockroachdb/swiss, which Pebble needs, refuses to compile with this Go and later ones
packages="g++ librocksdb-dev"
stamp=dist/.store
workspace=dist/.work
other_version_remedy="install one of those, and name its folders in CGO_CFLAGS and CGO_LDFLAGS"
# shellcheck disable=SC2016 # the user's shell runs brew
homebrew_remedy='brew install rocksdb && export STORE=rocksdb CGO_CFLAGS="-O2 -I$(brew --prefix)/include" CGO_LDFLAGS="-L$(brew --prefix)/lib"'

# go_fits VERSION reports whether that Go is recent enough, and can compile all programs.
go_fits() { at_least "$1" $go_patched && ! at_least "$1" $go_too_new; }

# patch_go fetches Go $go_patched if the installed one is older, because the programs contain its standard library, or
# if the installed one is too new. It links to it as dist/.go, which make puts first in PATH. A toolchain line in go.mod
# would stop every offline build.
patch_go() {
  local link=$PWD/dist/.go failed=dist/.go-unfetched installed root others
  others=$(tr : '\n' <<<"$PATH" | grep -v '/dist/[.]go$' | tr '\n' :)
  installed=$(cd / && PATH=${others%:} go env GOVERSION GOTOOLCHAIN 2>/dev/null | tr '\n' ' ') || return 0
  # Whoever sets GOTOOLCHAIN or GOROOT has chosen a Go.
  if [[ ! $installed =~ ^go([0-9.]+).*\ (local\+)?auto\ $ || -n ${GOROOT:-} ]] || go_fits "${BASH_REMATCH[1]}"; then
    [ ! -L "$link" ] || rm "$link"
    return 0
  fi
  [ "$(cd / && "$link/go" env GOVERSION 2>/dev/null)" != go$go_patched ] || return 0
  [ -z "$(find $failed -mmin -60 2>/dev/null)" ] || return 0 # offline, each attempt may wait for a timeout
  mkdir -p dist
  if root=$(cd / && GOTOOLCHAIN=go$go_patched go env GOROOT); then
    ln -sfn "$root/bin" "$link"
    hash -r
  else
    say "warning: Go $go_patched cannot be fetched, so the programs may lack its security fixes; make deps tries again" >&2
    : >$failed
  fi
}

# need_go checks for Go. An older go command is enough if it can fetch the version that go.mod names.
# Go 1.21 and newer can do that, unless GOTOOLCHAIN=local is set. The go command prints what it fetches.
need_go() {
  local where=https://go.dev/doc/install found
  command -v go >/dev/null || die "Go is missing: install Go $go_needed or newer, $where"
  patch_go
  found=$(cd / && go version | sed -n 's/^go version go\([0-9]*\.[0-9]*\).*/\1/p')
  ! at_least "${found:-0.0}" $go_too_new ||
    say "warning: Go $found is too new for a library of the gateway and standalone; if the build fails, set GOTOOLCHAIN=go$go_patched" >&2
  at_least "${found:-0.0}" "$go_needed" && return
  case $(cd / && go env GOTOOLCHAIN) in
    auto | *+auto) go version >/dev/null && return ;;
  esac
  die "Go $found is too old: install Go $go_needed or newer, $where"
}

# at_least VERSION OTHER reports whether VERSION is OTHER or newer.
at_least() {
  local a b
  IFS=. read -ra a <<<"$1"
  IFS=. read -ra b <<<"$2"
  (((a[0] - b[0]) * 1000000 + (a[1] - b[1]) * 1000 + ${a[2]:-0} - ${b[2]:-0} >= 0))
}

# need_memory refuses a first build for which the kernel would kill the compiler, or a program that runs beside it.
# Once the libraries are in Go's cache, a build takes less. The Kafka client, which all programs use, stands for them.
need_memory() {
  local free steps
  free=$(available_memory)
  [[ -n $free && $free -lt $memory_needed && ${LOW_MEMORY:-} != try ]] || return 0
  steps=$(GOPROXY=off scripts/build/go.sh --no-cgo go build -n github.com/twmb/franz-go/pkg/kgo 2>&1) &&
    [[ $steps != */compile* ]] ||
    die "The build needs $memory_needed MiB of memory, but only $free MiB are available. $memory_advice" \
      $'\nTo try it anyway, add LOW_MEMORY=try.'
}

# explain_link sets $why and $remedy for a machine on which no program links with RocksDB.
explain_link() {
  local version error
  why="RocksDB's library or a C++ compiler is missing"
  if version=$(rocksdb_found); then
    error=$(rocksdb_link 2>&1 | sed -n 1p) || true
    why="RocksDB $version is installed, but a program does not link with it ($error)"
    remedy="install what is missing, or name its folder with -L in CGO_LDFLAGS; the link needs $rocksdb_libraries"
  elif [ "$(uname -s)" = Darwin ]; then
    remedy=$homebrew_remedy
  elif is_debian; then
    remedy="apt-get install $packages"
  else
    remedy="install a C++ compiler, RocksDB with its headers, and the zstd, lz4, zlib and snappy libraries; CGO_CFLAGS and CGO_LDFLAGS can name their folders"
  fi
}

# install_rocksdb installs Debian's or Ubuntu's RocksDB. On failure, it sets $why and $remedy.
install_rocksdb() {
  local offered
  explain_link
  is_debian || return 1
  become_root || { why="$why, and only root can install software"; return 1; }
  # Check which version apt offers before installing: a RocksDB without a binding would be of no use.
  apt_update || { why="apt-get update failed (see above)"; return 1; }
  offered=$(LC_ALL=C apt-cache policy librocksdb-dev | sed -n 's/.*Candidate: \([0-9][0-9.]*\).*/\1/p')
  [ -n "$offered" ] || {
    why="apt offers no librocksdb-dev"
    remedy="add a source that has it, which on Ubuntu is: add-apt-repository universe"
    return 1
  }
  rocksdb_row "$offered" >/dev/null || {
    why="this Linux release has RocksDB $offered, but there are Go bindings only for $(rocksdb_versions)"
    remedy=$other_version_remedy
    return 1
  }
  # shellcheck disable=SC2086 # $packages must be split into words
  apt_install $packages || { why="apt-get could not install $packages (see above)"; return 1; }
  rocksdb_links || { explain_link; return 1; }
}

# find_rocksdb finds the RocksDB library, or installs the library where possible. It sets $found to
# the version, and $row to the version's row in the table of Go bindings. If it fails, it sets $why to the
# reason, and $remedy to what to do.
find_rocksdb() {
  rocksdb_links || install_rocksdb || return 1
  found=$(rocksdb_found) || {
    why="RocksDB is installed, but the C++ compiler, $(go env CXX), is missing or does not find its headers"
    remedy="install a C++ compiler, or name one in CXX"
    return 1
  }
  row=$(rocksdb_row "$found") || {
    why="RocksDB is $found, but there are Go bindings only for $(rocksdb_versions)"
    remedy=$other_version_remedy
    return 1
  }
}

# use_rocksdb finds RocksDB, writes the stamp, and checks that a Go program links with RocksDB. On
# failure, it sets $why and $remedy, as find_rocksdb does.
use_rocksdb() {
  local tag modfile=""
  [ -z "$no_cgo" ] || { why="CGO_ENABLED is 0" remedy="unset it"; return 1; }
  if [ "$(uname -s)" != Linux ] && [ "$store" != rocksdb ]; then
    why="by default, the build looks for RocksDB only on Linux"
    remedy="set STORE=rocksdb to look for it here, too"
    [ "$(uname -s)" != Darwin ] || remedy=$homebrew_remedy
    return 1
  fi
  find_rocksdb || return 1
  tag=$(cut -d ' ' -f 2 <<<"$row")
  if [ "$tag" != "$(rocksdb_in_go_mod)" ]; then
    modfile=dist/go.mod
    rocksdb_modfile "$row" dist
    rocksdb_workspace "$row" $workspace
  else
    rm -rf $workspace # go ignores a link to a go.work that is gone
  fi
  write_stamp store=rocksdb "rocksdb=$found" "grocksdb=$tag" "modfile=$modfile"
  if rocksdb_fits; then
    say "RocksDB $found${modfile:+ (grocksdb $tag)}, $(go env GOVERSION)"
    return 0
  elif rocksdb_fetched; then
    why="RocksDB $found is installed, but the Go binding, grocksdb $tag, does not build with it (see above)"
    remedy="if the errors name RocksDB's functions, install RocksDB ${row%% *}, which that binding fits, and name its folders in CGO_CFLAGS and CGO_LDFLAGS"
  else
    why="RocksDB $found is installed, but its Go binding, grocksdb $tag, cannot be fetched (see above)"
    remedy="check the network and GOPROXY"
  fi
  rm -f $stamp
  return 1
}

# The function "asked" prints the settings that the stamp depends on: STORE, and the cgo and compiler settings.
asked() { printf '%s' "asked=$store ${no_cgo:+no cgo} ${CC:-} ${CXX:-} ${CGO_CFLAGS:-} ${CGO_LDFLAGS:-}" | tr '\n' ' '; }

# write_stamp NAME=VALUE…
write_stamp() {
  mkdir -p dist
  { asked; printf '\n'; printf '%s\n' "$@"; } >$stamp.new
  mv $stamp.new $stamp
}

# up_to_date reports whether the stamp is still valid. The stamp is valid if the settings, the files listed
# below and the installed RocksDB are all unchanged. With STORE=memory, the installed RocksDB is ignored.
up_to_date() {
  local file
  [ "$(sed -n 1p $stamp 2>/dev/null)" = "$(asked)" ] || return 1
  for file in go.mod go.sum $rocksdb_table scripts/build/deps.sh scripts/lib/rocksdb.sh; do
    [ ! "$file" -nt $stamp ] || return 1
  done
  [ "$store" = memory ] || grep -qx "rocksdb=$(rocksdb_found || true)" $stamp
}

# need_store decides where state is kept, and writes the stamp.
need_store() {
  case $store in
    memory)
      say "no RocksDB, since STORE=memory is set: state is kept in memory, and read from Kafka again at each start"
      write_stamp store=memory
      return
      ;;
    auto | rocksdb) ;;
    *) die "STORE=$store: expected auto, rocksdb or memory" ;;
  esac
  use_rocksdb && return
  [ "$store" = auto ] || die "STORE=rocksdb: $why: $remedy"
  say "building without RocksDB: $why. State is kept in memory, and read from Kafka again at each start. For RocksDB: $remedy; then make deps"
  write_stamp store=memory "rocksdb=$(rocksdb_found || true)"
}

# note_plain_go prints the line after which go commands and editors build what make builds, if they need one.
note_plain_go() {
  local line="" tag
  if grep -qx store=memory $stamp; then
    [ "$(go env CGO_ENABLED)" != 1 ] || line="export CGO_ENABLED=0"
  elif grep -qx 'modfile=..*' $stamp && [ ! go.work -ef $workspace/go.work ]; then
    tag=$(sed -n 's/^grocksdb=//p' $stamp)
    if [ ! -e go.work ]; then
      line="ln -sf $workspace/go.work $workspace/go.work.sum ."
    elif ! grep -q "grocksdb $tag" go.work; then
      line="go work edit -replace github.com/linxGnu/grocksdb=github.com/linxGnu/grocksdb@$tag"
    fi
  fi
  [ -z "$line" ] || say "for plain go commands and your editor, run: $line"
}

# need_package PACKAGE COMMAND… installs a Debian package unless the command succeeds.
need_package() {
  "${@:2}" >/dev/null 2>&1 && return
  is_debian || die "$1 is missing: install it with this system's package manager"
  become_root || die "$1 is missing, and only root can install software: apt-get install $1"
  apt_update || die "apt-get update failed: see above"
  apt_install "$1" || die "apt-get could not install $1: see above"
}

[ "${1:-}" != anew ] || rm -f dist/.go-unfetched
need_go
case ${1:-} in "" | anew | plain) need_memory ;; esac
case ${1:-} in
  go | plain) exit 0 ;;
  shellcheck) need_package shellcheck shellcheck --version; exit 0 ;;
  network) need_package iproute2 ip -V; need_package nftables nft --version; exit 0 ;;
  anew) rm -f $stamp ;;
esac
store=${STORE:-auto} no_cgo=""
[ "${CGO_ENABLED:-}" != 0 ] || no_cgo=1
up_to_date || need_store
[ "${1:-}" != anew ] || note_plain_go
