# shellcheck shell=bash
# Waits for a program that is starting, as a process or in a container. scripts/run/start.sh sources this file.

# note_no_processor names the remedy for an API or a gateway that may be waiting for its topics.
note_no_processor() {
  [[ $asked != processor && -z $(on_host processor)$(fleet_containers "$project" processor) ]] || return 0
  say "no processor runs here; if the topics are missing, $asked waits for one: run make start-processor" >&2
}

# await NAME waits until a program is ready, and now and then says why it is not. The caller defines the functions
# is_ready, is_running and last_lines.
await() {
  local deadline=$((SECONDS + wait)) report=$((SECONDS + 10)) why
  until why=$(is_ready 2>&1 >/dev/null); do
    if ! is_running; then
      check_refusal "$(last_lines)"
      die "$(last_lines)"$'\n'"$1 exited during startup: see above; after changing a setting, run make stop-$asked first"
    fi
    ((SECONDS < deadline)) || die "$why"$'\n'"$1 is not ready after $wait s, but is still running and may become ready later; log: make logs"
    if ((SECONDS >= report)); then
      report=$((SECONDS + 30))
      say "waiting for $why" >&2
      note_no_processor
      [ "$runner" = docker ] || kafka_answers || say "no Kafka answers at $(brokers)yet: start yours, correct KAFKA_BROKERS, or run make start-kafka" >&2
    fi
    sleep 0.2
  done
}
