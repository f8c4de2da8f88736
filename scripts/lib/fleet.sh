# shellcheck shell=bash
# Functions that manage our containers. Source this file; do not run it.
# A fleet is a compose project. There is one project with a single broker, and one with three brokers.

# Tests set FLEET, to get compose projects of their own.
fleets=("${FLEET:-distributed-counter}" "${FLEET:-distributed-counter}-three")

# This file exists if Kafka has run in a container. It tells of the volume while Docker does not answer.
volume_mark=data/run/${fleets[0]}.volume
# This file exists from the start of a container until a stop finds none left.
containers_mark=data/run/${fleets[0]}.containers

# fleet_containers PROJECT [SERVICE-PREFIX [FLAG…]] prints the ids of a project's containers. Each FLAG, such as
# --all, is passed to docker ps.
fleet_containers() {
  local project=$1 prefix=${2:-} id service
  shift $(($# > 2 ? 2 : $#))
  docker ps "$@" --filter "label=com.docker.compose.project=$project" \
    --format '{{.ID}} {{.Label "com.docker.compose.service"}}' 2>/dev/null |
    while read -r id service; do
      case $service in "$prefix"*) printf '%s\n' "$id" ;; esac
    done
}

# fleet_project prints the name of the project that has $BROKERS brokers. If BROKERS is not set, it prints the project
# whose brokers are running. If no broker is running, it prints the project with a single broker.
fleet_project() {
  case ${BROKERS:-} in
    1) printf '%s\n' "${fleets[0]}" ;;
    3) printf '%s\n' "${fleets[1]}" ;;
    *) if [ -n "$(fleet_containers "${fleets[1]}" kafka)" ]; then printf '%s\n' "${fleets[1]}"; else printf '%s\n' "${fleets[0]}"; fi ;;
  esac
}

# fleet_file PROJECT prints the project's compose file.
fleet_file() { if [ "$1" = "${fleets[1]}" ]; then echo deploy/docker/three.yml; else echo docker-compose.yml; fi; }

