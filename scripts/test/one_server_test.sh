#!/usr/bin/env bash
# Tests that the files of deploy/one-server are valid and agree:  scripts/test/one_server_test.sh
# It installs nothing. one-server.sh does, in containers.
# Needs Linux, for GNU's programs and a current bash.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/testing.sh

files=deploy/one-server

# found PATTERN FILE… prints the distinct texts that match a pattern.
found() { grep -Eoh "$@" | sort -u | xargs; }

scripts/build/go.sh --no-cgo go build -buildvcs=false -o "$tmp/" ./counter ./gateway ./standalone
template=$(sed -E 's/@HOST@/likes.localhost/; s|@ORIGINS@|http://site.localhost|; s/@RUNNER@/systemd/; s/@PROXY@/own/
  s/@([A-Z_]+SECRET)@/&0123456789abcdefghijklmnopq/' $files/settings.env)

test_the_programs_accept_the_settings() {
  want "the messages" "$("$tmp/counter" server settings <<<"$template" 2>&1 >/dev/null || say refused)" ''
}

# upgrades_as SETTINGS CHECKED prints how setup.sh takes a server with these two files.
upgrades_as() (
  settings=$tmp/settings.env checked=$tmp/checked.env
  say "$1" >"$settings"
  say "$2" >"$checked"
  eval "$(sed -n '/^was_open()/,/^}/ { s|/opt/likes/likes|/|; p; }' $files/setup.sh)"
  if was_open; then say open; else say unchanged; fi
)

test_an_upgrade_keeps_only_an_open_server_open() {
  local unset
  unset=$(sed -E '/^COUNTER_(ANONYMOUS|VIEWERS|GUESTS)=/d' <<<"$template")
  want "an earlier default" "$(upgrades_as "$unset" "")" open
  want "an empty value" "$(upgrades_as "COUNTER_ANONYMOUS=''" 'COUNTER_ANONYMOUS=""')" open
  want "a value" "$(upgrades_as "$template" "")" unchanged
  want "a typo" "$(upgrades_as CONTER_ANONYMOUS=off "")" unchanged
  want "the default" "$(upgrades_as "$unset" "$("$tmp/counter" server settings <<<"$unset")")" unchanged
}

test_the_syntax_is_that_of_make() {
  local line
  machine syntax
  mkdir "$dir/config"
  of_make() { cat >"$dir/config/.env" && env -u A "$dir/scripts/run/env.sh" printenv A 2>/dev/null | od -An -tx1; }
  for line in 'export A=b # c' ' A = b, c ' 'A: b#c' $'A="b\\"\\\\\\$c"\r' "A='\\d\$b\\'c'" $'A="b\n# c"' 'A=$b`c`'; do
    want "$line" "$("$tmp/counter" server settings <<<"$template"$'\n'"$line" 2>/dev/null | of_make)" \
      "$(of_make <<<"$line")"
  done
}

test_both_runners_start_the_same_programs() {
  local pattern
  for pattern in '/opt/likes/bin/[a-z-]+' '127[.]0[.]0[.]1:[0-9]+' '[0-9]+MiB' 'caddy run .*'; do
    want "$pattern in compose.yml" "$(found "$pattern" $files/compose.yml)" "$(found "$pattern" $files/systemd/*.service)"
  done
}

test_the_sink_gets_no_secret_that_it_does_not_need() {
  local secrets name='\b[A-Z]+_[A-Z_]+'
  secrets=$({
    grep 'never logged' docs/reference/settings.md | cut -d '|' -f 2 | grep -v KAFKA_
    say COUNTER_API_KEYS LIKES_BACKUP_REMOTE OTEL_EXPORTER_OTLP_TRACES_HEADERS
  } | found "$name")
  want systemd "$(grep ^UnsetEnvironment= $files/systemd/likes-sql.service | found "$name")" "$secrets"
  want Compose "$(sed -n '/^  sql:/,/^$/p' $files/compose.yml | grep ': ""$' | found "$name")" "$secrets"
}

test_both_proxies_reach_the_programs() {
  local proxy address='127[.]0[.]0[.]1:93[0-9]+'
  for proxy in Caddyfile nginx.conf; do
    want $proxy "$(found "$address" $files/$proxy)" "$(found "$address" $files/{settings.env,systemd/*health.service})"
  done
}

test_both_runners_have_the_same_kafka() {
  local version
  version=$(sed -n 's|.*image: apache/kafka:||p' $files/compose.yml)
  want "the default of make" "$(grep ^version= deploy/kafka/nodes.sh)" "*:-$version}"
  want pom.xml "$(grep -A 1 kafka_2 $files/pom.xml)" "*>$version<*"
  want kafka.sha256 "$(found 'kafka_2.*' $files/kafka.sha256)" "kafka_2.13-$version.jar"
  want "Java's flags" "$(found -e '-X[^ )]+' $files/compose.yml)" "$(found -e '-X[^ )]+' $files/kafka.sh)"
  want "no files of the garbage collector" "$(found 'KAFKA_GC_LOG_OPTS: [^ ]+' $files/compose.yml)" '?*'
}

# with_maven COMMAND… runs a command with a Maven that fetches one empty file, new.jar.
with_maven() {
  mkdir -p "$tmp/bin"
  cat >"$tmp/bin/mvn" <<'SH'
#!/bin/sh
for argument; do case $argument in -DoutputDirectory=*) mkdir "${argument#*=}" && touch "${argument#*=}/new.jar" ;; esac; done
SH
  chmod +x "$tmp/bin/mvn"
  PATH=$tmp/bin:$PATH "$@"
}

