#!/usr/bin/env bash
# Tests the whole deployment. Compose starts a fleet of containers with its own ports, network and volumes. Likes are
# sent through all three entry points at once: the Lambda in SAM, the Lambda in serverless offline, and the API in a
# container. Meanwhile, one processor is killed with -9. The judge (test/chaos/judge) reads all topics from their first
# record on, recounts the likes, and compares its counts with the likes that were acknowledged. The script also checks
# the totals that the two gateways show.
# platform/ has the other checks: the images of both architectures, recorded events, an outage, Prometheus,
# other Kafkas, counter-sql, the chores of the history, and the first like in a fresh clone.
# The script first applies the manifests to a Kubernetes API server, which needs no Docker. It then runs
# make check-platform, and the Go tests of features that the containers do not exercise. At the end, it lists the checks
# that this machine could not run.
#   LIKES  likes to send through each entry point (150)
# Needs Linux, for GNU's programs and a current bash.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
export AWS_EC2_METADATA_DISABLED=true # or AWS's tools would ask the cloud's metadata service for keys

scripts/test/check-platform.sh apiserver

need() { command -v "$1" >/dev/null || die "make test-platform needs $1: $2"; }
need docker "a Docker engine with compose 2, https://docs.docker.com/engine/install"
docker info >/dev/null 2>&1 || die "make test-platform needs a Docker engine, and none answers: start it, on Debian with systemctl start docker or dockerd"
docker compose version >/dev/null 2>&1 || die "make test-platform needs docker compose 2, https://docs.docker.com/compose/install"
export DOCKER_BUILDKIT=1 # the Dockerfile needs it, and before version 23 Docker does not use it unasked
docker build --help >/dev/null || die "make test-platform needs docker build with BuildKit, https://docs.docker.com/go/buildx"
need curl "apt-get install curl"

dir=$(mktemp -d)
RUN=$dir
unset KAFKA_BROKERS "${!COUNTER_@}" # or the containers would use the Kafka of this shell
likes=${LIKES:-150}
settle=90 # seconds for the last window (ten panes of two seconds) to become final, even on a slow machine
export FLEET=distributed-counter-test-$$ NETWORK=counter-test-$$ SUBNET=172.31.$(($$ % 256)).0/24 ENV_FILE=$dir/env BROKERS=1
. scripts/lib/fleet.sh
. scripts/test/platform/images.sh
. scripts/test/platform/api.sh
. scripts/test/platform/monitoring.sh
compose() { scripts/run/compose.sh --file "$dir/loopback.yml" --progress quiet "$@"; }
echo 'networks: {main-net: {driver_opts: {com.docker.network.bridge.host_binding_ipv4: 127.0.0.1}}}' >"$dir/loopback.yml"

untried=("AWS, the nodes and operators of Kubernetes, and Grafana: see \"What is untested\" in docs/reference/guarantees.md")
untried() { untried+=("$1"); }
[ -n "${CRDS:-}" ] || untried "the fields of Strimzi's resources: CRDS is not set, see CONTRIBUTING.md"

# take VARIABLE… sets each variable to a different free port.
taken=()
take() {
  local name port
  for name in "$@"; do
    port=$((RANDOM % 10000 + 20000))
    while [[ " ${taken[*]} " == *" $port "* ]] || tcp_answers 127.0.0.1 $port; do port=$((port + 1)); done
    taken+=("$port")
    export "$name=$port"
  done
}
take KAFKA_PORT API_PORT GATEWAY_1_PORT GATEWAY_2_PORT PROMETHEUS_PORT sam_port offline_port lambda_port
cat >"$ENV_FILE" <<'EOF'
MODE=prod
COUNTER_PANE=2s
EOF

cleanup() {
  local status=$? name
  for name in sam offline; do [ ! -e "$RUN/$name.pid" ] || process_stop $name 20 >/dev/null; done
  exec 3>&-
  if [ $status != 0 ]; then
    for name in sam offline; do [ ! -e "$RUN/$name.log" ] || { say "-- $name"; tail -5 "$RUN/$name.log"; }; done
    compose logs --tail 15 2>/dev/null || true
    for name in $(docker ps --all --quiet --filter "label=emulated=$FLEET"); do docker logs --tail 15 "$name"; done
    compose unpause kafka 2>/dev/null || true
  fi
  remove_emulated
  compose --profile '*' down --volumes --timeout 30 >/dev/null 2>&1 || say "the test's fleet was left behind; this command removes it: docker compose -p $FLEET down --volumes"
  rm -rf "$dir"
}
trap cleanup EXIT

# await MESSAGE COMMAND… repeats a command until it succeeds. After two minutes, it ends the test with the message.
await() {
  local begin=$SECONDS
  until "${@:2}"; do
    ((SECONDS - begin < 120)) || die "$1"
    sleep 0.5
  done
}