# fleet_stop PREFIX PROCESSES stops and removes the containers of all services whose names begin with PREFIX, in every
# fleet. If a fleet has no container left, the function also removes the fleet's network. Volumes stay. The function
# returns 1 if no container matches PREFIX. It exits if it cannot find or stop them. PROCESSES is empty unless the
# program was found on the host.
fleet_stop() {
  local project listed ids=() left=""
  has_docker || { note_silent_docker "$1" "$2"; return 1; }
  for project in "${fleets[@]}"; do
    listed=$(fleet_containers "$project" "$1" --all) || die "$1: docker ps failed, so its containers may still run"
    ids+=($listed)
  done
  if [ ${#ids[@]} != 0 ]; then
    docker stop "${ids[@]}" >/dev/null || die "$1: docker stop failed, so its containers may still run: see above"
    docker rm -v "${ids[@]}" >/dev/null || die "$1: its containers are stopped, but docker rm failed: see above"
  fi
  for project in "${fleets[@]}"; do
    if ! listed=$(fleet_containers "$project" "" --all) || [ -n "$listed" ]; then
      left=1
    elif [ ${#ids[@]} != 0 ]; then
      fleet_forget_network "$project"
    fi
  done
  [ -n "$left" ] || rm -f "$containers_mark"
  [ ${#ids[@]} != 0 ] || return 1
  say "$1: stopped ${#ids[@]} container(s)"
}

# note_silent_docker PREFIX PROCESSES exits if a stop cannot reach the containers that were started here. They may be
# running, or come back with Docker. Many people have a Docker that is not started, so without such containers it only
# warns, and only if the program was not on the host either.
note_silent_docker() {
  [ "${RUNNER:-}" != host ] || return 0
  [[ ! -e $containers_mark && ${RUNNER:-} != docker ]] ||
    die "$1: Docker does not answer, so its containers are not stopped: docker info says why. To stop only processes, add RUNNER=host"
  [ -z "$2" ] && command -v docker >/dev/null || return 0
  say "warning: Docker does not answer, so any containers of $1 are not stopped" >&2
}

# fleet_forget_network PROJECT removes the project's network.
fleet_forget_network() {
  local networks
  networks=$(docker network ls --quiet --filter "label=com.docker.compose.project=$1")
  # shellcheck disable=SC2086 # one word for each network
  [ -z "$networks" ] || docker network rm $networks >/dev/null 2>&1 ||
    say "the network of $1 was not removed, because other containers, such as those of sam local, still use it"
}

has_docker() { docker info >/dev/null 2>&1; }
has_compose() { docker compose version >/dev/null 2>&1; }

# has_images IMAGE… pulls missing images, and reports whether all are there.
has_images() {
  local image
  for image in "$@"; do
    docker image inspect "$image" >/dev/null 2>&1 && continue
    say "pulling $image" >&2
    docker pull "$image" >&2 || return 1
  done
}

# need_docker IMAGE… exits with a message if something that containers need is missing.
need_docker() {
  has_docker || die "RUNNER=docker, but no Docker engine answers: start it, or try RUNNER=host"
  has_compose || die "RUNNER=docker, but docker compose 2 is missing, https://docs.docker.com/compose/install: install it, or try RUNNER=host"
  has_images "$@" || die "RUNNER=docker, but there is no image $* and it cannot be pulled: try RUNNER=host"
}

# outside_brokers LIST prints a list of brokers, unless containers take it to mean the Kafka of the compose project.
# They do so if it names only that Kafka, or localhost: see COUNTER_LOCALHOST_BROKERS in docs/reference/settings.md.
outside_brokers() {
  local broker brokers
  local bundled='^(kafka://)?(localhost|127\.[0-9.]+|0\.0\.0\.0|\[::1?\]|kafka\.broker\.[123]\.local)?(:[0-9]+)?$'
  read -ra brokers <<<"$(tr 'A-Z,;\n' 'a-z   ' <<<"$1")"
  for broker in ${brokers[@]+"${brokers[@]}"}; do
    [[ $broker =~ $bundled ]] || { printf '%s\n' "$1"; return; }
  done
}

# has_kafka_volume PROJECT… reports whether the Kafka of any of the projects has data.
has_kafka_volume() {
  local project
  for project; do
    ! docker volume inspect "${project}_kafka" >/dev/null 2>&1 || return 0
  done
  return 1
}

# resume_brokers chooses three brokers if the user has not chosen, and only that project's Kafka has data.
resume_brokers() {
  if [ -z "${BROKERS:-}" ] && has_kafka_volume "${fleets[1]}" && ! has_kafka_volume "${fleets[0]}"; then export BROKERS=3; fi
}

# brokers_for_containers prints the user's own brokers, if containers use those. A bare docker compose ignores
# KAFKA_BROKER_URL, so that name does not move a fleet whose counts are in the bundled Kafka.
brokers_for_containers() {
  local list=${KAFKA_BROKERS:-}
  [ -n "$list" ] || has_kafka_volume "${fleets[@]}" || list=${KAFKA_BROKER_URL:-}
  outside_brokers "$list"
}

# note_skipped_brokers warns of brokers that containers skip.
note_skipped_brokers() {
  [ -z "$(brokers_for_containers)" ] || return 0
  if [ -n "${KAFKA_BROKERS:-}" ]; then
    say "in containers, KAFKA_BROKERS=$KAFKA_BROKERS means the bundled Kafka; for another one on this machine, add RUNNER=host"
  elif [ -n "$(outside_brokers "${KAFKA_BROKER_URL:-}")" ]; then
    say "containers ignore KAFKA_BROKER_URL, and use the bundled Kafka; for your own, set KAFKA_BROKERS=$KAFKA_BROKER_URL"
  fi
}

# inline_certificates replaces the paths in the TLS settings with the text of their files. A mount would not do: the
# containers' user may not read a private key. A system's bundle is too long for a variable, and the images have one.
inline_certificates() {
  local name text
  for name in COUNTER_KAFKA_TLS_{CA,CERT,KEY}; do
    [ -f "${!name:-}" ] || continue
    text=$(<"${!name}")
    ((${#text} > 100000)) || export "$name=$text"
  done
}
