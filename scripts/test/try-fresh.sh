#!/usr/bin/env bash
# Tests what the README promises a newcomer, on a fresh machine. The script clones the repository, counts a like,
# checks that the count survives a restart, and runs the tests. It prints how long each step took.
#
#   scripts/test/try-fresh.sh [WHERE…]
#     bookworm, trixie  a fresh Debian 12 or 13, made by debootstrap, with git, make, curl, Go and no more. The user is
#                       root. There is no /etc/hosts, so the name localhost does not resolve.
#                       You need root and debootstrap
#     pure              this machine, as a user who has only git, make, curl, Go and the usual tools: no compilers,
#                       no RocksDB and no sudo. You need neither root nor debootstrap
#   PKG    the packages to test (default ./...); PKG=- skips the tests
#   KEEP   1: keep the folder, and print its path
#
# The script tests the last commit. The fresh machine inherits this machine's mirrors, proxies, certificates and Go
# settings. Mounts are made in a separate namespace, so none is left behind. The script picks free ports.
# Needs Linux, for its namespaces.
set -euo pipefail
self=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)/${BASH_SOURCE[0]##*/}

ms() { printf '%s\n' $((${EPOCHREALTIME/[.,]/} / 1000)); }

# The call "timed NAME COMMAND…" runs the command, and adds a line to the file of results. The line contains NAME, and
# either the time taken or the word FAILED.
timed() {
  local name=$1 begin took status=0
  shift
  printf '\n-- %s: %s\n' "$where" "$name"
  begin=$(ms)
  "$@" || status=$?
  took=$(($(ms) - begin))
  if [ $status = 0 ]; then printf '%s\t%d.%d s\n' "$name" $((took / 1000)) $((took % 1000 / 100)); else printf '%s\tFAILED\n' "$name"; fi |
    tee -a "$results"
  return $status
}

# This part runs on the fresh machine: try-fresh.sh inside WHERE BUNDLE FOLDER RESULTS API GATEWAY ADMIN KAFKA
# (the last four arguments are ports).

# The function "begin" starts "make run", and waits until the program is ready.
begin() {
  set -m # gives make its own process group, so that end_run can interrupt the whole group
  make run >"$folder/run.log" 2>&1 </dev/null &
  set +m
  running=$!
  until curl -fs --noproxy '*' -o /dev/null "http://127.0.0.1:$admin/readyz"; do
    kill -0 $running 2>/dev/null || { cat "$folder/run.log"; running=""; return 1; }
    sleep 0.1
  done
  grep -v '^{' "$folder/run.log" || true
}

# end_run stops "make run" with SIGINT, as Ctrl-C would.
end_run() {
  [ -n "${running:-}" ] || return 0
  kill -INT -- -"$running"
  wait "$running" || true
  running=""
}

# The function total prints the total that the gateway shows for the video "fresh".
total() {
  {
    exec 3<>"/dev/tcp/127.0.0.1/$gateway"
    printf 'GET /videos/fresh/likes HTTP/1.0\r\n\r\n' >&3
    sed -n 's/.*"total":\([0-9]*\).*/\1/p' <&3
    exec 3>&-
  } 2>/dev/null || true
}

counted() {
  local tries
  for ((tries = 0; tries < 300; tries++)); do
    [ "$(total)" != 1 ] || return 0
    sleep 0.1
  done
  echo "the like was not counted after 30 s; make run printed:" && tail -30 "$folder/run.log"
  return 1
}

like() { make --no-print-directory like VIDEO=fresh && counted; }

inside() {
  where=$1 bundle=$2 folder=$3 results=$4
  local api=$5 kafka=$8
  gateway=$6 admin=$7
  export COUNTER_API_ADDR=:$api COUNTER_GATEWAY_ADDR=:$gateway COUNTER_ADMIN_ADDR=127.0.0.1:$admin COUNTER_KAFKA_ADDR=localhost:$kafka
  trap end_run EXIT
  timed clone git -c init.defaultBranch=main -c advice.detachedHead=false clone --quiet "$bundle" "$folder/distributed-counter"
  cd "$folder/distributed-counter"
  . scripts/lib/process.sh
  timed "make run, cold" begin
  timed "a like, counted" like
  end_run
  timed "make run, warm" begin
  timed "the count is kept" counted
  end_run
  printf 'state is in\t%s\n' "$(sed -n 's/^store=memory$/memory/p; s/^rocksdb=\(..*\)/RocksDB \1/p' dist/.store)" | tee -a "$results"
  [ "${PKG:-}" = - ] || timed "make test" make test
}

# The rest of the script runs on this machine, not on the fresh machine.

# The function "settings" fills the array $carried with the settings that the fresh machine inherits, as NAME=VALUE.
settings() {
  local name
  carried=()
  for name in GOPROXY GOSUMDB GONOSUMDB GOPRIVATE GOINSECURE GOFLAGS GOTOOLCHAIN; do
    [ -z "$(go env $name)" ] || carried+=("$name=$(go env $name)")
  done
  for name in http_proxy https_proxy no_proxy HTTP_PROXY HTTPS_PROXY NO_PROXY PKG; do
    [ -z "${!name:-}" ] || carried+=("$name=${!name}")
  done
}

# The function "ports" finds four free ports, and puts them into the array $ports.
ports() {
  local port
  ports=()
  port=$((RANDOM % 10000 + 20000))
  while [ ${#ports[@]} -lt 4 ]; do
    port=$((port + 1))
    tcp_answers 127.0.0.1 $port || ports+=("$port")
  done
}

# With these flags, unshare gives a command its own namespaces for mounts and processes. When the command ends for any
# reason, its mounts and child processes disappear.
apart=(--mount --pid --fork --kill-child)
certificates=${SSL_CERT_FILE:-/etc/ssl/certs/ca-certificates.crt}

# fresh_debian RELEASE installs that release of Debian in a temporary folder, and runs the test there.
fresh_debian() {
  local root=$tmp/$1 mirror
  [ "$(id -u)" = 0 ] || die "a fresh Debian needs root: use sudo, or try scripts/test/try-fresh.sh pure"
  command -v debootstrap >/dev/null || die "debootstrap is missing: apt-get install debootstrap"
  # shellcheck disable=SC2016 # apt expands the variables
  mirror=$(apt-get indextargets --format '$(ORIGIN) $(COMPONENT) $(REPO_URI)' 'Identifier: Packages' 2>/dev/null | sed -n 's/^Debian main //p' | head -1)
  timed debootstrap unshare "${apart[@]}" debootstrap --variant=minbase --include=git,make,curl,ca-certificates "$1" "$root" "${mirror:-http://deb.debian.org/debian}" >"$tmp/$1.log" 2>&1 ||
    { tail -20 "$tmp/$1.log"; return 1; }
  # Copy this machine's DNS settings, its proxies for apt, and its trusted certificates.
  rm -f "$root/etc/hosts"
  cp /etc/resolv.conf "$root/etc/resolv.conf"
  apt-config dump Acquire | grep -i 'proxy\|cainfo\|verify' >"$root/etc/apt/apt.conf.d/99carried" || true
  [ ! -r "$certificates" ] || cp "$certificates" "$root/etc/ssl/certs/ca-certificates.crt"
  mkdir -p "$root/usr/local/go" "$root/try"
  cp "$bundle" "$self" "$root/try"
  ports
  # shellcheck disable=SC2016 # the shell in the namespace expands the variables
  unshare "${apart[@]}" bash -euc '
    root=$1 goroot=$2
    shift 2
    mount --make-rprivate / 2>/dev/null || true
    mount -t proc proc "$root/proc"
    mount --rbind /dev "$root/dev"
    mount --bind "$goroot" "$root/usr/local/go"
    exec chroot "$root" env -i HOME=/root PATH=/usr/local/go/bin:/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin "$@"
  ' - "$root" "$(go env GOROOT)" "${carried[@]}" \
    bash /try/try-fresh.sh inside "$1" /try/bundle /root /try/results "${ports[@]}" || status=1
  cat "$root/try/results" >>"$results" 2>/dev/null || true
  return ${status:-0}
}

# fresh_pure runs the test on this machine, with a PATH that has only the tools listed below.
fresh_pure() {
  local dir=$tmp/pure tool as=()
  mkdir -p "$dir/bin" "$dir/home"
  for tool in bash sh env git make curl go awk sed grep cat cut head tail tr sort uniq wc cksum cmp diff find xargs ls cp mv rm mkdir \
    rmdir ln chmod touch mktemp dirname basename uname id date sleep tee seq comm setsid nohup ps kill readlink stat getconf expr test true false; do
    ! command -v "$tool" >/dev/null || ln -s "$(type -P "$tool" || command -v "$tool")" "$dir/bin/$tool"
  done
  cp "$bundle" "$self" "$dir"
  if [ "$(id -u)" = 0 ]; then
    chmod 711 "$tmp"
    chown -R 65534:65534 "$dir"
    as=(setpriv --reuid=65534 --regid=65534 --clear-groups)
  fi
  ports
  "${as[@]}" env -i HOME="$dir/home" PATH="$dir/bin" TMPDIR="$dir/home" "SSL_CERT_FILE=$certificates" "${carried[@]}" \
    bash "$dir/try-fresh.sh" inside pure "$dir/bundle" "$dir/home" "$dir/results" "${ports[@]}" || status=1
  cat "$dir/results" >>"$results" 2>/dev/null || true
  return ${status:-0}
}

cleanup() {
  if [ "${KEEP:-}" = 1 ]; then
    echo "kept: $tmp"
  else
    chmod -R u+w "$tmp" 2>/dev/null || true # Go's modules are read-only
    rm -rf --one-file-system "$tmp"
  fi
}

if [ "${1:-}" = inside ]; then
  shift
  inside "$@"
  exit
fi
cd "${self%/*}/../.."
. scripts/lib/process.sh
[ $# -gt 0 ] || set -- bookworm trixie pure
for where in "$@"; do
  case $where in bookworm | trixie | pure) ;; *) die "$where: expected bookworm, trixie or pure" ;; esac
done
scripts/build/deps.sh go
tmp=$(mktemp -d) bundle=$tmp/bundle table="" failed=""
trap cleanup EXIT
trap 'exit 130' INT TERM
git bundle create --quiet "$bundle" HEAD
settings
for where in "$@"; do
  results=$tmp/results.$where
  # Each test runs in a subshell, so that its failure does not prevent the remaining tests.
  case $where in
    pure) (fresh_pure) || failed+=" $where" ;;
    *) (fresh_debian "$where") || failed+=" $where" ;;
  esac
  table+=$(sed "s/^/$where\t/" "$results" 2>/dev/null)$'\n'
done
printf '\n== commit %s, %s\n' "$(git rev-parse --short HEAD)" "$(go env GOVERSION)"
awk -F '\t' 'NF == 3 {
    if (!($2 in row)) { row[$2] = ++rows; step[rows] = $2 }
    if (!($1 in column)) { column[$1] = ++columns; where[columns] = $1 }
    value[row[$2], column[$1]] = $3
  }
  END {
    for (r = 0; r <= rows; r++) {
      printf "%-20s", step[r]
      for (c = 1; c <= columns; c++) printf "  %14s", r == 0 ? where[c] : value[r, c]
      print ""
    }
  }' <<<"$table"
[ -z "$failed" ] || die "the test of a fresh machine failed on:$failed"
