# shellcheck shell=bash
# Carries the settings that make was given to the programs, and names those that do not arrive. Source this file after
# process.sh and fleet.sh, in the repository's root. No message shows a value, which may be a secret.

settings_list=scripts/lib/settings.txt

not_applied() { say "warning: $1 is not applied: $2" >&2; }

is_setting() { grep -qE "^$1( |\$)" $settings_list; }

# reads PROGRAM NAME reports whether the program reads a setting. PROGRAM is a regular expression.
reads() { grep -qE "^$2( .*)? ($1)( |\$)" $settings_list; }

# given_settings prints the names of the settings in the environment.
given_settings() {
  local name
  while read -r name _; do
    [[ $name == "#" || -z ${!name+set} ]] || printf '%s ' "$name"
  done <$settings_list
}

# withhold PROGRAM REASON NAME… removes settings from the environment, and names those that the program would read.
withhold() {
  local name
  for name in "${@:3}"; do
    if [ -n "${!name:-}" ] && reads "$1" "$name"; then not_applied "$name" "$2"; fi
    unset "$name"
  done
}

# withhold_from_lambda removes the settings that only a server has a use for.
withhold_from_lambda() {
  withhold api "a Lambda has no server of its own" COUNTER_{ADMIN_ADDR,DRAIN} COUNTER_API_{ADDR,RATE,CONNECTIONS{,_PER_ADDRESS}}
}

