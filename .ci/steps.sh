# shellcheck shell=bash
# Runs the steps of .ci/run, and prints their times when that script ends. Source this file after process.sh.
# Needs Linux.

declare -A budgets # the seconds that a step may take, by its command
times=$(mktemp) background_log=$(mktemp) job=""
trap 'end_background; print_times; rm -f "$times" "$background_log"' EXIT

# step COMMAND… runs a command, and ends the script if it fails.
step() {
  local status=0 TIMEFORMAT="%0R %0U %0S ${beneath:-}$*"
  printf '\n== %s\n' "$*"
  { time "$@" 2>&3 3>&- || status=$?; } 3>&2 2>>"$times"
  [ $status = 0 ] || die "== $*: FAILED"
}

# background COMMAND… starts a command that gets only the time which the steps leave. That can be almost none for
# minutes, so the command must have no timeouts in real time.
background() {
  set -m # a process group of its own, which can be ended as a whole
  {
    renice -n 19 -p $BASHPID >/dev/null
    beneath="in the background: " "$@"
  } >"$background_log" 2>&1 &
  job=$!
  set +m
}

# await_background prints the output of the command in the background until that ends, and fails if it does.
await_background() {
  local status=0
  tail -n +1 -f --pid "$job" --sleep-interval 0.1 "$background_log"
  wait "$job" || status=$?
  job=""
  return $status
}

end_background() { [ -z "$job" ] || kill -- "-$job" 2>/dev/null || true; }

print_times() {
  local real user system name warnings=()
  printf '\n%8s %8s %8s  %s\n' seconds budget CPU step
  while read -r real user system name; do
    # The shell gets the CPU time of the background when that ends, and the steps there have shown it already.
    [ "$name" != await_background ] || user=0 system=0
    printf '%8d %8s %8d  %s\n' "$real" "${budgets[$name]:-}" $((user + system)) "$name"
    ((real <= ${budgets[$name]:-$real})) || warnings+=("warning: $name took $real s, but its budget is ${budgets[$name]} s")
  done <"$times"
  printf '%8d %19s%s\n' $SECONDS "" "in all"
  [ ${#warnings[@]} = 0 ] || printf '%s\n' "${warnings[@]}"
}
