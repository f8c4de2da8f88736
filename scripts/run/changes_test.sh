#!/usr/bin/env bash
# Tests that make names old code and other settings, and that its advice mends them:  scripts/run/changes_test.sh
unset MAKEFLAGS MFLAGS MAKELEVEL # otherwise, under make check, a nested make would print its working folder
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/python.sh
. scripts/lib/testing.sh

# The scripts take any open port for a Kafka.
need_python
"$python" -c 'import socket
server = socket.create_server(("127.0.0.1", 0))
print(server.getsockname()[1], flush=True)
while True: server.accept()[0].close()' >"$tmp/port" &
until [ -s "$tmp/port" ]; do sleep 0.1; done
broker=127.0.0.1:$(<"$tmp/port")

# checkout NAME makes a machine with the Makefile, and with three programs that share a package. Its "compiler" writes
# programs that log the shared package's text, and sleep. It runs $dir/meanwhile after it has read the sources.
checkout() {
  local program
  machine "$1"
  cp Makefile template.yaml "$dir"
  cd "$dir"
  ln -s "$(command -v make)" "$(command -v nohup)" "$(command -v chmod)" "$idle" bin
  mkdir -p config docs shared/page functions gateway processor counter
  echo 'package main' >counter/main.go
  for program in functions gateway processor; do
    printf 'package main\n\nimport (\n\t"distributed-counter/shared"\n)\n' >$program/main.go
  done
  printf 'package shared\n\n//go:embed all:page\n' >shared/shared.go
  say first >"shared/page/a file.txt"
  : >meanwhile
  printf '#!/bin/sh\necho "store=$STORE" >dist/.store\n' >scripts/build/deps.sh
  cat >scripts/build/progress.sh <<'SCRIPT'
#!/usr/bin/env bash
for program in functions gateway processor counter; do
  printf '#!/bin/sh\n[ "$1" = healthcheck ] || { echo "%s $LOG_LEVEL"; exec idle; }\n' "$(cat shared/page/*)" >dist/new
  chmod +x dist/new
  mv dist/new dist/$program
done
. ./meanwhile
SCRIPT
}

# typed LINE runs a command line in a shell without settings, and prints its output and its status.
typed() {
  local status=0
  env -i PATH="$dir/bin" FLEET=f KAFKA_PORT=1 ${broker:+"KAFKA_BROKER_URL=$broker"} bash -c "$1" 2>&1 || status=$?
  say "status $status"
}

# follow OUTPUT [ARGUMENT…] runs the first command that the output advises.
follow() { want "the advice" "$(typed "$(sed -n 's/^to restart.*: make /make /p' <<<"$1" | sed -n 1p) ${*:2}")" "*status 0"; }

# silent NAME LINE checks that a command succeeds without a warning or advice.
silent() { want "$1" "$(typed "$2" | grep -E '^(warning|to |status)')" "status 0"; }

# logged NAME prints what a process says at its start.
logged() {
  until [ -s "data/run/$1.log" ]; do sleep 0.1; done
  cat "data/run/$1.log"
}

test_the_sources_are_those_that_go_builds_from() {
  local program files='{{range .GoFiles}}{{$.Dir}}/{{.}} {{end}}{{range .IgnoredGoFiles}}{{$.Dir}}/{{.}} {{end}}'
  files+='{{range .CgoFiles}}{{$.Dir}}/{{.}} {{end}}{{range .EmbedFiles}}{{$.Dir}}/{{.}} {{end}}'
  for program in api:functions gateway processor eraser:counter; do
    go list -deps -f "{{if and .Module .Module.Main}}$files{{end}}" "./${program#*:}" |
      awk -v root="$PWD/" '{ while (i = index($0, root)) $0 = substr($0, 1, i - 1) substr($0, i + length(root)); print }' |
      tr ' ' '\n' | grep -v -e '_test[.]go$' -e '^$' | sort -u >"$tmp/built"
    want "$program" "$(scripts/run/sources.sh "${program%:*}" list | sort | diff "$tmp/built" - | grep '^[<>]')" "> go.mod"
  done
}

