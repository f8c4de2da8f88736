# shellcheck shell=bash
# Compares the programs that are running with those that scripts/run/start.sh would start. That script sources this
# file, whose functions use its variables. No message shows the value of a setting, which may be a secret.

code_label=distributed-counter.code # docker-compose.yml gives it to the images

# built_store prints the store that the programs in dist/ were built for.
built_store() { sed -n 's/^store=//p' dist/.store 2>/dev/null || true; }

# record_build NAME notes what a process that has just started was built from.
record_build() { say "$CODE_CKSUM $(built_store)" >"$RUN/$1.build"; }

# compare_code NAME CKSUM FILE warns if a program was built from other code than this folder has. FILE is as old as
# that build. A program that docker compose has built has no CKSUM, so only the times tell.
compare_code() {
  local saved
  [ "$2" != "$CODE_CKSUM" ] || return 0
  saved=$(scripts/run/sources.sh "$asked" newer "$3" |
    awk 'NR <= 3 { printf " %s", $0 } END { if (NR > 3) printf " and %d more", NR - 3 }')
  if [ -n "$2" ]; then
    say "warning: $1 runs other code than this folder has${saved:+; saved since:$saved}"
  elif [ -n "$saved" ]; then
    say "warning: $1 may run older code than this folder has; saved since:$saved"
  fi
}

# name_settings NAME SETTINGS warns of the settings that a running program has not taken, if there are any.
name_settings() { [ -z "$2" ] || say "warning: not applied, because $1 keeps the settings of its start:$2"; }

