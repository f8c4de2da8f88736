# shellcheck shell=bash
# Prints messages, and manages background processes with pid files. Other scripts source this file.
#
# A process has a name. $RUN/NAME.pid holds its pid and its start time as the system reports it,
# so that a pid reused by another process after a crash or a reboot is never taken for ours.
# $RUN/NAME.log holds the process's output, and NAME.log.old holds the output of the previous run.

say() { printf '%s\n' "$*"; }
die() { printf '%s\n' "$*" >&2; exit 1; }

# process_born PID prints the process's start time, in the system's unit. It fails if the process
# does not exist or is a zombie. The output does not depend on the locale or the time zone.
process_born() {
  local line fields
  if [ -r /proc/self/stat ]; then
    { read -r line <"/proc/$1/stat"; } 2>/dev/null || return 1
    read -ra fields <<<"${line##*) }" # skip past the process's name, which may contain spaces
    [ "${fields[0]}" != Z ] && printf '%s\n' "${fields[19]}"
  else
    line=$(LC_ALL=C TZ=UTC0 ps -o stat= -o lstart= -p "$1") || return 1
    read -ra fields <<<"$line" # Apple's ps pads its columns
    [[ ${fields[0]:-Z} != Z* ]] && printf '%s\n' "${fields[*]:1}"
  fi
}

# need_process_table exits if process_born does not work here, because every process would then seem to have ended.
need_process_table() {
  process_born $$ >/dev/null || die "cannot tell which programs run: this system has no /proc, and ps does not work"
}

# process_pid NAME prints the pid of the process that was started under this name. It fails if that
# process is not running.
process_pid() {
  local pid born
  { read -r pid born <"$RUN/$1.pid"; } 2>/dev/null || return 1
  [ -n "$born" ] || return 1
  [ "$(process_born "$pid")" = "$born" ] && printf '%s\n' "$pid"
}

# process_start NAME COMMAND… starts a command in the background. The command keeps running after Ctrl-C,
# and after the terminal is closed.
process_start() {
  local name=$1 log=$RUN/$1.log
  shift
  need_process_table
  mkdir -p "$RUN"
  [ ! -e "$log" ] || mv -f "$log" "$log.old"
  if command -v setsid >/dev/null; then
    setsid nohup "$@" >"$log" 2>&1 </dev/null & # not on a Mac
  else
    set -m # a job gets a process group of its own, which Ctrl-C does not reach
    nohup "$@" >"$log" 2>&1 </dev/null &
    set +m
    disown
  fi
  printf '%s %s\n' $! "$(process_born $!)" >"$RUN/$name.pid"
}

# process_stop NAME SECONDS sends SIGTERM, and SIGKILL if the process has not ended in time. It fails if the
# process may still be running.
process_stop() {
  local pid tenths=$(($2 * 10))
  need_process_table
  if ! pid=$(process_pid "$1"); then
    say "$1 is not running"
    rm -f "$RUN/$1.pid"
    return 0 # in a trap, a bare return would return the status from before the trap
  fi
  if ! kill -TERM "$pid" 2>/dev/null && process_pid "$1" >/dev/null; then
    say "$1 (pid $pid) is not stopped: only the user who started it may do that" >&2
    return 1
  fi
  while process_pid "$1" >/dev/null; do
    if ((tenths-- == 0)); then
      say "$1 (pid $pid) did not stop within $2 s: killing it"
      kill -KILL "$pid" 2>/dev/null || true
      sleep 0.2
      break
    fi
    sleep 0.1
  done
  rm -f "$RUN/$1.pid"
  say "$1 stopped"
}

# wait_all PID… waits for jobs of this shell, and fails if any has failed.
wait_all() {
  local pid status=0
  for pid; do wait "$pid" || status=1; done
  return $status
}

# tcp_answers HOST PORT reports whether a program listens there.
tcp_answers() { (exec 3<>"/dev/tcp/$(address_of "$1")/$2") 2>/dev/null; }

# address_of HOST prints the host, but 127.0.0.1 for localhost. On a system without /etc/hosts, bash cannot
# resolve that name.
address_of() { if [ "$1" = localhost ]; then echo 127.0.0.1; else printf '%s\n' "$1"; fi; }