test_other_jars_are_refused_and_replace_nothing() {
  mkdir -p "$tmp/kafka"
  touch "$tmp/kafka/old.jar"
  want fetch-kafka.sh "$(with_maven $files/fetch-kafka.sh "$tmp/kafka" 2>&1 || say refused)" '*differ*refused'
  want "the folder" "$(ls "$tmp/kafka")" old.jar
}

test_an_upgrade_leaves_no_old_jar() {
  mkdir -p "$tmp/upgrade/kafka"
  touch "$tmp/upgrade/kafka/old.jar"
  cp $files/fetch-kafka.sh "$tmp/upgrade"
  sha256sum </dev/null | sed 's/-$/new.jar/' >"$tmp/upgrade/kafka.sha256"
  with_maven "$tmp/upgrade/fetch-kafka.sh" "$tmp/upgrade/kafka" >/dev/null
  want "the folder" "$(ls "$tmp/upgrade/kafka")" new.jar
}

# await NAME COMMAND… repeats a command until it succeeds, while a program runs.
await() {
  local deadline=$((SECONDS + 120))
  until "${@:2}"; do
    process_pid "$1" >/dev/null && ((SECONDS < deadline)) || die "waited in vain for $1: $(cat "$RUN/$1.log")"
    sleep 0.1
  done
}

# logged NAME KEY prints the address that a program has logged under a key.
logged() { grep -s -m 1 "\"$2\":" "$RUN/$1.log" | grep -Eo "\"$2\":[^0-9]*[0-9.:]+" | grep -Eo '[0-9][0-9.:]+'; }
is_ready() { env -i "COUNTER_ADMIN_ADDR=$1" "$tmp/gateway" healthcheck >/dev/null 2>&1; }

# start_empty NAME starts standalone or the gateway with an empty folder, and waits until it is ready.
start_empty() {
  local admin
  process_stop "$1" 10 >/dev/null
  rm -rf "${tmp:?}/$1.data" "$RUN/$1.log"
  [ "$1" = gateway ] || unset KAFKA_BROKERS
  process_start "$1" env COUNTER_{KAFKA,API,GATEWAY,ADMIN}_ADDR=127.0.0.1:0 COUNTER_{DATA,GATEWAY}_DIR="$tmp/$1.data" \
    COUNTER_LOG_FORMAT=json COUNTER_VIEWERS=off "$tmp/$1"
  admin=$(await "$1" logged "$1" url)
  await "$1" is_ready "$admin"
  if [ "$1" = gateway ]; then gateway_admin=$admin; else KAFKA_BROKERS=$(logged "$1" kafka); fi
  export KAFKA_BROKERS
}