test_a_process_with_other_code_is_named_until_it_is_restarted() {
  local program name said
  checkout code
  for program in processor api gateway; do
    name=${program/processor/processor-1}
    silent "$program: the first start" "make start-$program"
    say "$program" | tee docs/using.md >shared/shared_test.go
    touch shared/shared.go
    silent "$program: the same code" "make start-$program VERSION=v2 COMMIT=abc"
    say "new $program" >"shared/page/a file.txt"
    said=$(typed "make start-$program")
    want "$program: an edit" "$said" "*already running*warning: $name runs other code *status 0"
    follow "$said"
    want "$program: its code" "$(logged "$name")" "new $program "
    silent "$program: after the advice" "make start-$program"
  done
  say '// more' >>functions/main.go
  silent "another program's code" "make start-gateway"
  say '// more' >>gateway/main.go
  touch -t 210001010000 gateway/main.go
  want "the file" "$(typed "make start-gateway")" "*saved since: gateway/main.go*"
  typed "make stop-processor stop-api stop-gateway" >/dev/null
}

test_the_eraser_comes_and_goes_with_the_processors() {
  checkout eraser
  want "the start" "$(typed "make start-processor")" "*processor-1 is ready*eraser is ready*status 0"
  say '// more' >>counter/main.go
  want "an edit" "$(typed "make start-processor")" "*eraser runs other code*make stop-eraser start-eraser*status 0"
  want "the stop" "$(typed "make stop-processor")" "*processor-1 stopped*eraser stopped*status 0"
}

test_an_edit_during_the_build_is_noticed() {
  checkout during
  say "echo later >shared/page/*; : >meanwhile" >meanwhile
  typed "make start-api" >/dev/null
  want "the next start" "$(typed "make start-api")" "*api runs other code*"
  typed "make stop-api" >/dev/null
}

test_a_restart_keeps_all_processors_and_shows_no_value() {
  local said
  checkout settings
  silent "the first start" "make start-processor N=2"
  want "another store" "$(typed "make start-processor STORE=memory")" "*processor-2 keeps *: STORE*add your STORE *"
  if [ -e /proc/self ]; then
    printf '%s\n' LOG_LEVEL=debug COUNTER_KAFKA_PASSWORD=hidden >config/.env
    said=$(typed "make start-processor COUNTER_VIEWERS_SECRET=hidden")
    want "settings" "$said" "*: LOG_LEVEL COUNTER_KAFKA_PASSWORD COUNTER_VIEWERS_SECRET*add your COUNTER_VIEWERS_SECRET *status 0"
    want "values" "$(grep -c hidden <<<"$said")" 0
    follow "$said" COUNTER_VIEWERS_SECRET=hidden
    want "the second processor" "$(logged processor-2)" "first debug"
    silent "after the advice" "make start-processor COUNTER_VIEWERS_SECRET=hidden"
  fi
  typed "make stop-processor" >/dev/null
}

test_a_process_without_a_record_is_judged_by_its_age() {
  checkout unrecorded
  typed "make start-api" >/dev/null
  rm data/run/api.build
  silent "no edit" "make start-api"
  touch -t 210001010000 functions/main.go
  want "a pull" "$(typed "make start-api")" "*api may run older code*functions/main.go*make stop-api start-api*status 0"
  typed "make stop-api" >/dev/null
}

# with_docker gives the checkout a Docker with a running Kafka. Each line of containers has a service, and the label
# that its image had at the start. Each line of builds is the label of a build.
with_docker() {
  say kafka >containers
  : >builds
  : >services
  say 2100-01-01T00:00:00.123456789Z >created
  cat >bin/docker <<'SCRIPT'
#!/usr/bin/env bash
last=${*: -1}
case $* in
  ps*status=exited* | ps*-three*) ;;
  ps*) awk 'NF { print NR, $1 }' containers ;;
  inspect*compose.service*) awk -v id="$last" 'NR == id { print $1 }' containers ;;
  compose*" config --no-interpolate "*) cat services ;;
  compose*" config "*) cat >/dev/null ;;
  inspect*StartedAt*) echo "/container-$last start" ;;
  inspect*Labels*) awk -v id="$last" 'NR == id { print $2 }' containers ;;
  *inspect*Created*) cat created ;;
  inspect*RestartCount*) echo 0 ;;
  compose*" build "*) echo "$CODE_CKSUM" >>builds ;;
  compose*" up "*)
    cat >/dev/null
    wanted=${*: -3:1}
    while (($(grep -c "^$last" containers) < ${wanted#*=})); do
      echo "$last $(tail -n 1 builds)" >>containers
      [ "$last" = processor ] || echo "1/tcp -> ${PUBLISH_ON:-127.0.0.1}:${API_PORT:-3000}" >ports
    done
    ;;
  port*) cat ports ;;
  rm*) for id in "${@:3}"; do sed -i.old "${id}s/.*//" containers; done ;;
  volume*) exit 1 ;;
