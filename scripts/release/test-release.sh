#!/usr/bin/env bash
# Runs what scripts/release/release.sh has built for Linux:  scripts/release/test-release.sh v1.2.3
# A release has programs for amd64 and arm64. Programs that this machine cannot run natively run in an emulator.
# For both architectures, the script checks that
#   - each program and the Lambda function print the version
#   - skopeo can read each image, and the program in the image is identical to the program in the release's archive
#   - the archive has all of deploy/one-server and the programs that it installs, which accept its settings.
#     Nothing is installed on this machine
#   - standalone counts likes in an empty environment, and has the same total after kill -9 and a restart
#   - each image starts, with its own user, environment and entry point, and the image of standalone counts a like.
#     This check needs root, since chroot stands in for a container engine
#   - the client, which npm has installed from its tarball into an empty project, reads the total from standalone
# The script installs qemu-user-static, skopeo, curl and unzip if they are missing. It needs Node.js.
# Needs Linux, for GNU's programs and a current bash.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/apt.sh
. scripts/lib/node.sh

version=${1:-}
release=$PWD/dist/release/$version
[ -e "$release/SHA256SUMS" ] || die "there is no release $version: make release test-release VERSION=v1.2.3"
if ! type -P qemu-aarch64-static skopeo curl unzip >/dev/null; then
  is_debian && become_root || die "qemu-user-static, skopeo, curl and unzip are needed: install them"
  apt_update
  apt_install qemu-user-static skopeo curl unzip
fi
need_node
RUN=$(mktemp -d)
trap 'process_stop standalone 0 >/dev/null; rm -rf "$RUN"' EXIT
patience=120 # seconds
since=$(date -u +%FT%TZ) # has_finals asks for all windows since this time, not only for the last 60 windows

# eventually WHAT COMMAND… waits until a command succeeds.
eventually() {
  local what=$1 end=$((SECONDS + patience))
  shift
  until "$@"; do
    process_pid standalone >/dev/null && ((SECONDS < end)) || { tail -20 "$RUN/standalone.log" >&2; die "standalone ended, or time ran out, before this was true: $what"; }
    sleep 0.2
  done
}

# start_standalone COMMAND… starts the program on free ports, and sets api and page to its addresses. The command may
# begin with assignments of the form NAME=value, which env applies.
start_standalone() {
  process_start standalone env -i COUNTER_{API,GATEWAY,ADMIN,KAFKA}_ADDR=127.0.0.1:0 COUNTER_PANE=1s COUNTER_LOG_FORMAT=json "$@"
  eventually "standalone is ready" grep -qs '"msg":"ready"' "$RUN/standalone.log"
  api=$(sed -n 's/.*"msg":"starting".*"api":"\([^"]*\)".*/\1/p' "$RUN/standalone.log")
  page=$(sed -n 's/.*"msg":"ready".*"open":"\([^"]*\)".*/\1/p' "$RUN/standalone.log")
}

like() { curl -fsS -o /dev/null --retry 10 -X POST -H "Idempotency-Key: \"$1\"" "$api/videos/cat/likes"; }
has_total() { [[ $(curl -s "${page%/}/videos/cat/likes") == *"\"total\":$1,"* ]]; }
has_finals() { # reports whether the final counts add up to $1
  curl -s "${page%/}/videos/cat/likes/history?window=1min&format=csv&from=$since" | awk -F , -v want="$1" '
    NR == 1 { for (i = 1; i <= NF; i++) if ($i == "count") column = i }
    NR > 1 { sum += $column }
    END { exit sum != want }'
}

# prints_version PROGRAM ends the test if the program does not print the release's version.
prints_version() {
  [[ $("${emulator[@]}" "$1" --version) == *"$version"* ]] || die "$1 --version does not print $version"
}

# check_image PROGRAM unpacks an image, and checks its files.
check_image() {
  local copy=$RUN/image-$architecture-$1 blob
  skopeo copy --quiet --insecure-policy --override-arch "$architecture" "oci-archive:$release/image-$version-$1.tar" "dir:$copy"
  mkdir "$copy/root"
  for blob in "$copy"/*; do
    ! gzip -t "$blob" 2>/dev/null || tar -xpzf "$blob" -C "$copy/root"
  done
  cmp "$copy/root/usr/local/bin/$1" "$folder/$1"
  [ -x "$copy/root/usr/local/bin/$1" ] && [ -s "$copy/root/etc/ssl/certs/ca-certificates.crt" ] || die "the image of $1 is incomplete"
  [ "$1" != counter ] || [ "$(stat -c %a "$copy/root/tmp")" = 1777 ] || die "the image of counter has no /tmp to sort in"
}

# start_image PROGRAM runs the program from the image that check_image has unpacked.
start_image() {
  local root=$RUN/image-$architecture-$1/root config variables command
  config=(skopeo inspect --override-arch "$architecture" --config "oci-archive:$release/image-$version-$1.tar" --format)
  read -ra variables <<<"$("${config[@]}" '{{range .Config.Env}}{{.}} {{end}}' | sed 's/COUNTER_[A-Z]*_ADDR=[^ ]*//g')"
  command=("$(type -P chroot)" "--userspec=$("${config[@]}" '{{.Config.User}}')" "$root")
  if [ -n "${emulator:-}" ]; then
    cp "${emulator[0]}" "$root/emulator"
    command+=(/emulator "/usr/local/bin/$1")
  else
    command+=("$("${config[@]}" '{{index .Config.Entrypoint 0}}')")
  fi
  [[ $(env -i "${variables[@]}" "${command[@]}" --version) == *"$version"* ]] || die "the image of $1 does not print $version"
  [ "$1" = standalone ] || return 0
  start_standalone "${variables[@]}" "${command[@]}"
  like 1
  eventually "the image has counted a like" has_finals 1
  process_stop standalone 30 >/dev/null
  say "linux/$architecture: the image of standalone has counted a like"
}