# back_up DAYS ages the backups, and makes another one. It prints how many files each kind has, and any warning.
back_up() {
  local file kind
  for file in "$tmp"/server/backups/*; do
    [ ! -e "$file" ] || touch --reference "$file" --date "-$1 days" "$file"
  done
  sleep 1 # names have whole seconds
  sed "s|/var/backups/likes|$tmp/server/backups|; s|/var/lib/likes/backup\\b|$tmp/server/state|; s|/etc/likes|$tmp/server/etc|
    s|/opt/likes/bin|$tmp|; s|:9312|:${gateway_admin#*:}|" $files/backup.sh >"$tmp/server/backup.sh"
  LIKES_BACKUP_DAYS=010 COUNTER_VIEWERS=off bash "$tmp/server/backup.sh" >"$tmp/server/output" 2>&1 || cat "$tmp/server/output"
  for kind in backup.gz env history.gz; do find "$tmp/server/backups" -name "*.$kind" | wc -l; done | xargs
  grep -hs ^Warning "$tmp"/server/state/{log,new-history} || true
}

test_backups_delete_only_what_they_supersede() {
  local RUN=$tmp/run gateway_admin good
  trap 'for name in gateway standalone; do RUN=$tmp/run process_stop $name 10 >/dev/null; done; rm -rf "$tmp"' EXIT
  mkdir -p "$tmp"/server/{backups,state,etc}
  printf '%s\n' LIKES_HOST=running PGPASSWORD=hush >"$tmp/server/etc/accepted.env"
  echo edited >"$tmp/server/etc/settings.env"
  start_empty standalone
  start_empty gateway
  want "the first backup" "$(back_up 0)" "1 1 1"
  want "its summary" "$(xargs <"$tmp/server/output")" "*0 likes of viewers*0 other likes*$(echo "$tmp"/server/backups/*.backup.gz)"
  want "the settings' name" "$(basename "$tmp"/server/backups/*.env .env)" "$(basename "$tmp"/server/backups/*.backup.gz .backup.gz)"
  want "the saved settings" "$(grep -v '^#' "$tmp"/server/backups/*.env)" 'LIKES_HOST="running"'
  want "what a restore asks for" "$("$tmp/counter" server settings <"$(echo "$tmp"/server/backups/*.env)" 2>&1)" "*PGPASSWORD was not in*"
  want "after 6 days" "$(back_up 6)" "2 2 2"
  want "after 12 days" "$(back_up 6)" "2 2 2"
  good=$(find "$tmp/server/backups" -name '*.history.gz' | sort | tail -n 1)

  process_stop gateway 10 >/dev/null
  want "without a gateway" "$(back_up 20)" "1 1 2?Warning: *lacks the history*"
  start_empty gateway
  want "an emptied gateway" "$(back_up 20)" "1 1 3?Warning: *restore-history $good"
  start_empty standalone
  start_empty gateway
  want "an emptied fleet" "$(back_up 20)" "2 2 4?Warning: *"
  want "its second backup" "$(back_up 20)" "2 2 4?Warning: *"
  unset KAFKA_BROKERS
}

test_a_copy_deletes_only_what_the_backup_has_superseded() {
  command -v rclone >/dev/null || { say "rclone is missing, so only one-server.sh copies backups"; return; }
  local RUN=$tmp/run gateway_admin good store=$tmp/store
  local -x LIKES_BACKUP_REMOTE=elsewhere:$store
  trap 'for name in gateway standalone; do RUN=$tmp/run process_stop $name 10 >/dev/null; done; rm -rf "$tmp"' EXIT
  mkdir -p "$tmp"/server/{backups,state,etc}
  echo LIKES_HOST=running >"$tmp/server/etc/accepted.env"
  printf '[elsewhere]\ntype = local\n' >"$tmp/server/state/rclone.conf"
  start_empty standalone
  start_empty gateway
  want "the first backup" "$(back_up 0)" "1 1 1"
  want "after 20 days" "$(back_up 20)" "1 1 1"
  want "the copy" "$(diff -r "$tmp/server/backups" "$store" 2>&1)" ""
  good=$(echo "$store"/*.backup.gz)

  truncate --size 20 "$tmp"/server/backups/*.backup.gz
  want "after damage on the server" "$(back_up 0)" "2 2 2"
  want "the damaged file's copy" "$("$tmp/counter" check-backup "$good" 2>&1)" "*intact*"
  rm "$tmp"/server/backups/*
  want "an emptied folder" "$(back_up 20) $(ls "$store" | wc -l)" "1 1 1 9"

  good=$store/$(basename "$tmp"/server/backups/*.backup.gz)
  LIKES_BACKUP_REMOTE=missing:likes back_up 0 >/dev/null
  want "a failed copy" "$(cat "$tmp/server/state/failed")" "*Copying*config file*likes rclone config*"
  start_empty standalone
  want "an emptied fleet" "$(back_up 20)" "3 3 *"
  want "the last good backup" "$(ls "$good" "$tmp/server/state")" "$good*copied?log*"
  want "a failure that is over" "$(find "$tmp/server/state" -name failed)" ""
  rm -r "$tmp/server"
  unset KAFKA_BROKERS
}

# fake_server RUNNER installs the command likes in $dir. Only the check of settings is real. The runners log their
# arguments in $dir/calls, curl prints $dir/HOST.answer, and nginx prints $dir/nginx.conf.
fake_server() {
  local tool
  dir=$(mktemp -d "$tmp/XXXXXX")
  mkdir -p "$dir"/{etc,opt/bin,lib/{processor,gateway},backups,elsewhere}
  [ "$1" = systemd ] || touch "$dir/opt/compose.yml"
  paths="s|/etc/likes|$dir/etc|g; s|/opt/likes|$dir/opt|g; s|/var/lib/likes|$dir/lib|g; s|/var/backups/likes|$dir/backups|g"
  paths+="; s|/etc/systemd|$dir/systemd|g"
  sed "s| /tmp /var/tmp||; $paths; s/-g likes -m/-m/; s/ setpriv .*)/)/; s/^listens() .*/listens() { true; }/" $files/likes >"$dir/likes"
  sed "$paths; s/^LIKES_RUNNER=.*/LIKES_RUNNER=$1/" <<<"$template" >"$dir/etc/settings.env"
  cat >"$dir/opt/bin/fake" <<END
#!/usr/bin/env bash
case "\${0##*/} \$*" in
  "counter server settings"* | "counter key"*) exec "$tmp/counter" "\$@" ;;
  "systemctl show"*nginx.service) echo 1024 ;;
  nginx*) cat "$dir/nginx.conf" ;;
  "systemctl show"*) unit=\${5#likes-} && echo "$dir/lib/\${unit%.*} \${DROP_IN:-}" ;;
  systemctl* | docker*) echo "\$*" >>"$dir/calls" ;;
  curl*) cat "$dir/\$(cut -d / -f 3 <<<"\${*: -1}").answer" ;;
