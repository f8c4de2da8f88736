#!/usr/bin/env bash
# Tests that the files of deploy/one-server are valid and agree:  scripts/test/one_server_test.sh
# It installs and starts nothing. one-server.sh does, in containers.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/testing.sh

files=deploy/one-server

# found PATTERN FILE… prints the distinct texts that match a pattern.
found() { grep -Eoh "$@" | sort -u | xargs; }

CGO_ENABLED=0 go build -buildvcs=false -o "$tmp/" ./counter
template=$(sed -E 's/@HOST@/likes.localhost/; s|@ORIGINS@|http://site.localhost|; s/@RUNNER@/systemd/; s/@PROXY@/own/
  s/@([A-Z_]+SECRET)@/&0123456789abcdefghijklmnopq/' $files/settings.env)

test_the_programs_accept_the_settings() {
  want "the messages" "$("$tmp/counter" server settings <<<"$template" 2>&1 >/dev/null || say refused)" ''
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
  for pattern in '/opt/likes/bin/[a-z]+' '127[.]0[.]0[.]1:[0-9]+' '[0-9]+MiB' 'caddy run .*'; do
    want "$pattern in compose.yml" "$(found "$pattern" $files/compose.yml)" "$(found "$pattern" $files/systemd/*.service)"
  done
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

test_the_units_are_valid() {
  command -v systemd-analyze >/dev/null || { say "systemd-analyze is missing, so only one-server.sh verifies the units"; return; }
  cp -r $files/systemd "$tmp/units"
  sed -Ei 's|^(ExecStart[a-zA-Z]*=-?)[^ ]+|\1/bin/true|' "$tmp"/units/*.service # the programs are not installed here
  want "systemd-analyze verify" "$(systemd-analyze verify "$tmp"/units/*.{service,timer,target} 2>&1 || say refused)" ''
}

run_tests
