#!/usr/bin/env bash
# Runs the Lambda with "sam local start-api", in AWS's containers, until Ctrl-C:
#   scripts/run/sam.sh [FLAG…]    passes the flags to sam local start-api
#   scripts/run/sam.sh check      checks the prerequisites
#   scripts/run/sam.sh copy       copies dist/videos.yaml to the name under which a bare "sam local" looks for it
#   scripts/run/sam.sh prepare    builds the Lambda for a bare "sam local", if sam is installed, and names the settings
#                                 that such a sam does not get
#   scripts/run/sam.sh validate   checks template.yaml; needs no Docker
#   scripts/run/sam.sh python …   runs sam's own Python, which has sam's template translator
#   scripts/run/sam.sh emulator   prints the path of sam's Lambda emulator for this machine
# The last three fetch sam if it is missing.
# The Lambda answers at http://localhost:3001, without the stage in the path. Build it first:
#   scripts/build/lambda.sh $(uname -m) dist/sam-local/videos
# The Lambda finds Kafka on the network main-net. Start Kafka with "make start-processor" or "docker compose up".
# A setting in the environment, such as KAFKA_BROKERS, overrides the one that template.yaml gives the Lambda.
#   LAMBDA_RUNTIME  provided.al2 (default) or provided.al2023
#   PORT            3001
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/fleet.sh
. scripts/lib/python.sh
. scripts/lib/settings.sh

release=1.170.0 # the version of sam to fetch; it is pinned because the rules for checking templates vary by version

# need_sam sets $sam to the installed sam if that sam has the version $release, and otherwise to a copy in dist/sam.
need_sam() {
  sam=sam
  [ "$(sam --version 2>/dev/null)" = "SAM CLI, version $release" ] || need_own_sam
}

# need_own_sam sets $sam to the copy in dist/sam.
need_own_sam() {
  sam=dist/sam/bin/sam
  need_venv dist/sam "aws-sam-cli==$release"
}

# need_sams_python sets $python to the Python of sam's own environment. Our programs run in it, so an installed sam
# serves only if its Python has our version.
need_sams_python() {
  need_sam
  if [ "$sam" = sam ]; then
    # The first line names no Python if sam is a binary, or if the path is long or has a space.
    python=$(LC_ALL=C sed -n '1s/^#!//p' "$(command -v sam)")
    [[ ${python##*/} == python* ]] && python_path "$python" >/dev/null && return
    need_own_sam
  fi
  python=$PWD/dist/sam/bin/python
}

# bare_environment prints the variables that a bare "sam local" gives the Lambda, with a zero byte after each. They are
# those of template.yaml, with the shell's value, or else the default.
bare_environment() {
  local name value
  awk '
    function scalar(text) { sub(/^[^:]*: */, "", text); sub(/ +#.*/, "", text); gsub(/^"|"$/, "", text); return text }
    /^  [A-Za-z]/ { item = $1; sub(/:$/, "", item) }
    /^    Default:/ { defaults[item] = scalar($0) }
    item == "VideosFunction" && /^          [A-Z][A-Z0-9_]*:/ {
      print substr($1, 1, length($1) - 1), ($2 == "!Ref" ? defaults[$3] : scalar($0))
    }' template.yaml |
    while read -r name value; do
      [[ -z ${!name+set} || " ${TYPED:-} " == *" $name "* ]] || value=${!name}
      printf '%s=%s\0' "$name" "$value"
    done
}

# note_unapplied warns of the settings that a bare "sam local" lacks. The start has shown the faults of config/.env.
note_unapplied() {
  local note
  note=$(bare_environment | scripts/run/env.sh scripts/run/unapplied.sh sam 2>/dev/null) || true
  [ -z "$note" ] || say "warning: $note" >&2
}

# build_additions TEMPLATE builds the user's functions and layers, if a generated template has any. That also builds
# dist/videos again.
build_additions() {
  grep -q '# from sam build' "$1" && scripts/build/may-rebuild.sh || return 0
  # With cgo, a Go function would need this machine's C library.
  CGO_ENABLED=${CGO_ENABLED:-0} "${sam:-sam}" build --template-file template.yaml
}

network=${NETWORK:-main-net}
has_network() { docker network inspect "$network" >/dev/null 2>&1; }

export SAM_CLI_TELEMETRY=${SAM_CLI_TELEMETRY:-0}
case ${1:-} in
  prepare)
    [ ! -e dist/videos.yaml ] || scripts/run/sam.sh copy
    command -v sam >/dev/null && has_network || exit 0
    trap note_unapplied EXIT # last, and also if the build fails
    if scripts/build/may-rebuild.sh; then
      FOR_LOCAL_USE=1 make -s -C scripts/build/sam rebuild
      build_additions dist/videos.yaml
    else
      say "the Lambda in dist/videos stays as you built it; after an edit, run sam build"
    fi
    exit
    ;;
  copy) # behind a symbolic link, sam would look for the code in the wrong folder
    cp dist/videos.yaml "dist/videos (if missing, run make start-processor build-lambda).yaml"
    if command -v sam >/dev/null && has_docker && ! has_network; then
      say "before sam local, start Kafka and a processor in containers: make start-processor RUNNER=docker"
    fi
    exit
    ;;
  validate)
    need_sam
    exec "$sam" validate --lint --template-file template.yaml
    ;;
  python)
    need_sams_python
    exec "$python" "${@:2}"
    ;;
  emulator)
    need_sams_python
    case $(uname -m) in arm64 | aarch64) architecture=arm64 ;; *) architecture=x86_64 ;; esac
    exec "$python" -c "import samcli, pathlib; print(pathlib.Path(samcli.__path__[0]) / 'local/rapid/aws-lambda-rie-$architecture')"
    ;;