esac
SCRIPT
  chmod +x bin/docker
  touch ports
}

test_containers_with_other_code_are_named_until_they_are_restarted() {
  local said broker=""
  checkout containers
  with_docker
  silent "the first start" "make start-processor N=3"
  touch -t 210101010000 shared/shared.go
  silent "the same code" "make start-processor"
  say '// more' >>shared/shared.go
  said=$(typed "make start-processor")
  want "an edit" "$said" "*processor in container 4 runs other code*status 0"
  want "builds" "$(grep -c . builds)" 2 # the processor and the eraser
  follow "$said"
  want "new processors" "$(grep -c "^processor $(scripts/run/sources.sh processor cksum)" containers)" 3
  silent "after the advice" "make start-processor"

  printf '%s\n' kafka processor >containers # docker compose has built this one
  silent "a newer image" "make start-processor"
  say 2001-01-01T00:00:00Z >created
  want "an older image" "$(typed "make start-processor")" "*may run older code*make stop-processor start-processor*status 0"
}

test_an_edited_service_is_named_until_it_is_restarted() {
  local said broker=""
  checkout services
  with_docker
  # services LIMIT VALUE PORT writes what Compose makes of its files.
  services() {
    printf '{\n  "services": {\n    "kafka": {\n      "ports": [\n        "%s"\n      ]\n    },\n' "$3" >services
    printf '    "processor": {\n      "environment": {\n        "A": "%s"\n      },\n' "$2" >>services
    printf '      "mem_limit": "%s"\n    }\n  }\n}\n' "$1" >>services
  }
  services 2g a 9094
  silent "the first start" "make start-processor"
  services 2g b 9094
  silent "a setting, which is compared apart" "make start-processor"
  services 1g b 9094
  said=$(typed "make start-processor")
  want "another limit" "$said" "*warning: not applied, because processor *edits of processor *status 0"
  follow "$said"
  silent "after the advice" "make start-processor"
  services 1g b 9095
  want "another port" "$(typed "make start-processor")" "*because Kafka *edits of kafka *make stop-kafka start-kafka*"
}

test_a_restart_keeps_the_address() {
  local said broker=""
  checkout ports
  with_docker
  typed "make start-api PUBLISH_ON=0.0.0.0" >/dev/null
  said=$(typed "make start-api API_PORT=3005")
  want "another port" "$said" "*of its start: API_PORT*add your API_PORT *"
  follow "$said" API_PORT=3005
  want "its address" "$(<ports)" "* 0.0.0.0:3005"
}

test_the_settings_that_a_bare_sam_lacks_are_named() {
  local broker="" root=$PWD
  checkout sam
  with_docker
  ln -s "$(type -P true)" bin/sam
  say 'exit 1' >scripts/build/may-rebuild.sh
  lacks() { typed "$1" | sed -n 's/.*sam local start-api does not get these settings: //p'; }
  want "no file" "$(lacks "make start-processor")" ""
  grep -v ORIGINS= "$root/config/.env.prod" >config/.env
  want "the defaults" "$(lacks "make start-processor")" ""
  cp "$root/config/.env.dev" config/.env
  want "config/.env.dev" "$(lacks "make start-processor")" "MODE LOG_LEVEL COUNTER_VIEWERS"
  printf '%s\n' COUNTER_PREFIX=hidden. COUNTER_ANONYMOUS=off COUNTER_PANE=2s COUNTER_API_ADDR=:3005 >config/.env
  want "the file" "$(typed "make start-processor")" "*: COUNTER_PREFIX COUNTER_ANONYMOUS?to apply them, run *: make start-sam?status 0"
  want "values" "$(typed "make start-processor" | grep -c hidden)" 0
  want "sam takes these from the shell" "$(lacks "export COUNTER_PREFIX=a. COUNTER_ANONYMOUS=off; make start-processor")" ""
  say KAFKA_BROKERS=own:9092 >config/.env
  want "another Kafka" "$(lacks "scripts/run/sam.sh prepare")" KAFKA_BROKERS
  rm config/.env
  want "an argument" "$(typed "make start-processor COUNTER_PREFIX=a.")" "*add your COUNTER_PREFIX: make start-sam*"
}

run_tests