esac
END
  chmod +x "$dir/opt/bin/fake"
  for tool in counter processor functions gateway systemctl docker curl nginx id; do ln -s fake "$dir/opt/bin/$tool"; done
  echo ok | tee "$dir"/{127.0.0.1:9313,likes.localhost}.answer >"$dir/etc/checked.env"
  want "the first start" "$(likes start)" ""
}

likes() { : >"$dir/calls" && PATH=$dir/opt/bin:$PATH bash "$dir/likes" "$@" 2>&1 || say refused; }
edit() { echo "$1" >>"$dir/etc/settings.env"; }
stopped() { sed -n 's/--profile caddy//; /stop/p' "$dir/calls" | grep -Eo 'kafka|caddy|gateway|likes stop$' | xargs; }

test_a_restart_stops_only_what_uses_a_setting() {
  local runner all java
  for runner in systemd compose; do
    all="kafka gateway caddy" java="gateway caddy kafka"
    [ $runner = systemd ] || all="likes stop" java="gateway caddy"
    fake_server $runner
    edit COUNTER_API_RATE=7 && likes restart >/dev/null
    want "$runner: a setting of the API" "$(stopped)" gateway
    want "$runner: its value" "$(cat "$dir/etc/checked.env")" '*COUNTER_API_RATE="7"*'
    want "$runner: the first overview" "$(likes overview | grep -c counter_read_) $(stopped)" "1 gateway"
    edit LIKES_HOST=other.localhost && likes restart >/dev/null
    want "$runner: another host" "$(stopped)" "gateway caddy"
    edit JAVA_TOOL_OPTIONS=-Da=b && likes restart >/dev/null
    want "$runner: a setting of Java" "$(stopped)" "$java"
    likes restart >/dev/null
    want "$runner: no change" "$(stopped)" "$all"
    edit COUNTER_API_RATE=8 && likes restart --all >/dev/null
    want "$runner: --all" "$(stopped)" "$all"
  done
}

test_a_folder_that_is_read_only_to_its_service_stops_nothing() {
  local runner name folder
  for runner in compose systemd; do
    fake_server $runner
    ln -s ../../elsewhere "$dir/lib/processor/link"
    for name in GATEWAY DATA; do
      for folder in "$dir/elsewhere" "$dir/lib/processor/link" "$dir/library" relative; do
        edit "COUNTER_${name}_DIR=$folder"
        want "$runner: $name in $folder" "$(likes restart)$(cat "$dir/calls")" "*cannot write to $folder. *refused"
      done
      edit "$(likes restart | grep -o "COUNTER_${name}_DIR=[^,]*")/new"
      want "$runner: the remedy for $name" "$(likes restart | grep -v ^Warning)" ""
    done
  done
  edit "COUNTER_DATA_DIR=$dir/elsewhere/*"
  want "a folder that the owner has added to the unit" "$(DROP_IN=-$dir/elsewhere likes restart | grep -v ^Warning)" ""
}

