# shellcheck shell=bash
# Compares the environment of a container with the one that Compose would give it, from whichever file or variable.
# Source this file after settings.sh. "docker compose config --hash" would not do: many versions leave out env_file.
#
# An environment is printed as lines of NAME=value. A value keeps JSON's escapes, so it never spans lines.

# same_escapes undoes the escapes that Compose's JSON has, and Docker's lacks.
same_escapes() { sed -e 's/\\u003c/</g' -e 's/\\u003e/>/g' -e 's/\\u0026/\&/g'; }

# compose_environment SERVICE prints the environment that make would give to a new container. For our own programs,
# call fit_for_fleet first. It fails if Compose cannot read its files, whose faults a start shows anyway.
compose_environment() {
  case $1 in
    kafka*) scripts/run/compose.sh config --format json </dev/null ;;
    *) fleet_settings "$1" | scripts/run/compose.sh --file - config --format json ;;
  esac 2>/dev/null | awk -F '"' -v service="$1" '
    /^    "/ { ours = $2 == service }
    /^      [^ ]/ { inside = ours && $2 == "environment" }
    inside && /^        "/ {
      value = substr($0, length($1 $2) + 6)
      if (!sub(/",?$/, "", value)) value = "" # null
      gsub(/[$][$]/, "$", value) # Compose doubles each
      print $2 "=" value
    }' | same_escapes
}

# inspected_environment ID prints the environment of a container or an image.
inspected_environment() {
  docker inspect --format '{{range .Config.Env}}{{println (json .)}}{{end}}' "$1" | sed -n 's/^"\(.*\)"$/\1/p' | same_escapes
}

# image_environment ID prints what a container has from its image. Docker may drop an image when a newer one takes its
# name.
image_environment() {
  inspected_environment "$(docker inspect --format '{{.Image}}' "$1")" 2>/dev/null ||
    inspected_environment "$(docker inspect --format '{{.Config.Image}}' "$1")" 2>/dev/null
}

# differing_names WANTED HAS prints the names whose values differ in two environments. An empty value counts as none,
# and of two values the later one counts. Docker adds the proxies of its own configuration to each container.
differing_names() {
  printf '%s\n' "$1" "=" "$2" | awk -F = '
    $0 == "=" { second = 1; next }
    second && $1 ~ /_(PROXY|proxy)$/ && !($1 in names) { next }
    { names[$1]; value[second + 0, $1] = substr($0, length($1) + 2) }
    END { for (name in names) if (value[0, name] "" != value[1, name] "") print name }' | LC_ALL=C sort
}

# outdated_settings PROGRAM ID prints the name of each setting that a new container would have with another value,
# after a space. It leaves out the settings that only our other programs read.
outdated_settings() {
  local service wanted name
  service=$(docker inspect --format '{{index .Config.Labels "com.docker.compose.service"}}' "$2")
  wanted=$(compose_environment "$service") || return 0
  for name in $(differing_names "$(image_environment "$2")"$'\n'"$wanted" "$(inspected_environment "$2")"); do
    case $name in
      SHELL_* | GIVEN_SETTINGS) continue ;; # these only carry other settings
      # config/.env may also have the variables of counter-sql, Compose and make.
      DATABASE_URL | *_PORT | KAFKA_PORT_? | KAFKA_VERSION | PUBLISH_ON | NETWORK | SUBNET | RUNNER | BROKERS | N) continue ;;
      KAFKA_BROKERS) [ -n "$(outside_brokers "$(sed -n 's/^KAFKA_BROKERS=//p' <<<"$wanted")")" ] || continue ;;
    esac
    if reads "$1" "$name" || ! is_setting "$name"; then printf ' %s' "$name"; fi
  done
}

# unshared_settings prints the names of the settings that say where likes go, and that processors take from a file
# that only Compose reads. A Lambda would then store likes where nobody counts them.
unshared_settings() {
  local wanted default name value
  wanted=$(compose_environment processor) || return 0
  for default in KAFKA_BROKERS= COUNTER_PREFIX= \
    VIDEO_EVENTS_INGESTION_TOPIC_NAME=video_clicks_ingestion VIEWER_INTENTS_TOPIC_NAME=viewer_intents; do
    name=${default%%=*}
    value=$(sed -n "s/^$name=//p" <<<"$wanted")
    [[ -z $value || $name=$value == "$default" || -n ${!name:-} || "${AS_IN_FILE:-} " == *" $name "* ]] || printf ' %s' "$name"
  done
}