# check_one_server checks that the unpacked archive has what deploy/one-server/setup.sh needs.
check_one_server() {
  local here=$folder/deploy/one-server commit files mode file program
  commit=$(git get-tar-commit-id < <(gzip -cd "$release/${folder##*/}.tar.gz"))
  files=$(git ls-tree -r "$commit:deploy/one-server")
  while read -r mode _ _ file; do
    [ -s "$here/$file" ] || die "the archive lacks deploy/one-server/$file"
    [ "$mode" != 100755 ] || [ -x "$here/$file" ] || die "deploy/one-server/$file is not executable in the archive"
  done <<<"$files"
  for program in processor functions gateway counter counter-sql; do
    [ -x "$here/../../$program" ] || die "$program is not where deploy/one-server/setup.sh looks for it"
  done
  [[ $("$here/setup.sh" --help 2>&1) == Usage:* ]] || die "deploy/one-server/setup.sh does not run"
  sed -e 's/@HOST@/likes.example/g; s|@ORIGINS@|https://site.example|g; s/@RUNNER@/systemd/; s/@PROXY@/own/' \
    -e "s/@\([A-Z_]*SECRET\)@/\1$commit/" "$here/settings.env" >"$RUN/settings.env"
  "${emulator[@]}" "$folder/counter" server settings <"$RUN/settings.env" >"$RUN/settings.log" 2>&1 ||
    die "counter refuses the settings of deploy/one-server: $(cat "$RUN/settings.log")"
  say "linux/$architecture: the archive has what deploy/one-server needs"
}

# install_client installs the client's tarball into an empty project, without a registry.
install_client() {
  mkdir "$RUN/project"
  echo '{}' >"$RUN/project/package.json"
  (cd "$RUN/project" && npm install --offline --loglevel warn --no-audit --no-fund "$release/like-counter-${version#v}.tgz" >/dev/null)
  cp scripts/release/test-client.mjs "$RUN/project"
}

(cd "$release" && sha256sum --check --quiet SHA256SUMS)
for file in "$release"/*; do
  [ "${file##*/}" = SHA256SUMS ] || grep -qF "  ${file##*/}" "$release/SHA256SUMS" || die "SHA256SUMS does not list ${file##*/}"
done
install_client
for pair in amd64:x86_64 arm64:aarch64; do
  architecture=${pair%:*} emulator=()
  [ "${pair#*:}" = "$(uname -m)" ] || emulator=("$(type -P "qemu-${pair#*:}-static")")
  folder=$RUN/distributed-counter-$version-linux-$architecture
  tar -xzf "$release/${folder##*/}.tar.gz" -C "$RUN"
  for program in functions gateway counter counter-sql processor standalone; do
    prints_version "$folder/$program"
    check_image $program
    if [ "$(id -u)" = 0 ]; then start_image $program; else say "not tried: starting the image of $program, because that needs root privileges"; fi
  done
  unzip -q "$release/lambda-$version-${architecture/amd64/x86_64}.zip" -d "$folder"
  prints_version "$folder/bootstrap"
  check_one_server

  standalone=("COUNTER_DATA_DIR=$RUN/data-$architecture" "${emulator[@]}" "$folder/standalone")
  start_standalone "${standalone[@]}"
  for key in 1 2 3; do like $key; done
  eventually "three likes are in final counts" has_finals 3
  like 4
  kill -KILL "$(process_pid standalone)"
  wait 2>/dev/null
  start_standalone "${standalone[@]}"
  for key in 4 5; do like $key; done
  eventually "five likes are in final counts" has_finals 5
  eventually "the total is 5" has_total 5
  node "$RUN/project/test-client.mjs" "${version#v}" "$page" 5
  say "linux/$architecture: the client from like-counter-${version#v}.tgz has read the total"
  if grep -q '"pkg:deb/[^/]*/rocksdb@' "$release/sbom.cdx.json"; then
    [ -n "$(find "$RUN/data-$architecture" -name 'OPTIONS-*')" ] || die "standalone has no store in RocksDB"
  fi
  process_stop standalone 30 >/dev/null
  say "linux/$architecture${emulator:+, emulated}: all programs run, and likes are counted once despite kill -9"
done