is_local_url() { [[ $1 =~ ^https?://(localhost|127\.[0-9.]+|\[::1\])([:/]|$) ]]; }

# fit_for_container PROGRAM replaces the settings that only work on the host. A replaced setting stays in the
# environment, where it hides its line in config/.env.
fit_for_container() {
  local name
  for name in "${!COUNTER_@}"; do
    is_setting "$name" || not_applied "$name" "there is no such setting"
  done
  for name in OTEL_EXPORTER_OTLP_{,TRACES_}ENDPOINT; do
    is_local_url "${!name:-}" || continue
    withhold "$1" "in a container, localhost is the container itself" "$name"
    export "$name="
  done
  inline_certificates
  if [ -f "${COUNTER_TOKEN_KEYS:-}" ]; then
    COUNTER_TOKEN_KEYS=$(<"$COUNTER_TOKEN_KEYS")
  elif is_local_url "${COUNTER_TOKEN_KEYS:-}" && reads "$1" COUNTER_TOKEN_KEYS; then
    # The setting stays, because an API without it may be more open.
    say "warning: a container cannot fetch COUNTER_TOKEN_KEYS from localhost: save the keys, and name that file" >&2
  fi
}

# check_origins PROGRAM looks at the settings that a bare docker compose would not take, and that are no arguments of
# make. They may not be meant for the fleet.
check_origins() {
  local name exported=""
  for name in $(given_settings); do
    if [[ " ${TYPED:-} " == *" $name "* ]] || grep -q "^SHELL_$name=" deploy/docker/shell.env; then
      continue
    elif [[ "${EXPANDED_BY_COMPOSE:-} " == *" $name "* ]]; then
      unset "$name"
    elif [[ "${AS_IN_FILE:-} " == *" $name "* ]]; then
      [ "${ENV_FILE:-config/.env}" -ef config/.env ] || withhold "$1" "containers read ENV_FILE in place of config/.env" "$name"
    elif [[ $name == MODE && $MODE != prod ]]; then
      # Other tools use this name too, and the likes that MODE=dev generates would stay in the counts.
      withhold "$1" "for containers, give it as an argument of make, or in config/.env" MODE
    elif reads "$1" "$name"; then
      exported+=" $name"
    fi
  done
  [ -z "$exported" ] || say "these settings come from your shell, and win over config/.env:$exported" >&2
}

# fit_for_fleet PROGRAM is fit_for_container for the compose project. It sets HOST_VIDEOS to the file to mount.
fit_for_fleet() {
  unset KAFKA_BROKER_URL # start.sh names it
  [ -n "${COUNTER_PAGE_API:-}" ] || unset COUNTER_PAGE_API # an empty one would hide the default of shell-wins.env
  if [[ ${COUNTER_REPLICATION-3} != 3 && $(fleet_project) == *-three ]]; then
    withhold "$1" "deploy/docker/three.yml keeps three copies" COUNTER_REPLICATION
  fi
  withhold "$1" "for containers, set PUBLISH_ON, API_PORT or GATEWAY_1_PORT" COUNTER_{API,GATEWAY}_ADDR
  withhold "$1" "docker-compose.yml sets it for containers" COUNTER_{ADMIN_ADDR,DATA_DIR,GATEWAY_PEERS,LOCALHOST_BROKERS}
  check_origins "$1"
  fit_for_container "$1"
  if [[ ${COUNTER_GATEWAY_DIR:-/data}/ != /data/* && $COUNTER_GATEWAY_DIR != [oO][fF][fF] ]]; then
    withhold "$1" "a container keeps its files in its volume, at /data" COUNTER_GATEWAY_DIR
    export COUNTER_GATEWAY_DIR=/data
  fi
  if [[ ${COUNTER_PEER_ADDR:-} == ?*:* && ! $COUNTER_PEER_ADDR =~ ^(0\.0\.0\.0|\[::\]): ]]; then
    withhold "$1" "each container has an address of its own, so give only a port, such as :9200" COUNTER_PEER_ADDR
    export COUNTER_PEER_ADDR=
  fi
  export HOST_VIDEOS=""
  [[ -n ${COUNTER_VIDEOS_FILE:-} && $1 == api ]] || return 0
  if [ -n "$(find -L "$COUNTER_VIDEOS_FILE" -prune -type f -perm -004 2>/dev/null)" ]; then
    HOST_VIDEOS=$(cd "$(dirname "$COUNTER_VIDEOS_FILE")" && pwd)/${COUNTER_VIDEOS_FILE##*/}
    COUNTER_VIDEOS_FILE=/host$HOST_VIDEOS
  elif [ -e "$COUNTER_VIDEOS_FILE" ]; then
    not_applied COUNTER_VIDEOS_FILE "the container's user may not read the file: allow that with chmod o+r"
    COUNTER_VIDEOS_FILE=""
  fi
}

# fleet_settings SERVICE prints a compose file that hands the settings to a service. It has only their names, for
# which Compose takes the values from its environment.
fleet_settings() {
  local name
  printf 'services:\n  %s:\n    environment:\n' "$1"
  for name in $(given_settings); do say "      $name:"; done
  # shellcheck disable=SC2016 # Compose expands the variables
  [ -z "$HOST_VIDEOS" ] || say '    volumes: [{type: bind, source: "$HOST_VIDEOS", target: "$COUNTER_VIDEOS_FILE", read_only: true}]'
}

# differing_settings PROGRAM reads the environment of a process, with a zero byte after each variable. It prints each
# setting that the program has with another value than the given one, or that only its own start was given.
differing_settings() {
  local each name environment=() had="" has
  while IFS= read -r -d '' each; do
    environment+=("$each")
    [[ $each != GIVEN_SETTINGS=* ]] || had=${each#*=}
  done
  while read -r name _; do
    [[ " $had $GIVEN_SETTINGS " == *" $name "* ]] || continue
    has=""
    for each in ${environment[@]+"${environment[@]}"}; do
      [[ $each != "$name="* ]] || has=${each#*=}
    done
    [ "$name" != COUNTER_DATA_DIR ] || has=${has%/"$1"-*} # each program has a folder below the given one
    if [ "$has" != "${!name:-}" ] && reads "$1" "$name"; then printf ' %s' "$name"; fi
  done <$settings_list
}

# changed_settings PROGRAM is differing_settings without the brokers, since start.sh compares the clusters.
changed_settings() { differing_settings "$1" | sed -E 's/ KAFKA_BROKER(S|_URL)//g'; }
