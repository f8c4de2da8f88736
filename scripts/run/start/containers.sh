# shellcheck shell=bash
# Starts a program in containers of the compose project. scripts/run/start.sh sources this file.

# containers_of SERVICE prints the ids of a service's containers, running or not, in both projects.
containers_of() {
  local fleet
  for fleet in "${fleets[@]}"; do fleet_containers "$fleet" "$1" --all; done
}

# setting_of SERVICE NAME prints a setting of one of the service's containers. It fails if there is no container.
setting_of() {
  local id
  id=$(containers_of "$1" | sed -n 1p)
  [ -n "$id" ] && docker inspect --format '{{range .Config.Env}}{{println .}}{{end}}' "$id" | sed -n "s/^$2=//p"
}

# program_of SERVICE prints the name of a service's program, which is also that of its image.
program_of() {
  case $1 in
    api) say functions ;;
    eraser) say counter ;;
    *) say "${1%-1}" ;;
  esac
}

# build_image SERVICE shows all steps only of a first build, and of one that fails. Of a later build, it shows what the
# steps print, such as the compiler's progress. Cached steps print nothing.
build_image() {
  local steps line printed='^#[0-9]+ [0-9]+\.[0-9]+ (.*)'
  # Each build asks the registry about a base image that Docker has not pulled under its name.
  has_images golang:1.27-bookworm || true
  if ! docker image inspect "distributed-counter/$(program_of "$1")" >/dev/null 2>&1; then
    say "building the image of $1: several minutes the first time"
    scripts/run/compose.sh build "$1"
    return
  fi
  say "updating the image of $1"
  {
    steps=$(scripts/run/compose.sh --progress plain build "$1" 2>&1 | while IFS= read -r line; do
      say "$line"
      [[ ! $line =~ $printed ]] || say "${BASH_REMATCH[1]}" >&3
    done) || { say "$steps" >&2; return 1; }
  } 3>&1
}

# start_brokers starts the bundled Kafka. Compose replaces a stopped broker whose settings have changed, and keeps its
# volume. It stops waiting as soon as a container is unhealthy, so a Kafka that still runs may only be slow.
start_brokers() {
  local services=(kafka)
  [ "$project" = "${fleets[0]}" ] || services+=(kafka-2 kafka-3)
  scripts/run/compose.sh --progress quiet up --detach --wait "${services[@]}" </dev/null ||
    [ -n "$(fleet_containers "$project" kafka --filter status=running --filter status=paused)" ] ||
    die "Kafka did not start: see make logs"
}

# in_fleet SERVICE [N] starts containers of a service of the compose project until N are running (by default 1).
# Running containers stay as they are, even if there are more than N.
in_fleet() {
  local flags=(--detach --no-recreate --remove-orphans) count=${2:-1} wait=${START_WAIT:-600} program running id restarts
  program=$(program_of "$1")
  running=$(fleet_containers "$project" "$1" | awk 'END { print NR }')
  if ((running < count)); then
    build_image "$1" || die "the image of $1 could not be built: see above"
    say "starting $1 on $kafka"
    note_no_processor
    # Compose would start a stopped container again, with its old settings.
    for id in $(fleet_containers "$project" "$1" --filter status=exited --filter status=created); do docker rm "$id" >/dev/null; done
  else
    count=$running
  fi
  # If any Kafka broker is running, leave Kafka as it is: do not start a broker that is stopped.
  [ -n "$outside$(fleet_containers "$project" kafka)" ] || start_brokers
  fleet_settings "$1" | scripts/run/compose.sh --file - --progress quiet up "${flags[@]}" --scale "$1=$count" --no-deps "$1" ||
    die "the containers of $1 did not start: see above and make logs"
  record_services "$1" kafka
  is_ready() { docker exec "$id" "$program" healthcheck; }
  is_running() { [ "$(docker inspect --format '{{.State.Status}} {{.RestartCount}}' "$id")" = "running $restarts" ]; }
  last_lines() { docker logs --tail 10 "$id" 2>&1; }
  running=$(fleet_containers "$project" "$1") || die "Docker does not answer anymore"
  for id in $running; do
    restarts=$(docker inspect --format '{{.RestartCount}}' "$id")
    await "$1 in container $id"
  done
  say "$1: ready, $count in containers; log: make logs"
}

# note_page_api says where the page of the gateway's container sends likes, and how to change that.
note_page_api() {
  local api
  api=$(setting_of gateway-1 COUNTER_PAGE_API)
  say "the page sends likes to $api"
  [ "$api" = "${COUNTER_PAGE_API:=:3001}" ] ||
    say "if your API or sam local is at $COUNTER_PAGE_API: make stop-gateway start-gateway COUNTER_PAGE_API=$COUNTER_PAGE_API"
}