# edited_service ID prints a few words if a container's service has changed in Compose's files since make first saw the
# container run. It leaves out the settings, which are compared by name, and what does not shape a running container.
edited_service() {
  local service started record now
  service=$(docker inspect --format '{{index .Config.Labels "com.docker.compose.service"}}' "$1")
  read -r record started <<<"$(docker inspect --format '{{.Name}} {{.State.StartedAt}}' "$1")"
  now=$(scripts/run/compose.sh config --no-interpolate --format json </dev/null 2>/dev/null | awk -F '"' -v service="$service" '
    /^  "/ { services = $2 == "services" }
    /^    "/ { ours = services && $2 == service }
    /^      "/ { shapes = $2 !~ /^(environment|env_file|build|deploy|depends_on|profiles)$/ }
    ours && shapes && /^      / { sub(/,$/, ""); print }' | cksum) || return 0
  record=$RUN/${record#/}.service
  if ! grep -qsF "$started " "$record"; then
    mkdir -p "$RUN"
    say "$started $now" >"$record"
  fi
  [ "$(<"$record")" = "$started $now" ] || printf " the edits of %s in Compose's files" "$service"
}

# record_services SERVICE… lets edited_service see the containers that have just started.
record_services() {
  local service id
  for service; do
    for id in $(fleet_containers "$project" "$service"); do edited_service "$id" >/dev/null; done
  done
}

# compare_process NAME
compare_process() {
  local pid cksum="" store="" names=""
  pid=$(process_pid "$1") || return 0
  [ ! -e "$RUN/$1.build" ] || read -r cksum store <"$RUN/$1.build"
  compare_code "$1" "$cksum" "$RUN/$1.pid"
  [ ! -r "/proc/$pid/environ" ] || names=$(changed_settings "$asked" <"/proc/$pid/environ")
  [[ $asked != processor || -z $store || $store == "$(built_store)" ]] || names+=" STORE"
  name_settings "$1" "$names"
}

# compare_container ID
compare_container() {
  local name="$asked in container $1" image built names port
  image=$(docker inspect --format '{{.Image}}' "$1")
  # Docker may drop an image when a newer one takes its name.
  built=$(docker image inspect --format '{{.Created}}' "$image" 2>/dev/null || docker inspect --format '{{.Created}}' "$1")
  mkdir -p "$RUN"
  # A Mac's touch takes no offset from UTC. The checksum still shows other code then, but no file is named.
  touch -d "${built##*$'\n'}" "$RUN/$asked.image" 2>/dev/null || touch "$RUN/$asked.image"
  compare_code "$name" "$(docker inspect --format "{{index .Config.Labels \"$code_label\"}}" "$1")" "$RUN/$asked.image"
  names=$(outdated_settings "$asked" "$1")
  port=$(changed_port "$1")
  [[ "$names " == *"$port "* ]] || names+=$port # a container also has the variables of config/.env
  name_settings "$name" "$names$(edited_service "$1")"
}

# published ID prints the first address at which this machine reaches a container.
published() { docker port "$1" 2>/dev/null | awk 'NR == 1 { print $3 }'; }

# changed_port ID prints the name of the variable for a container's port, if it asks for another port.
changed_port() {
  local address name=API_PORT wanted=${API_PORT:-3000}
  if [ "$asked" = gateway ]; then
    [ "$1" = "$(fleet_containers "$project" gateway-1)" ] || return 0
    name=GATEWAY_1_PORT wanted=${GATEWAY_1_PORT:-8000}
  fi
  address=$(published "$1")
  [[ -z $address || $wanted == 0 || ${address##*:} == "$wanted" ]] || printf ' %s' $name
}

# passing_settings PROGRAM prints the names of the variables that this command was given outside config/.env, and that
# restart_advice does not repeat. Call it before the environment is changed.
passing_settings() {
  local name names=" RUNNER N BROKERS KAFKA_BROKERS PUBLISH_ON COUNTER_PAGE_API "
  for name in ${TYPED:-} $(given_settings); do
    [[ $names != *" $name "* && "${AS_IN_FILE:-} " != *" $name "* ]] || continue
    names+="$name "
    if [[ " ${TYPED:-} " == *" $name "* ]] || reads "$1" "$name"; then printf ' %s' "$name"; fi
  done
}

# restart_advice INSTANCE… prints the command that replaces the running processes or containers. It keeps their
# number, and the address at which they are published.
restart_advice() {
  local count=$count PUBLISH_ON=${PUBLISH_ON:-} address page="" how=run file=""
  [[ $asked != processor || $count -ge $# ]] || count=$#
  if [ "$runner" = docker ] && [ -z "$PUBLISH_ON" ]; then
    address=$(published "$1")
    [[ $address == 127.0.0.1:* ]] || PUBLISH_ON=${address%:*}
  fi
  if [[ $asked == gateway && -n ${COUNTER_PAGE_API:-} && "${AS_IN_FILE:-} " != *" COUNTER_PAGE_API "* ]]; then
    page=" COUNTER_PAGE_API=$(printf %q "$COUNTER_PAGE_API")"
  fi
  [ -z "$passing" ] || how="add your$passing to this command"
  say "to restart, $how: make stop-$asked $(start_arguments "$asked")$page"
  [ "$project" = "${fleets[0]}" ] || file=" --file $(fleet_file "$project")" # with that, Compose reads no override file
  [[ $runner == host || $asked != gateway || -z $(fleet_containers "$project" gateway-2) ]] ||
    say "that leaves gateway-2 stopped; then run: docker compose$file up --detach --no-deps gateway-2"
}

# describe_program prints how the running instances of the program differ from a new one, and how to replace them.
describe_program() {
  local instances each compare=compare_process found
  if [ "$runner" = docker ]; then
    instances=$(fleet_containers "$project" "$asked") compare=compare_container
  else
    instances=$(on_host "$asked")
  fi
  found=$(for each in $instances; do $compare "$each"; done)
  [ -n "$found" ] || return 0
  say "$found"
  # shellcheck disable=SC2086 # one word for each instance
  restart_advice $instances
}

# describe_brokers PROJECT prints the settings that the running brokers have not taken, and how to apply them.
describe_brokers() {
  local id found three=""
  found=$(for id in $(fleet_containers "$1" kafka); do
    name_settings "Kafka in container $id" "$(outdated_settings kafka "$id")$(edited_service "$id")"
  done)
  [ -n "$found" ] || return 0
  [ "$1" = "${fleets[0]}" ] || three=" BROKERS=3"
  say "$found"
  say "to restart Kafka, run: make stop-kafka start-kafka RUNNER=docker$three"
}

# describe_unshared prints the settings that the processors' containers get, and a Lambda does not.
describe_unshared() {
  local names
  names=$(unshared_settings)
  [ -z "$names" ] || say "warning: a Lambda and make watch lack these settings of Compose's files; move them to config/.env:$names"
}

# describe_changes prints all warnings of a start. Processors start the bundled Kafka, so theirs covers it too.
describe_changes() {
  if [ "$asked" = processor ]; then
    if [ "$runner" = host ]; then
      ! names_bundled_kafka || describe_brokers "$(fleet_project)"
    else
      [ -n "$outside" ] || describe_brokers "$project"
      describe_unshared
    fi
  fi
  describe_program
}
