#!/usr/bin/env bash
# Runs go build -v, and shows a progress line instead of the list of about 300 packages that go build would print:
#   scripts/build/progress.sh TITLE COMMAND…
# The title is printed only if the build takes a while.
# Everything else that the command prints, such as errors, goes to stderr unchanged.
set -euo pipefail
# shellcheck source=scripts/lib/memory.sh
. "$(dirname "${BASH_SOURCE[0]}")/../lib/memory.sh"
title=$1
shift
terminal=""
[ ! -t 1 ] || terminal=1

# Each core would run a compiler of its own, and Debian 13 keeps /tmp in memory.
free=$(available_memory)
if [[ -n $free && $free -lt 2048 ]]; then
  export GOMAXPROCS=${GOMAXPROCS:-2}
  [ ! -w /var/tmp ] || export TMPDIR=${TMPDIR:-/var/tmp}
fi

# The call "show COUNT WHAT" prints the progress. On a terminal, it keeps rewriting one line. Otherwise it prints a
# new line every ten seconds.
show() {
  if [ -n "$terminal" ]; then
    printf '\r\033[K  %s: %.60s' "$1" "$2"
  elif ((SECONDS - shown >= 10)); then
    shown=$SECONDS
    printf '  %s: %s\n' "$1" "$2"
  fi
}
clear_line() { [ -z "$terminal" ] || [ -z "$begun" ] || printf '\r\033[K'; }

follow() {
  local line compiled=0 fetched=0 begun="" shown=0 killed=""
  while IFS= read -r line; do
    case $line in
      "go: downloading "*) fetched=$((fetched + 1)) ;;
      "" | *[!a-zA-Z0-9./_~@-]*)
        clear_line
        printf '%s\n' "$line" >&2
        [[ $line != *"signal: killed"* ]] || killed=1
        continue
        ;;
      *) compiled=$((compiled + 1)) ;;
    esac
    if [ -z "$begun" ]; then
      ((SECONDS >= 2 || compiled + fetched >= 20)) || continue
      printf '%s\n' "$title"
      begun=1
    fi
    if ((compiled == 0)); then show "$fetched modules fetched" "${line#go: downloading }"; else show "$compiled packages compiled" "$line"; fi
  done
  clear_line
  [ -z "$begun" ] || printf '  %d modules fetched, %d packages compiled in %d s\n' $fetched $compiled $SECONDS
  [ -z "$killed" ] || printf 'The compiler was killed, probably for lack of memory. %s\n' "$memory_advice" >&2
}
"$@" 2>&1 | follow
