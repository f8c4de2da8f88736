# shellcheck shell=bash
# This file has the checks of the API's entry points, such as the API's container and the Lambda under AWS SAM. The load
# test is not in this file. scripts/test/test-platform.sh sources this file.
# Needs Linux, for GNU's programs and a current bash.

# invoke_events runs "sam local invoke" with each Lambda event in functions/events. Each event sends one like.
# invoke_events logs that like as acknowledged, so that the judge (test/chaos/judge) expects the like in the counts.
invoke_events() {
  local event sam=sam
  command -v sam >/dev/null || sam=dist/sam/bin/sam
  for event in functions/events/*.json; do
    SAM_CLI_TELEMETRY=0 env -u KAFKA_BROKERS "$sam" local invoke --config-file "$PWD/samconfig.toml" \
      --template-file dist/sam-local/videos.yaml --docker-network "$NETWORK" --event "$event" >"$dir/invoked" 2>&1 3>&- ||
      die "sam local invoke failed for $event: $(cat "$dir/invoked")"
    grep -qE '"statusCode": ?200' "$dir/invoked" ||
      die "the Lambda did not answer $event with status 200: $(cat "$dir/invoked")"
    printf '%s acknowledged %s\n' "$(date +%s%3N)" "${videos[0]}" >>"$dir/answers.events"
  done
  say "sam local invoke: each event in functions/events got status 200"
}

# The function "refuses" reports whether the API at the URL $1 refuses a like without waiting for Kafka. It checks the
# text of the answer instead of the response time, because that time depends on the machine.
refuses() { [[ $(curl -s --max-time 15 -X POST "$1/videos/outage/likes") == *"Kafka has stored no likes for a while"* ]]; }

# The function "accepts" sends a like to the API at the URL $1, and reports whether the like was stored.
accepts() { curl -sf --max-time 15 -o /dev/null -X POST "$1/videos/outage/likes"; }

# The function "healthy" fails if any container of the fleet is unhealthy. A container that was paused stays unhealthy
# until its next health check.
healthy() {
  local ids
  mapfile -t ids < <(fleet_containers "$FLEET")
  [[ $(docker inspect --format '{{json .State}}' "${ids[@]}") != *'"Status":"unhealthy"'* ]]
}

# outage URL… pauses the broker, and checks that the API at each URL begins to refuse likes without waiting for Kafka.
# It then resumes the broker, and checks that each API takes likes again.
outage() {
  local url pid waiting=()
  compose pause kafka
  for url in "$@"; do
    await "$url still waits for Kafka instead of refusing likes at once" refuses "$url" &
    waiting+=($!)
  done
  for pid in "${waiting[@]}"; do wait "$pid"; done
  compose unpause kafka
  for url in "$@"; do await "$url takes no likes after the outage" accepts "$url"; done
  await "not all containers are healthy after the outage" healthy
  say "while the broker was halted, likes were refused at once; now they are taken again"
}