# door NAME URL waits until an entry point answers.
door() {
  local begin=$SECONDS
  await "$1 does not answer at $2" curl -sf --max-time 10 -o /dev/null "$2/videos/metadata"
  say "$1 answers at $2 after $((SECONDS - begin)) s"
}

# The last four video ids have special characters. They arrive unchanged only if
# each entry point decodes the URL's path exactly once.
videos=(93f98662-8907-4f43-bb4c-280501481046 platform-a platform-b platform-c platform-d platform-e a+b 100% a%41 猫)
declare -A encoded=([100%]=100%25 [a%41]=a%2541 [猫]=%E7%8C%AB)

# send NAME URL sends likes one after the other, and logs each answer for the judge.
send() {
  local i video status answer
  for ((i = 0; i < likes; i++)); do
    # Every second like is for the first video.
    video=${videos[$((i % 2 * (1 + i / 2 % (${#videos[@]} - 1))))]}
    status=$(curl -s --max-time 15 -o "$dir/$1.body" -w '%{http_code}' -X POST "$2/videos/${encoded[$video]:-$video}/likes") || status=000
    case $status in
      200) if grep -qF "\"$video\"" "$dir/$1.body"; then answer=acknowledged; else answer=unknown; fi ;;
      4*) answer=refused ;;
      *) answer=unknown ;;
    esac
    printf '%s %s %s\n' "$(date +%s%3N)" $answer "$video" >>"$dir/answers.$1"
  done
}

# The function total prints the total that the gateway on port $1 shows for the video $2.
total() { curl -sf "http://localhost:$1/videos/${encoded[$2]:-$2}/likes" | sed -n 's/.*"total":\([0-9]*\).*/\1/p'; }

# The function "shows" reports whether the gateway on port $1 shows the total $3 for the video $2.
shows() { [ "$(total "$1" "$2")" = "$3" ]; }

# The call "beside COMMAND [FLAG…]" runs COMMAND in a shell as root, in the process namespace of the Docker host.
# Our images have no shell, so the command runs in Kafka's image. Each FLAG is passed to docker run.
beside() {
  local broker
  broker=$(fleet_containers "$FLEET" kafka | sed -n 1p)
  docker run --rm --pid host --user 0 --entrypoint bash "${@:2}" "$(docker inspect --format '{{.Config.Image}}' "$broker")" -c "$1"
}

# The function "volumes" prints the names of all Docker volumes.
volumes() { docker volume ls --quiet | sort; }

volumes >"$dir/volumes"
# This step also downloads sam. If sam were downloaded later, the test could time out while it waits for sam to answer.
scripts/test/check-platform.sh
# These tests cover the Lambda's metrics, log, secret and ids. They also cover alerts, dashboards, traces, and reading
# from a broker in the reader's own zone.
CGO_ENABLED=0 go test ./functions ./internal/settings ./internal/testing/manual ./deploy/grafana ./standalone/stack \
  -run 'Lambda(Metrics|Log|With|Counts)|RecordedEvents|KafkaSecret|KafkaRack|Alerts|Dashboards|Monitoring|InATrace'
command -v "${PROMTOOL:-promtool}" >/dev/null || untried "the tests of the alerts, and the dashboards' queries: promtool is missing"

say "building and starting the fleet, after $SECONDS s"
scripts/build/lambda.sh "$(uname -m)" dist/sam-local/videos
scripts/build/lambda.sh own dist/offline/videos
go build -o dist/judge ./test/chaos/judge/cmd/judge
build_images
compose up --detach --wait kafka || die "Kafka did not come up"

# The judge starts before the processors, because it must read every record before a processor can delete that record.
# (Processors delete the repartition records that they no longer need.)
# The judge reads its standard input from a named pipe. When all likes have been sent, the script closes the pipe, so
# that the judge goes on to its verdict.
mkfifo "$dir/end"
dist/judge -brokers "localhost:$KAFKA_PORT" -answers "$dir/answers" -pane 2s -grace 5s -slack 10s -wait ${settle}s \
  <"$dir/end" >"$dir/verdict" 2>&1 &
judge=$!
exec 3>"$dir/end"

compose up --detach --wait --wait-timeout 300 || die "the fleet did not come up"
say "the fleet is up after $SECONDS s"
for service in processor api gateway-1 gateway-2; do check_container $service; done
compose --profile monitoring up --detach prometheus || die "Prometheus did not come up"

process_start sam scripts/run/sam.sh --port "$sam_port" 3>&-
process_start offline env "KAFKA_BROKERS=localhost:$KAFKA_PORT" scripts/run/serverless.sh --httpPort "$offline_port" --lambdaPort "$lambda_port" 3>&-
door "the API in a container" "http://localhost:$API_PORT/dev"
door "sam local start-api" "http://localhost:$sam_port"
door "serverless offline" "http://localhost:$offline_port/dev"
invoke_events
check_prometheus

say "sending $likes likes through each entry point"
senders=()
send api "http://localhost:$API_PORT/dev" & senders+=($!)
send sam "http://localhost:$sam_port" & senders+=($!)
send offline "http://localhost:$offline_port/dev" & senders+=($!)

sleep 5
victim=$(fleet_containers "$FLEET" processor | sed -n 1p)
replica=$(docker inspect --format '{{slice .Name 1}}' "$victim")
pid=$(docker inspect --format '{{.State.Pid}}' "$victim")
# Do not use "docker kill": Docker would not restart the container after that.
beside "kill -9 $pid"
say "$replica (pid $pid) was killed with -9 while likes were being sent"
wait "${senders[@]}"
begin=$SECONDS
until [ "$(docker inspect --format '{{.State.Health.Status}} {{.State.Pid}}' "$victim")" != "healthy $pid" ] &&
  [ "$(docker inspect --format '{{.State.Health.Status}}' "$victim")" = healthy ]; do
  ((SECONDS - begin < 120)) || die "$replica did not come back"
  sleep 0.5
done
say "$replica is healthy again, restarted $(docker inspect --format '{{.RestartCount}}' "$victim") time"

# From here on, all programs run undisturbed. Once the judge has read the line "calm", it requires that later windows
# become final on time. Some of the likes sent below fall into those windows.
echo calm >&3
likes=30 send api "http://localhost:$API_PORT/dev"
sleep 5
likes=30 send sam "http://localhost:$sam_port"
cat "$dir"/answers.* >"$dir/answers"
for name in api sam offline; do
  say "$name: $(cut -d' ' -f2 "$dir/answers.$name" | sort | uniq -c | sed 's/^ *//' | paste -sd, | sed 's/,/, /g')"
done

say "the judge:"
exec 3>&-
wait $judge && status=0 || status=$?
cat "$dir/verdict"
[ "$status" = 0 ] || die "not every like was counted exactly once: see above"
compose run --rm counter audit || die "counter audit does not agree with the judge"

for video in "${videos[@]}"; do
  want=$(grep -c " acknowledged $video\$" "$dir/answers")
  most=$((want + $(grep -c " unknown $video\$" "$dir/answers" || true)))
  one=$(total "$GATEWAY_1_PORT" "$video") two=$(total "$GATEWAY_2_PORT" "$video")
  if [ "$one" != "$two" ] || ((one < want || one > most)); then
    die "$video: the gateways show the totals $one and $two, want equal totals between $want and $most"
  fi
done
for port in "$GATEWAY_1_PORT" "$GATEWAY_2_PORT"; do curl -sf "http://localhost:$port/" | grep -qi '<!doctype html>' || die "the gateway on port $port does not serve the web page"; done
say "both gateways serve the page, and their totals match the acknowledged likes"

outage "http://localhost:$API_PORT/dev" "http://localhost:$sam_port"
for name in sam offline; do process_stop $name 20 >/dev/null; done

begin=$SECONDS
docker stop "$victim" >/dev/null
[ "$(docker inspect --format '{{.State.ExitCode}}' "$victim")" = 0 ] || die "$replica did not end by SIGTERM with status 0"
say "$replica stopped with status 0, $((SECONDS - begin)) s after SIGTERM"

compose up --detach --wait --scale processor=3 || die "the fleet does not scale to three processors"
mapfile -t replicas < <(fleet_containers "$FLEET" processor)
[ ${#replicas[@]} = 3 ] || die "${#replicas[@]} processors are running after --scale processor=3, want 3"
# The lock file in each processor's folder contains the id of the container that uses the folder.
beside 'cat /data/*/lock' --volumes-from "${replicas[0]}" | cut -d ' ' -f 2 | sort >"$dir/folders"
held=$(printf '%s\n' "${replicas[@]}" | sort | comm -12 - "$dir/folders" | wc -l)
[ "$held" = 3 ] ||
  die "only $held of three processors have their own folder; the lock files contain: $(paste -sd' ' "$dir/folders")"
say "after --scale, three processors are running, each with a folder of its own"

count_emulated

compose --profile '*' down --volumes --timeout 30 || die "the fleet did not stop"
left=$(docker ps --all --quiet --filter "label=com.docker.compose.project=$FLEET"; docker network ls --quiet --filter "name=$NETWORK"; volumes | comm -13 "$dir/volumes" -)
[ -z "$left" ] || die "docker compose down left behind: $left"
say "docker compose down left no container, network or volume behind"
scripts/test/platform/kafka.sh
scripts/test/platform/sql.sh
scripts/test/platform/history.sh
scripts/test/platform/first-like.sh docker
printf 'not tried: %s\n' "${untried[@]}"
say "make test-platform: passed in $SECONDS s"
