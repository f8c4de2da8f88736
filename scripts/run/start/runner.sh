# shellcheck shell=bash
# Decides where a program and the bundled Kafka run, and which brokers the program gets. scripts/run/start.sh sources
# this file.

# may_start_kafka reports whether the settings mean the bundled Kafka, and it is stopped. Whoever names its address in
# the shell may mean a broker of their own that is still starting. So a first start waits for that, until $wait is over.
may_start_kafka() {
  needs_bundled_kafka || return 1
  [[ -z ${BROKERS:-} && (-n ${KAFKA_BROKERS:-} || " ${TYPED:-} " == *" KAFKA_BROKER_URL "*) ]] || return 0
  [ ! -e $joined ] || return 1
  [[ -n ${WAITED:-} || "${AS_IN_FILE:-} " == *" KAFKA_BROKERS "* ]] || has_kafka_volume "${fleets[@]}" ||
    { has_host_data && [ -e "$state/processor-1" ]; }
}

# choose_runner PROGRAM sets $runner to "docker" or "host", according to RUNNER.
choose_runner() {
  runner=${RUNNER:-auto}
  case $runner in
    auto)
      runner=host
      [ -z "$(on_host "$1")" ] || return 0
      [[ $1 != eraser || -z $(on_host processor) ]] || return 0
      if [ -n "$(fleet_containers "$project" kafka)$(fleet_containers "$project" processor)$(fleet_containers "$project" "$1")" ]; then
        ! has_compose || runner=docker
      elif [[ $1 == processor && ${FOREGROUND:-} != 1 ]] && may_start_kafka; then
        runner=$(deploy/kafka/start.sh runner)
      fi
      ;;
    docker) need_docker golang:1.27-bookworm ;;
    host) ;;
    *) die "RUNNER=$runner: expected docker, host or auto" ;;
  esac
}

# plan_kafka PROGRAM sets $kafka_runner to where the bundled Kafka has to be started for a program on the host, if at
# all. It exits if that is impossible, or would leave the existing counts behind.
plan_kafka() {
  kafka_runner=""
  [[ $runner == host && $1 != api && $1 != eraser && -z $(fleet_containers "$project" kafka) ]] && may_start_kafka || return 0
  if [ "$1" = gateway ]; then
    [ -n "$(on_host gateway)" ] || say "no Kafka answers at $(brokers)yet, and the gateway needs it: run make start-processor" >&2
  elif [[ -e $joined && -n $(on_host processor) ]]; then
    die "the processors' Kafka does not answer: start it again, or move to the bundled one with make stop-processor start-processor"
  elif has_kafka_volume "${fleets[@]}" && ! { [ "${RUNNER:-}" = host ] && has_host_data; }; then
    kafka_runner=docker
  elif [ -e "$volume_mark" ] && ! has_host_data && ! has_docker; then
    die "Kafka has its data in Docker, which does not answer: start Docker, or begin an empty Kafka with make start-kafka RUNNER=host"
  else
    need_java
    kafka_runner=host
  fi
}

# brokers_of_three sets KAFKA_BROKERS, and the defaults of deploy/docker/three.yml, if Kafka has three brokers.
brokers_of_three() {
  [ -z "${KAFKA_BROKERS:-}" ] || return 0
  [[ ${KAFKA_BROKER_URL:-localhost:9094} == *localhost:9094 ]] || names_bundled_kafka || return 0
  [ "${BROKERS:-}" = 3 ] || [ -e "$(folder 2)/kafka.pid" ] || [ -n "$(fleet_containers "${fleets[1]}" kafka)" ] || return 0
  export KAFKA_BROKERS=localhost:$port,localhost:$((port + 1)),localhost:$((port + 2)) COUNTER_REPLICATION=${COUNTER_REPLICATION:-3}
  [ "$asked" = api ] || return 0
  set -a
  . deploy/docker/three.env
  set +a
}

# on_bundled_kafka reports whether the settings mean the bundled Kafka, and it runs.
on_bundled_kafka() { names_bundled_kafka && [ "$(nodes_running)$(fleet_containers "$(fleet_project)" kafka)" != 0 ]; }

# kafka_answers reports whether any broker takes a connection.
kafka_answers() {
  local broker
  for broker in $(brokers); do
    ! tcp_answers "${broker%:*}" "${broker##*:}" || return 0
  done
  return 1
}