test_the_gateway_needs_a_folder_unless_it_is_off() {
  fake_server systemd
  edit COUNTER_GATEWAY_DIR=
  want "the default folder" "$(likes restart)" "*gateway cannot write to */processor/gateway. *refused"
  edit COUNTER_GATEWAY_DIR=off
  want "off" "$(likes restart | grep -v ^Warning)" ""
  want "a copy of the history" "$(likes restore-history /dev/null)" "The gateway has no folder*refused"
}

test_the_check_asks_as_a_visitor() {
  fake_server systemd
  want "all is well" "$(likes check)" "All is well."
  mkdir "$dir/lib/backup"
  echo "Warning: a new history" >"$dir/lib/backup/new-history"
  want "a warning of the backup" "$(likes check)" "Warning: a new history?All else is well."
  rm "$dir/lib/backup/new-history"
  edit COUNTER_API_ORIGINS=https://new.localhost && likes restart >/dev/null
  want "other origins" "$(likes check)" "*differs from COUNTER_API_ORIGINS*All else is well."
  echo "<h1>Welcome</h1>" >"$dir/likes.localhost.answer"
  want "another site" "$(likes check)" "*cannot reach https://likes.localhost/health*refused"
  rm "$dir/likes.localhost.answer"
  want "no answer" "$(likes check)" "*cannot reach https://likes.localhost/health*your proxy*refused"
  sed -i s/^COUNTER_VIEWERS_SECRET/CONTER_VIEWERS_SECRET/ "$dir/etc/settings.env"
  want "a typo" "$(likes restart)$(cat "$dir/calls")" "*COUNTER_VIEWERS_SECRET is not set*refused"
}

test_the_check_wants_a_recent_copy() {
  fake_server systemd
  mkdir "$dir/lib/backup"
  edit LIKES_BACKUP_REMOTE=store:a && likes restart >/dev/null
  want "no copy" "$(likes check)" "No backup was copied*refused"
  echo store:a >"$dir/lib/backup/copied"
  want "a new copy" "$(likes check)" "All is well."
  touch --date "27 hours ago" "$dir/lib/backup/copied"
  want "an old copy" "$(likes check)" "No backup was copied*refused"
  echo store:b >"$dir/lib/backup/copied"
  want "a copy at another place" "$(likes check)" "No backup was copied*refused"
}

# check_behind LINE… runs the check behind an nginx that has these lines, and the counter's block.
check_behind() {
  printf '%s\n' "$@" | cat - $files/nginx.conf >"$dir/nginx.conf"
  likes check
}

test_the_check_warns_of_a_small_nginx() {
  local debian=$'events {\n\tworker_connections 768;\n}' raised='events { worker_connections 8000; }'
  fake_server systemd
  echo "$debian" >"$dir/nginx.conf"
  want "an nginx that is not the counter's proxy" "$(likes check)" "All is well."
  want "Debian's limit" "$(check_behind "$debian")" "Warning: 2000 *at least 8000 *CLIENTS=192.?All else is well."
  want "a comment" "$(check_behind "# $raised" 'events {}')" "*CLIENTS=128.*"
  want "a comment in Latin-1" "$(LC_ALL=C.UTF-8 check_behind "$debian" $'# sp\xe4ter: worker_connections 9;')" "*CLIENTS=192.*"
  want "a value on its own line" "$(check_behind 'events { worker_connections' '768; }')" "*CLIENTS=192.*"
  want "too few files" "$(check_behind "$raised")" "*CLIENTS=256.*"
  want "the first remedy" "$(check_behind "$raised" 'worker_rlimit_nofile 8000;')" "All is well."
  sed -i 's/CLIENTS=.*/CLIENTS=192/' "$dir/etc/settings.env"
  likes restart >/dev/null
  want "the second remedy" "$(check_behind "$debian")" "All is well."
  sed -i 's/CLIENTS=.*/CLIENTS=/' "$dir/etc/settings.env"
  likes restart >/dev/null
  want "the gateway's default" "$(check_behind "$debian")" "Warning: 20000 *"
}

test_the_units_are_valid() {
  command -v systemd-analyze >/dev/null || { say "systemd-analyze is missing, so only one-server.sh verifies the units"; return; }
  cp -r $files/systemd "$tmp/units"
  sed -Ei 's|^(ExecStart[a-zA-Z]*=-?)[^ ]+|\1/bin/true|' "$tmp"/units/*.service # the programs are not installed here
  want "systemd-analyze verify" "$(systemd-analyze verify "$tmp"/units/*.{service,timer,target} 2>&1 || say refused)" ''
}

run_tests
