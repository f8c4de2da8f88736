# shellcheck shell=bash
# Notices programs and stores that belong to another Kafka, and prints the commands that move them.
# scripts/run/start.sh sources this file.

# kafka_of PROGRAM prints the Kafka that a program was started on. It fails if the program is not started.
kafka_of() {
  local used name
  if [ "$runner" = docker ]; then
    used=$(setting_of "$1" KAFKA_BROKERS) || return
    used=$(outside_brokers "$used")
    say "${used:-the bundled Kafka}"
    return
  fi
  name=$(on_host "$1" | sed -n 1p)
  [ -n "$name" ] && cat "$RUN/$name.kafka" 2>/dev/null
}

# members prints the processors that Kafka knows. Two addresses of one cluster give the same list.
members() { { dist/counter status 2>/dev/null || true; } | sed -n '/^PROCESSOR/,/^$/s/ .*//p'; }

# check_kafka PROGRAM exits if the program is started on another Kafka than $kafka.
check_kafka() {
  local used
  used=$(kafka_of "$1") && [ "$used" != "$kafka" ] || return 0
  say "$1 was started on $used, not on $kafka." >&2
  if [ "$1" != processor ] && [ "$(kafka_of processor)" = "$kafka" ]; then
    die "The processors have moved already. To follow them, run:"$'\n\n'"    make stop-$1 $(start_again "$1")"$'\n'
  fi
  refuse_move "To stay, set KAFKA_BROKERS back. If both are the same cluster, leave out the command that deletes the stores."
}

# check_refusal LOG exits if a processor has refused its stores. otherOrigin in origin.go gives that error its code.
check_refusal() {
  grep -m 1 -F '[code=foreign_stores]' <<<"$1" >&2 || return 0
  say "The processors' stores belong to another Kafka, or to other topics." >&2
  refuse_move "To stay, run make stop-processor, and set KAFKA_BROKERS and the topics back."
}

# start_arguments PROGRAM… prints the arguments for make that start the programs on $kafka. They repeat the settings
# that may have been arguments themselves.
start_arguments() {
  printf 'start-%s ' "$@"
  printf RUNNER=%s "$runner"
  ((count == 1)) || printf ' N=%d' "$count"
  [ -z "$given_brokers" ] || printf " KAFKA_BROKERS='%s'" "$given_brokers"
  [ "$runner" = docker ] || return 0
  [ -z "${PUBLISH_ON:-}" ] || printf ' PUBLISH_ON=%s' "$PUBLISH_ON"
  [[ -n $outside || $project = "${fleets[0]}" ]] || printf ' BROKERS=3'
}

# start_again PROGRAM… is start_arguments, and keeps the address to which a gateway's container sends likes.
start_again() {
  local page
  start_arguments "$@"
  [[ $runner == docker && $* == *gateway* ]] && page=$(setting_of gateway COUNTER_PAGE_API) || return 0
  printf " COUNTER_PAGE_API='%s'" "$page"
}

# refuse_move HOW-TO-STAY prints the commands that move all programs to $kafka, and exits. It does not run them,
# because KAFKA_BROKERS may be a mistake, and the stores may be the last copy of the counts.
refuse_move() {
  local each programs=(processor) stop="make stop-gateway stop-api stop-processor" delete="" back=""
  for each in api gateway; do
    if [ "$each" = "$asked" ] || kafka_of $each >/dev/null; then programs+=("$each"); fi
  done
  if [ "$runner" = host ]; then
    delete="rm -rf $(printf %q "$state")/processor-*"
  else
    # Once the bundled brokers are stopped, make uses the project for one broker, which may have old stores too.
    for each in "${fleets[@]/%/_processors}"; do
      ! docker volume inspect "$each" >/dev/null 2>&1 || delete="${delete:-docker volume rm} $each"
    done
    [ -z "$outside" ] || stop+=" stop-kafka"
    [[ -z $outside ]] || ! docker volume inspect "${fleets[1]}_kafka" >/dev/null 2>&1 || back=" BROKERS=3"
  fi
  {
    printf 'To move to %s, run:\n\n' "$kafka"
    printf '    %s\n' "$stop" ${delete:+"$delete"} "make $(start_again "${programs[@]}")"
    say
    say "The old counts stay in the old Kafka, and a gateway with a folder sets its history aside there."
    say "To take the counts along, first make a backup: see \"Leaving the bundled Kafka\" in docs/running.md."
    say "If the old Kafka has lost its data, keep the stores: they are the last copy."
    say "$1"
    say "To return later, set KAFKA_BROKERS back, and make start-processor RUNNER=$runner$back prints the commands."
  } >&2
  exit 1
}
