#!/usr/bin/env bash
# Records what a release writes and answers, for the tests of all later versions:
#   scripts/release/record.sh COMMIT-OR-TAG
# The release's own code writes the data, in a temporary clone. The recordings of data are named after its
# commit, and stay for good. Its answers replace those of the release before.
# Needs Linux, for GNU's programs and a current bash.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/node.sh

[ $# = 1 ] || die "usage: scripts/release/record.sh COMMIT-OR-TAG"
commit=$(git rev-parse --verify --quiet "$1^{commit}") || die "$1 is neither a commit nor a tag of this repository"
name=${commit:0:8} root=$PWD
[ ! -e "standalone/stack/testdata/$name.zip" ] || die "$name is recorded already, and a recording never changes"
need_node
RUN=$(mktemp -d)
release=$RUN/release
trap 'process_stop standalone 10 >/dev/null; rm -rf "$RUN"' EXIT

# record PACKAGE TESTS VALUE runs tests with -record. Some ask to try again, because a window has closed too early.
record() {
  say "recording in $1"
  for _ in 1 2 3; do
    if scripts/build/go.sh go test -tags synctests,pebblegozstd,checkloans -vet=off -buildvcs=false -timeout 30m "$1" -v -run "$2" -record "$3" \
      >"$RUN/test.log" 2>&1; then
      grep -o 'left out: .*' "$RUN/test.log" || true
      return 0
    fi
    grep -q ': try again$' "$RUN/test.log" || break
  done
  die "$(cat "$RUN/test.log")"
}

# The caller's settings must not reach the programs. TestRecordedGuests knows this secret.
settings=(COUNTER_PANE=1s COUNTER_VIEWERS=on COUNTER_GUESTS=on COUNTER_TOKEN_ISSUER=my-site COUNTER_TOKEN_AUDIENCE=likes
  "COUNTER_TOKEN_SECRET=a secret that is long enough for HS256")
counter() { env -i "${settings[@]}" dist/counter "$@"; }

# logged NAME prints the first value of an attribute in the log of standalone.
logged() { grep -m 1 -o "\"$1\":[[]*\"[^\"]*" "$RUN/standalone.log" | sed 's/.*"//'; }

start_standalone() {
  local brokers end=$((SECONDS + 120))
  process_start standalone env -i "${settings[@]}" COUNTER_{API,GATEWAY,ADMIN,KAFKA}_ADDR=127.0.0.1:0 \
    COUNTER_DATA_DIR="$RUN/data" COUNTER_LOG_FORMAT=json dist/standalone
  until grep -qs '"msg":"ready"' "$RUN/standalone.log"; do
    if ! process_pid standalone >/dev/null || ((SECONDS > end)); then
      die "standalone is not ready: $(<"$RUN/standalone.log")"
    fi
    sleep 0.2
  done
  brokers=$(logged kafka)
  settings+=("KAFKA_BROKERS=$brokers")
}

# record_backup saves the likes that TestBackupsOfReleases expects.
record_backup() {
  printf '%s\n' video,total old,5 owl,1000 yak,-3 | counter import --yes -
  printf '%s\n' viewer,video,time 007,old,2024-02-01T00:00:00Z ann,/héllo/,2024-03-01T00:00:00Z cy,owl, |
    counter import --yes --pairs --keep-totals=false -
  counter merge --yes old /héllo/
  counter backup --strict - >"counter/internal/backup/testdata/$name.backup"
}

# record_server writes the files of /etc/likes, with the values that TestServersOfReleases expects.
record_server() {
  local etc=counter/testdata/servers/$name entry
  mkdir "$etc"
  sed -f /dev/stdin deploy/one-server/settings.env >"$etc/settings.env" <<'END'
s|@HOST@|likes.example|
s|@ORIGINS@|https://site.example|
s|@RUNNER@|systemd|
s|@PROXY@|caddy|
s|@TOKEN_SECRET@|hush-TOKEN-0123456789abcdefghijklmnop|
s|@VIEWERS_SECRET@|'hush-VIEWERS "a" $b `c` \\d é-0123456789abcdef'|
END
  env -i dist/counter key --read-only likes-overview --output json >"$etc/overview-key.json"
  entry=$(sed 's/.*"entry":"\([^"]*\)".*/\1/' "$etc/overview-key.json")
  env -i dist/counter server settings --add-key "$entry" <"$etc/settings.env" >"$etc/checked.env"
}

# link_duplicates PATH replaces a recorded file or folder with a link, if another release has the same bytes.
link_duplicates() {
  local other file
  for other in "${1%%"$name"*}"????????"${1#*"$name"}"; do
    if [ -e "$other" ] && [ ! "$other" -ef "$1" ] && diff -r "$other" "$1" >/dev/null; then
      rm -r "$1"
      ln --symbolic --relative "$other" "$1"
      return
    fi
  done
  if [ -d "$1" ]; then
    for file in "$1"/*; do
      link_duplicates "$file"
    done
  fi
}

git clone --quiet --shared --no-checkout . "$release"
cd "$release"
git checkout --quiet --detach "$commit"
make build STORE=rocksdb

# The replay looks at the release from outside, so today's script applies.
(cd "$root" && record ./standalone TestRecordReplay "$release")

record_server
start_standalone
record_backup
gateway=$(logged open)
node "$root/scripts/release/record-storage.mjs" web/dist/like-button.js "$gateway" >"web/test/storage/$name.json"
process_stop standalone 10
mkdir "processor/window/testdata/$name"
cp processor/window/testdata/*.hex "processor/window/testdata/$name"
record ./standalone/stack "TestDataOfEveryRelease/$name" "$name"
record ./gateway/internal/folder "OfReleases/$name" "$name"
record ./gateway/server TestWireOfEveryRelease "$name"

# The copy comes last, so that a run that has failed can be repeated. It fails if a recording is missing.
cd "$root"
recordings=("counter/testdata/servers/$name" "web/test/storage/$name.json"
  "counter/internal/backup/testdata/$name.backup" "processor/window/testdata/$name"
  "gateway/internal/folder/testdata/$name".{folder.zip,folder.txt,history.gz} "gateway/server/testdata/wire/$name"
  "standalone/stack/testdata/$name.zip")
tar -c -C "$release" -f "$RUN/recordings.tar" "${recordings[@]}"
tar -x -f "$RUN/recordings.tar"
for recording in "${recordings[@]}"; do
  link_duplicates "$recording"
done
say "$name is recorded: run make test-all test-web, and commit the new files"
