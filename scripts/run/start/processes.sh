# shellcheck shell=bash
# Starts a program as processes of this machine. scripts/run/start.sh sources this file.

# on_host PROGRAM prints the names of the program's running processes.
on_host() {
  local file name
  for file in "$RUN/$1"*.pid; do
    name=${file##*/}
    ! process_pid "${name%.pid}" >/dev/null || say "${name%.pid}"
  done
}

# healthcheck EXECUTABLE ADDRESS asks a program on the host whether it is ready. It leaves out the settings, since a
# wrong one would fail the check of a program that runs without it. Other variables stay, such as LD_LIBRARY_PATH.
healthcheck() (
  for name in $GIVEN_SETTINGS "${!COUNTER_@}" "${!OTEL_@}"; do unset "$name"; done
  COUNTER_ADMIN_ADDR=$2 exec "$1" healthcheck
)

# start NAME DIRECTORY COMMAND… starts a program with its state in DIRECTORY, and waits until it is ready.
start() {
  local name=$1 executable=$3 port=9100 pid admin
  is_ready() {
    if [ $goal = live ]; then tcp_answers "${host:-localhost}" "${admin##*:}"; else healthcheck "$executable" "$admin"; fi
  }
  is_running() { process_pid "$name" >/dev/null; }
  last_lines() { tail -10 "$RUN/$name.log"; }
  if pid=$(process_pid "$name"); then
    say "$name is already running (pid $pid), log: $RUN/$name.log"
    [ -r "/proc/$pid/environ" ] ||
      say "it keeps the settings of its start; to apply others, run make stop-$asked first${GIVEN_SETTINGS:+: $GIVEN_SETTINGS}"
    [ "$asked" = processor ] || return 0
    admin=$({ cat "$RUN/$name.admin" || tr '\0' '\n' <"/proc/$pid/environ" | sed -n 's/^COUNTER_ADMIN_ADDR=//p'; } 2>/dev/null) || true
    [ -z "$admin" ] || await "$name"
    # A processor stays ready for the first seconds of an outage, in which counter exits with 2.
    kafka_answers || dist/counter status >/dev/null 2>&1 || [ $? != 2 ] || die "no Kafka answers at $(brokers)now: start it"
    return 0
  fi
  while tcp_answers 127.0.0.1 $port; do port=$((port + 1)); done
  local fixed=${COUNTER_ADMIN_ADDR:-}
  local admin=${fixed:-localhost:$port} host=${fixed%:*}
  # Otherwise the program that listens there would answer the healthcheck.
  [ -z "$fixed" ] || ! tcp_answers "${host:-localhost}" "${fixed##*:}" ||
    die "$name is not started: COUNTER_ADMIN_ADDR=$fixed is in use: unset it, and each program gets an address of its own"
  local program=(env "COUNTER_DATA_DIR=$2" "COUNTER_ADMIN_ADDR=$admin" "${@:3}")
  if [ "${FOREGROUND:-}" = 1 ]; then
    [ -z "$changes" ] || say "$changes" >&2 # exec skips the trap that prints them
    exec "${program[@]}"
  fi
  process_start "$name" "${program[@]}"
  say "$kafka" >"$RUN/$name.kafka"
  say "$admin" >"$RUN/$name.admin"
  record_build "$name"
  await "$name"
  say "$name is $goal; log: $RUN/$name.log; metrics: http://${host:-localhost}:${admin##*:}/metrics"
}

# note_surplus N prints the names of running processors whose number is greater than N. It does not stop them.
note_surplus() {
  local name surplus=""
  for name in $(on_host processor); do
    ((${name#processor-} <= $1)) || surplus+=" $name"
  done
  [ -z "$surplus" ] || say "still running as well:$surplus; N=$1 starts processors 1 to $1 and stops none (make stop-processor stops all)"
}
