#!/usr/bin/env bash
# Tests that a stop ends its programs or fails, also on a system without /proc:  scripts/run/stop_test.sh
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/testing.sh

# script [VARIABLE…] COMMAND… runs a script on the machine, and prints its output and its exit status on one line.
script() {
  (cd "$dir" && env -u RUNNER -u KAFKA_DATA -u BROKERS PATH="$dir/bin" FLEET=f COUNTER_KAFKA_ADDR=127.0.0.1:1 "$@" 2>&1 &&
    say "status 0" || say "status $?") | tr '\n' ' '
}

# like_a_mac NAME makes a machine without /proc and setsid. Its ps pads the columns, as Apple's does.
like_a_mac() {
  machine "$1"
  sed -i.old 's|/proc|/missing|g' "$dir/scripts/lib/process.sh"
  ln -s "$(command -v nohup)" "$dir/bin"
  rm -f "$dir/bin/ps"
  cat >"$dir/bin/ps" <<END
#!/usr/bin/env bash
line=\$("$(command -v ps)" "\$@") || exit
[[ \$* == *stat=* ]] || { printf '%-28s\n' "\$line"; exit; }
read -r state born <<<"\$line"
printf '%-4s %-28s\n' "\$state" "\$born"
END
  chmod +x "$dir/bin/ps"
}

# start_sleeper FOLDER NAME starts a process on the machine, and sets $pid.
start_sleeper() {
  script TZ=EST5 RUN="$1" bash -c '. scripts/lib/process.sh; process_start "$0" "$1"' "$2" "$idle" >/dev/null
  read -r pid _ <"$dir/$1/$2.pid"
}

state() { if process_born "$pid" >/dev/null; then say runs; else say ended; fi; }

test_a_process_is_found_without_proc() {
  like_a_mac found
  start_sleeper data/run processor-1
  want "its group, which Ctrl-C must not reach" "$(($(ps -o pgid= -p "$pid")))" "$pid"
  want "clean-data" "$(script scripts/run/clean-data.sh)" "processor-1 is running*status 1 "
  want "a stop in another time zone" "$(script TZ=JST-9 scripts/run/stop.sh processor)" "processor-1 stopped status 0 "
  want "the process" "$(state)" ended
}

test_a_reused_pid_is_left_alone() {
  like_a_mac reused
  start_sleeper data/run api
  say "$pid Thu Jan 1 00:00:00 1970" >"$dir/data/run/api.pid"
  want "a stop" "$(script scripts/run/stop.sh api)" "api is not running status 0 "
  want "the other process" "$(state)" runs
  kill "$pid"
}

test_a_stop_fails_without_ps() {
  like_a_mac blind
  start_sleeper data/kafka kafka
  mkdir "$dir/data/run"
  cp "$dir/data/kafka/kafka.pid" "$dir/data/run/api.pid"
  mv "$dir/bin/ps" "$dir/ps"
  want "the API" "$(script scripts/run/stop.sh api)" "*cannot tell*status 1 "
  want "Kafka" "$(script deploy/kafka/stop.sh)" "*cannot tell*status 1 "
  want "clean-data" "$(script scripts/run/clean-data.sh)" "*cannot tell*status 1 "
  mv "$dir/ps" "$dir/bin/ps"
  want "with ps again" "$(script deploy/kafka/stop.sh)" "kafka stopped status 0 "
  want "the process" "$(state)" ended
}

# fake_docker NAME makes a machine whose docker has started the containers in $dir/containers, as lines of ID SERVICE.
# It fails the commands that match the pattern FAILING, and notes the others in $dir/calls.
fake_docker() {
  machine "$1"
  cat >"$dir/bin/docker" <<'END'
#!/usr/bin/env bash
[[ $* != ${FAILING:-} ]] || exit 1
echo "$*" >>calls
case $* in
  "ps "*project=f\ *) cat containers ;;
  "rm -v "*) for id in "${@:3}"; do sed "/^$id /d" containers >left && mv left containers; done ;;
  "network ls "*project=f) echo net ;;
  "volume ls "*project=f) echo f_kafka ;;
esac
END
  chmod +x "$dir/bin/docker"
  printf '%s\n' "a kafka" "b processor" "c processor" >"$dir/containers"
  script scripts/run/compose.sh up --no-deps processor >/dev/null
}

test_containers_are_stopped_and_their_volumes_stay() {
  fake_docker stopped
  want "processors" "$(script scripts/run/stop.sh processor)" "processor: stopped 2 container(s) status 0 "
  want "once more" "$(script scripts/run/stop.sh processor)" "no processor runs status 0 "
  want "Kafka" "$(script deploy/kafka/stop.sh)" "kafka: stopped 1 container(s) status 0 "
  want "what was changed" "$(grep -E '^(stop|rm|[a-z]+ rm) ' "$dir/calls" | xargs)" "stop b c rm -v b c stop a rm -v a network rm net"
  want "Docker has been closed since" "$(script FAILING='*' scripts/run/stop.sh processor)" "warning: *status 0 "
}

test_processes_stop_quietly_beside_a_docker_that_is_not_started() {
  like_a_mac unstarted
  printf '#!/bin/sh\nexit 1\n' >"$dir/bin/docker"
  chmod +x "$dir/bin/docker"
  start_sleeper data/run api
  want "the API" "$(script scripts/run/stop.sh api)" "api stopped status 0 "
  start_sleeper data/kafka kafka
  want "Kafka" "$(script deploy/kafka/stop.sh)" "kafka stopped status 0 "
}

test_volumes_are_removed_only_with_consent() {
  fake_docker shared
  : >"$dir/containers"
  want "no consent" "$(script scripts/run/clean-data.sh </dev/null)" "*f_kafka*make clean-data YES=1 status 1 "
  want "what is left" "$(grep -c ' rm ' "$dir/calls") $(ls "$dir/data")" "0 run"
  want "the remedy" "$(script YES=1 scripts/run/clean-data.sh </dev/null)" "removed data/, 1 volumes of f*status 0 "
}

test_a_stop_fails_if_docker_does() {
  local failing
  fake_docker failing
  for failing in '*' 'ps *' 'stop *' 'rm *'; do
    want "processors, docker $failing" "$(script FAILING="$failing" scripts/run/stop.sh processor)" "processor: *status 1 "
    want "Kafka, docker $failing" "$(script FAILING="$failing" deploy/kafka/stop.sh)" "kafka: *status 1 "
  done
  want "clean-data" "$(script FAILING='ps *' scripts/run/clean-data.sh)" "*nothing is removed status 1 "
  want "the remedy" "$(script FAILING='*' RUNNER=host scripts/run/stop.sh processor)" "no processor runs status 0 "
}

run_tests
