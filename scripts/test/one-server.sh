#!/usr/bin/env bash
# Runs the commands of docs/one-server.md on fresh Debian servers:  scripts/test/one-server.sh [systemd | compose]
# A server is a container that boots systemd. It shares a network that has only loopback with the browser, and its name
# ends in .localhost, so Caddy uses its own certificate authority. The test needs root, on Debian 12.
# With "compose", Docker runs inside the server, with the images and the plugin for Compose of this machine's Docker.
# STORIES chooses among the files in scripts/test/one-server/, each of which begins with a fresh server.
# DEBIAN is the servers' release: trixie, which is Debian 13, or bookworm.
# Needs Linux, for its namespaces.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/apt.sh
. scripts/lib/node.sh

runner=${1:-systemd} debian=${DEBIAN:-trixie}
kept=$PWD/dist/one-server # what is fetched or compiled; delete it to take newer packages
stories=${STORIES:-caddy nginx database own-database upgrade}
# Servers are upgraded from these releases. The first has a database whose tables need new rights. For the older one,
# setup.sh has to adapt its settings and its Kafka.
readonly database_release=686fcfa2 old_release=82bfbe39
releases=()
[[ $stories != *own-database* ]] || releases+=("$database_release")
[[ $stories != *upgrade* ]] || releases+=("$old_release")
site=http://site.localhost:8080 counter=https://likes.localhost
export CURL_CA_BUNDLE

# compile SOURCE FOLDER builds the programs as for a release.
compile() {
  STORE=rocksdb "$1/scripts/build/compile.sh" "linux/$(go env GOARCH)" "$2" ./processor
  STORE=memory "$1/scripts/build/compile.sh" "linux/$(go env GOARCH)" "$2" ./functions ./gateway ./counter \
    ./deploy/sql/counter-sql
}

