# shellcheck shell=bash
# This file has helpers for the tests of scripts. Source it after process.sh, in the repository's root. Each test is
# a function whose name begins with test_, and run_tests runs all such functions.

tmp=$(mktemp -d)
trap 'kill $(jobs -pr) 2>/dev/null || true; rm -rf "$tmp"' EXIT # Ctrl-C does not end jobs in the background
failures=0

# $idle is a program that runs until it is stopped, or the tests end. A fixed sleep would end too early on a busy machine.
idle=$tmp/idle
printf '#!/bin/sh\nwhile kill -0 %d 2>/dev/null; do sleep 1; done\n' $$ >"$idle"
chmod +x "$idle"

# want NAME GOT PATTERN records a failure unless GOT matches PATTERN.
want() {
  # shellcheck disable=SC2053 # the right side is a pattern
  [[ $2 == $3 ]] && return
  say "$1: got: $2" "  want: $3"
  failures=$((failures + 1))
}

# machine NAME copies the scripts to a new folder, $dir. It also creates $dir/bin, which a test can use as its PATH.
# $dir/bin has the go command, but no C compiler, and nothing that installs packages or runs containers.
machine() {
  local tool
  dir="$tmp/$1 machine" # the name contains a space, because real paths may contain spaces
  mkdir -p "$dir/bin" "$dir/dist"
  cp -r deploy scripts .python-version go.mod go.sum "$dir"
  for tool in bash env go git awk sed cat cut grep tail tr mkdir mv rm uname dirname id sleep cksum find sort touch; do
    ln -s "$(command -v $tool)" "$dir/bin/$tool"
  done
  [ -r /proc/self/stat ] || ln -s "$(command -v ps)" "$dir/bin/ps"
}

run_tests() {
  local name root=$PWD
  for name in $(declare -F | sed -n 's/^declare -f \(test_.*\)/\1/p'); do
    cd "$root" || return
    $name
  done
  [ $failures = 0 ] || die "$0: $failures failed"
}