esac

port=${PORT:-3001}
docker info >/dev/null 2>&1 || die "sam local needs Docker, but Docker does not answer: start it, or try make start-serverless"
outside=$(brokers_for_containers)
if ! has_network; then
  [ -n "$outside" ] || die "there is no Docker network $network: make start-kafka RUNNER=docker, or docker compose up, first"
  network=""
fi
[[ " $* " == *" --port "* ]] || ! tcp_answers 127.0.0.1 "$port" || die "port $port is in use: choose another, make start-sam PORT=3005"
sam=sam
command -v sam >/dev/null || need_sam
[ "${1:-}" != check ] || exit 0

build_additions dist/sam-local/videos.yaml
note_skipped_brokers
# sam prefers this variable to the template's parameter KafkaBrokers, but localhost does not work in a container.
export KAFKA_BROKERS=$outside
if [ -z "$outside" ]; then
  unset KAFKA_BROKERS
  [ -n "$(fleet_containers "$(fleet_project)" kafka)" ] || say "no Kafka runs in a container, so likes get 503: make start-processor RUNNER=docker"
fi
unset KAFKA_BROKER_URL
withhold_from_lambda
fit_for_container api
if [ -f "${COUNTER_VIDEOS_FILE:-}" ]; then
  install -m 644 "$COUNTER_VIDEOS_FILE" dist/sam-local/videos/videos.json
  COUNTER_VIDEOS_FILE=/var/task/videos.json
fi

# sam passes on only the variables that its template lists.
template=dist/sam-local/videos-$port.yaml
ours='/^  VideosFunction:/,/^  [^ ]/'
listed=$(sed -n "${ours}p" dist/sam-local/videos.yaml)
for name in $(given_settings); do
  grep -q "^ *$name:" <<<"$listed" || say "          $name: ''"
done >"$template.names"
sed -e "$ours{" -e "/^        Variables:/r $template.names" -e '}' dist/sam-local/videos.yaml >"$template"
exec "$sam" local start-api --config-file "$PWD/samconfig.toml" --template-file "$template" \
  --docker-network "$network" --port "$port" \
  --parameter-overrides "KafkaBrokers=kafka.broker.1.local:9092 LambdaRuntime=${LAMBDA_RUNTIME:-provided.al2}" "$@"