# prepare fetches all that the servers would fetch. It leaves Debian's packages for setup.sh to install.
prepare() {
  local image images mirror release
  [ "$(id -u)" = 0 ] || die "this test boots containers, so it needs root"
  become_root
  type -P mmdebstrap systemd-nspawn mvn chromium curl ss rclone >/dev/null ||
    { apt_update && apt_install mmdebstrap systemd-container maven chromium curl iproute2 rclone; }
  need_node
  (cd web && need_packages "the packages that test the page")
  compile . "$kept/programs"
  for release in "${releases[@]}"; do
    [ ! -e "$kept/$release/programs/counter" ] || continue
    git archive --prefix "$release/" "$release" | tar -x -C "$kept"
    compile "$kept/$release" programs
  done
  local packages=systemd-sysv,dbus,sudo,curl,ca-certificates fetch=(caddy default-jre-headless maven nginx)
  local tools=(rclone sqlite3 postgresql openssh-server)
  if [ "$runner" = compose ]; then
    packages+=,docker.io fetch=(nginx)
    [ "$debian" = bookworm ] || packages+=,docker-cli
    docker compose version >/dev/null || die "this test needs Docker with its plugin for Compose"
    mapfile -t images < <(sed -n 's/^ *image: //p' {.,"$kept"/*}/deploy/one-server/compose.yml 2>/dev/null | sort -u)
    for image in "${images[@]}"; do docker image inspect "$image" >/dev/null || docker pull "$image"; done
    docker save --output "$kept/images.tar" "${images[@]}"
    cp "$(docker info --format '{{range .ClientInfo.Plugins}}{{if eq .Name "compose"}}{{.Path}}{{end}}{{end}}')" "$kept/"
  else
    deploy/one-server/fetch-kafka.sh "$kept/kafka"
    for release in "${releases[@]}"; do "$kept/$release/deploy/one-server/fetch-kafka.sh" "$kept/$release/kafka"; done
  fi
  [ ! -e "$kept/$debian-$runner.tar" ] || return 0
  mirror=$(apt-get indextargets --format '$(REPO_URI)' 'Codename: bookworm' | sed -n 1p)
  mmdebstrap --quiet --variant=minbase --format=tar --skip=cleanup/apt --include=$packages \
    --customize-hook="APT_CONFIG=\$MMDEBSTRAP_APT_CONFIG apt-get install -qq --download-only ${fetch[*]} ${tools[*]}" \
    "$debian" "$kept/part" "$mirror"
  mv "$kept/part" "$kept/$debian-$runner.tar"
}

if [ "${2:-}" != --isolated ]; then
  [[ $runner =~ ^(systemd|compose)$ ]] || die "usage: $0 [systemd | compose]"
  prepare
  exec unshare --net --mount "$0" "$runner" --isolated
fi
ip link set lo up
mount --types tmpfs none /run # for what systemd-nspawn leaves there
work=$(mktemp -d) server="" nspawn="" store=""
trap 'status=$?; [ $status = 0 ] || logs; power_off; [ -z "$store" ] || kill $store; rm -rf --one-file-system "$work"' EXIT

# on COMMAND… runs a command on the server, as root, in root's home.
on() {
  nsenter --target "$init" --mount --pid --uts --ipc --root env --ignore-environment --chdir /root HOME=/root \
    PATH=/usr/local/bin:/usr/sbin:/usr/bin CURL_CA_BUNDLE="${CURL_CA_BUNDLE#"$server"}" "$@"
}

add_packages() { on env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$@" >/dev/null; }

logs() { [ -z "$nspawn" ] || on timeout 5 likes logs || true; }

# eventually WHAT COMMAND… repeats a command until it succeeds.
eventually() {
  local deadline=$((SECONDS + 240))
  until "${@:2}" >"$work/try" 2>&1; do
    ((SECONDS < deadline)) || die "waited in vain until $1: $(cat "$work/try")"
    sleep 1
  done
}

same() { [ "$2" = "$3" ] || die "$1: got \"$2\", want \"$3\""; }
refused() { ! "${@:2}" >"$work/try" 2>&1 && grep -q "$1" "$work/try" || die "not refused for \"$1\": $(cat "$work/try")"; }
refused_by_check() { ! on likes check >"$work/check" 2>&1 && grep "$1" "$work/check"; }
status() { curl --silent --output /dev/null --write-out '%{http_code}\n' "$@"; }
healthy() { curl --silent --show-error --fail --output /dev/null $counter/health; }

booted() {
  cat "$work/console"
  init=$(pgrep --parent "$nspawn" --exact systemd) && [[ $(on systemctl is-system-running) =~ running|degraded ]]
}

boot() {
  local options=()
  [ "$runner" = systemd ] || options=(--capability all --system-call-filter '@keyring bpf')
  export SYSTEMD_NSPAWN_UNIFIED_HIERARCHY=1 # neither Debian 13 nor the server's Docker works in version 1 of cgroups
  systemd-nspawn --quiet --boot --register no --keep-unit --directory "$server" "${options[@]}" \
    </dev/null >"$work/console" 2>&1 &
  nspawn=$!
  eventually "the server has booted" booted
}

# power_off kills every process of the server at once.
power_off() {
  [ -n "$nspawn" ] || return 0
  kill -KILL "${init:-$nspawn}" || true
  wait "$nspawn" || true
  nspawn=""
}

# give_jars FOLDER does what setup.sh would do with Maven, since the server has no network.
give_jars() {
  [ "$runner" = systemd ] || return 0
  rm -rf "$server/opt/likes/kafka"
  install -D -m 644 -t "$server/opt/likes/kafka" "$1"/*.jar
}

# new_server NAME boots a fresh Debian, in which root's home is like a clone after "make build".
new_server() {
  power_off
  server=$work/$1 CURL_CA_BUNDLE=$work/$1/var/lib/likes/caddy/pki/authorities/local/root.crt
  mkdir "$server"
  tar -xf "$kept/$debian-$runner.tar" -C "$server" --exclude './dev/*'
  echo "$1" >"$server/etc/hostname"
  echo "127.0.0.1 localhost $1" >"$server/etc/hosts"
  echo "Defaults env_keep += CURL_CA_BUNDLE" >"$server/etc/sudoers.d/test" # "sudo likes check" must trust the proxy
  cp -r --parents deploy/one-server "$server/root"
  cp -r "$kept/programs" "$server/root/dist"
  settings=$server/etc/likes/settings.env
  if [ "$runner" = compose ]; then
    install -D "$kept/docker-compose" "$server/usr/local/lib/docker/cli-plugins/docker-compose"
    mkdir -p "$server/etc/docker"
    echo '{"bridge": "none", "iptables": false, "ip-forward": false}' >"$server/etc/docker/daemon.json"
    boot
    on docker load --quiet <"$kept/images.tar"
  else
    give_jars "$kept/kafka"
    boot
  fi
}

# set_up_release RELEASE sets the server up as that release does.
set_up_release() {
  say "== Set up $1"
  cp -r "$kept/$1/programs" "$server/root/old"
  cp -r "$kept/$1/deploy" "$server/root/old"
  give_jars "$kept/$1/kafka"
  on sh -c "cd old && $(block "Set it up" sh)"
}

# block HEADING LANGUAGE prints the code of a section of the manual, with the names of this test.
block() {
  local flag=""
  [ "$runner" = systemd ] || flag=" --compose"
  awk -v heading="## $1" -v start="\`\`\`$2" '/^## / { here = $0 == heading } /^```$/ { code = 0 }
    code; here && $0 == start { code = 1 }' docs/one-server.md |
    sed "s|setup.sh likes|setup.sh$flag likes|; s|likes.example.com|likes.localhost|; s|https://example.com|$site|" | grep .
}

follow() {
  local commands
  say "== $1"
  commands=$(block "$1" sh)
  on bash -euo pipefail -c "$commands"
}

postgres() { on sudo -u postgres env --chdir / psql --quiet --tuples-only --no-align --set ON_ERROR_STOP=1 "$@"; }
in_postgres() { postgres site --command "$1"; }
posts="CREATE TABLE posts (id integer PRIMARY KEY, title text); INSERT INTO posts VALUES (1, 'one'), (2, 'two'), (3, 'three')"

# sorted CLIENT ROWS fails unless the guide's query yields these rows. Those of posts without likes do not count.
sorted() { diff <("$1" "$(block "Counts in your database" sql)" | grep -v '|0$' | xargs) <(echo "$2"); }

liked_by() { diff <(in_postgres "SELECT viewer FROM viewer_likes WHERE video = '$1' ORDER BY 1" | xargs) <(echo "$2"); }

# as_site COMMAND… runs a client of PostgreSQL as the owner of the site's database.
as_site() { on env PGHOST=127.0.0.1 PGUSER=site PGPASSWORD="$password" "$@"; }

# erases VIDEO has the eraser erase a video, as a site's backend does. It leaves a further key in the settings.
erases() {
  local key request=(--json "{\"videos\":[\"$1\"]}" "$counter/api/erasures")
  say "== Erase a video through the API"
  key=$(on likes counter key backend --output json)
  echo "COUNTER_API_KEYS=$(grep -Po '"entry":"\K[^"]*' <<<"$key")" >>"$settings"
  on likes restart
  same "a like of the video" "$(like ann "$1")" 202
  eventually "the video has likes" total_is "$1" '[1-9][0-9]*'
  same "an erasure without a key" "$(status "${request[@]}")" 401
  same "an erasure" "$(status --oauth2-bearer "$(grep -Po '"key":"\K[^"]*' <<<"$key")" "${request[@]}")" 202
  eventually "the video is erased" total_is "$1" 0
}

total_is() { curl --silent "$counter/totals?id=$1" | grep -E "\"$1\":$2[,}]"; }

# snippet prints the button's lines from the README, with the name of this test's server.
snippet() { awk '/^```$/ && code { exit } code; /^```html$/ { code = 1 }' README.md | sed 's|likes.example.com|likes.localhost|' | grep .; }

# visit ARGUMENT… lets the one guest of this test visit the site: see visit.mjs.
visit() { node web/browser/visit.mjs "$work/guest.json" $site "$(snippet)" "$@"; }

# like VIEWER VIDEO [ARGUMENT…] sends a user's like with a token of sign_in, and prints the status.
like() { status --request PUT --oauth2-bearer "${tokens[$1]}" "${@:3}" "$counter/api/viewers/me/likes/$2"; }

# state prints all pairs and totals.
state() { on likes counter backup - 2>/dev/null | grep -E '^(pair|other)' | sort; }

declare -A tokens
sign_in() { for viewer in ann bob; do tokens[$viewer]=$(on likes counter token $viewer); done; }

public_ports() { ss -Hltun | awk '$5 !~ /127\.0\.0\.1\]?:/ { print $1, $5 }' | sort | xargs; }

websocket() {
  status --http1.1 --max-time 5 --header 'Connection: Upgrade' --header 'Upgrade: websocket' \
    --header 'Sec-WebSocket-Version: 13' --header 'Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==' \
    "$counter/socket.io/?EIO=4&transport=websocket"
}

# running NAME prints a variable of the API's process.
running() {
  sed -zn "s/^$1=//p" "/proc/$(ss -Hltnp 'sport = 9300' | grep -Po 'pid=\K\d+')/environ" | tr -d '\0'
}

kafka_pid() { ss -Hltnp 'sport = 9094' | grep -Po 'pid=\K\d+'; }

# keeping_kafka COMMAND… fails if a command restarts Kafka. It reports for how long reads have failed.
keeping_kafka() {
  local kafka reader
  kafka=$(kafka_pid)
  while [ ! -e "$work/done" ] && [ -d "$work" ]; do
    echo "$EPOCHREALTIME $(status --max-time 5 "$counter/totals?id=cat")"
    sleep 0.2
  done >"$work/reads" &
  reader=$!
  "$@"
  sleep 1
  touch "$work/done" && wait $reader && rm "$work/done"
  awk -v what="$*" '$2 == 200 { if (last && $1 - last > gap) gap = $1 - last; last = $1 }
    END { printf "%s: at most %.1f s between two good reads\n", what, gap; exit $2 != 200 }' "$work/reads" >&2
  same "Kafka's process after $*" "$(kafka_pid)" "$kafka"
}

# guests ADDRESS HEADER… asks for a guest from an address, once with each X-Forwarded-For, and prints the statuses.
guests() {
  local header
  for header in "${@:2}"; do
    status --ipv4 --interface "$1" --header "X-Forwarded-For: $header" --request POST $counter/api/guests
  done | xargs
}

# behind_a_cdn lets 127.0.9.1 play a CDN. It leaves the settings as they were, but does not apply them.
behind_a_cdn() {
  local visitor streams=()
  say "== Behind a CDN"
  cp "$settings" "$work/settings"
  printf '%s\n' 'LIKES_TRUSTED_PROXIES=127.0.9.0/24, 2001:db8::/32' COUNTER_GUESTS_PER_HOUR=2 \
    COUNTER_GATEWAY_CLIENTS_PER_ADDRESS=1 COUNTER_GATEWAY_CLIENTS=2 >>"$settings"
  keeping_kafka on likes start
  same "visitors of the CDN" "$(guests 127.0.9.1 192.0.2.{1,2,3})" "200 200 200"
  same "a forged header through the CDN" "$(guests 127.0.9.1 192.0.2.{4,5,6}", 192.0.2.7")" "200 200 429"
  same "a forged header past the CDN" "$(guests 127.0.8.1 192.0.2.{8,9,10}", 127.0.9.1")" "200 200 429"
  for visitor in 1:200 1:429 2:200 3:503; do
    curl --silent --no-buffer --include --ipv4 --interface 127.0.9.1 --header "X-Forwarded-For: 192.0.2.${visitor%:*}" \
      "$counter/totals/stream?id=cat" >"$server/stream$visitor" &
    streams+=($!)
    eventually "stream $visitor is answered" grep "^HTTP.* ${visitor#*:}" "$server/stream$visitor"
  done
  kill "${streams[0]}" "${streams[2]}"
  eventually "the check passes" on likes check
  same "the limits that the check names" "$(grep -o '^COUNTER_[A-Z_]*' "$work/try" | xargs)" \
    "COUNTER_GUESTS_PER_HOUR COUNTER_GATEWAY_CLIENTS COUNTER_GATEWAY_CLIENTS_PER_ADDRESS"
  cat "$work/settings" >"$settings"
}

for story in $stories; do
  # shellcheck source=/dev/null
  . "scripts/test/one-server/$story.sh"
done
say "docs/one-server.md works with $runner on $debian"
