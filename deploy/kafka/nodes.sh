# shellcheck shell=bash
# Runs Kafka brokers as processes of this machine, from Kafka's own jars. Source this file after process.sh; do not run
# it. $root must be the folder of the repository.

# docker-compose.yml has the same two versions. docs/reference/brokers.md says why they differ.
version=${KAFKA_VERSION:-4.2.2}
newest=4.4.0
host=${KAFKA_HOST:-127.0.0.1}
port=${KAFKA_PORT:-9094}
controller_port=${KAFKA_CONTROLLER_PORT:-$((port - 1))}
data=${KAFKA_DATA:-$root/data/kafka}
jars=$root/dist/kafka/$version
profile=

# folder N prints the folder with the data, log and pid of broker N.
folder() { if [ "$1" = 1 ]; then printf '%s\n' "$data"; else printf '%s-%d\n' "$data" "$1"; fi; }

# nodes_running prints the number of running brokers.
nodes_running() {
  local i RUN count=0
  for i in 1 2 3; do
    RUN=$(folder $i)
    ! process_pid kafka >/dev/null || count=$((count + 1))
  done
  printf '%d\n' $count
}

# The function "brokers" prints each broker that the settings name as HOST:PORT, followed by a space.
brokers() {
  local list=${KAFKA_BROKERS:-${KAFKA_BROKER_URL:-${COUNTER_KAFKA_ADDR:-localhost:$port}}}
  list=${list//kafka:\/\//}
  # shellcheck disable=SC2086 # a list of words
  printf '%s ' ${list//,/ }
}

# names_bundled_kafka reports whether the settings name no other brokers than those of make start-kafka.
names_bundled_kafka() {
  local here='(localhost|127\.0\.0\.1)?'
  [[ $(brokers) =~ ^$here:$port\ ($here:($((port + 1))|$((port + 2)))\ )*$ ]]
}

# needs_bundled_kafka reports whether the settings mean the bundled Kafka, and nothing serves in its place.
needs_bundled_kafka() { names_bundled_kafka && [ "$(nodes_running)" = 0 ] && ! tcp_answers 127.0.0.1 "$port"; }

# has_host_data reports whether a broker has data on this machine, outside of Docker.
has_host_data() { [[ -e $data/topics || -e $data-2/topics || -e $data-3/topics ]]; }

# note_host_data warns if a Kafka that starts in Docker leaves counts behind on the host.
note_host_data() {
  ! has_host_data || say "warning: the Kafka in Docker does not have the counts in $data; for those, use RUNNER=host" >&2
}

# nodes_of_data prints how many brokers wrote the Kafka data on this machine. If there is no data, it prints $BROKERS
# (default 1). It fails if $BROKERS is set to another number, because a cluster of another size cannot reuse the data.
nodes_of_data() {
  local have=${BROKERS:-1}
  if [ -e "$(folder 2)/topics" ] || [ -e "$(folder 3)/topics" ]; then have=3; elif [ -e "$(folder 1)/topics" ]; then have=1; fi
  [ "${BROKERS:-$have}" = "$have" ] || die "the data in $data was written with BROKERS=$have: delete it with make clean-data, or name another folder with KAFKA_DATA="
  printf '%d\n' "$have"
}

# is_newer FOLDER… reports whether a broker's data needs Kafka 4.3 or newer: whether its log of metadata sets the
# feature metadata.version to 30 (octal 036) or more. docker-compose.yml repeats this check.
is_newer() {
  local each
  for each; do cat "$each"/__cluster_metadata-0/*.{checkpoint,log} || true; done 2>/dev/null |
    LC_ALL=C tr -d '\000\200-\377' |
    LC_ALL=C grep -c $'\021metadata.version[\036-\176]' | grep -qvx 0 # a lone grep -q would break the pipe
}

# volumes_are_newer PROJECT is like is_newer, for the brokers of a compose project.
volumes_are_newer() {
  local volume image mounts=()
  for volume in "$1"_kafka{,-2,-3}; do
    ! docker volume inspect "$volume" >/dev/null 2>&1 || mounts+=(--volume "$volume:/brokers/$volume:ro")
  done
  [ ${#mounts[@]} != 0 ] || return
  image=$(docker image ls --quiet apache/kafka | sed -n 1p) # any version will do, so avoid a download
  docker run --rm --network none "${mounts[@]}" --entrypoint bash "${image:-apache/kafka:$version}" \
    -c "$(declare -f is_newer); is_newer /brokers/*"
}

# fit_version COMMAND… switches to the newest Kafka if COMMAND reports data that $version cannot read. It exits instead
# if the user has chosen the version.
fit_version() {
  case $version in 3.* | 4.[012].*) "$@" || return 0 ;; *) return 0 ;; esac
  [ -z "${KAFKA_VERSION:-}" ] ||
    die "Kafka $version cannot read the data that a newer Kafka wrote here: set KAFKA_VERSION=$newest, or unset it"
  say "the existing data needs Kafka $newest" >&2
  version=$newest jars=$root/dist/kafka/$newest
}

# settings_of N BROKERS fills the array $settings with the settings that broker N needs wherever it runs: on the host
# or in a container.
# docker-compose.yml and deploy/docker/three.yml repeat these settings, except for the settings about zones.
settings_of() {
  local copies=$2 in_sync=$((($2 + 1) / 2))
  settings=(
    node.id="$1"
    process.roles=broker,controller
    controller.listener.names=CONTROLLER
    listener.security.protocol.map=INTERNAL:PLAINTEXT,OUTSIDE:PLAINTEXT,CONTROLLER:PLAINTEXT
    # With one broker, nothing can be replicated. With three brokers, one may fail.
    default.replication.factor="$copies"
    min.insync.replicas=$in_sync
    offsets.topic.replication.factor="$copies"
    transaction.state.log.replication.factor="$copies"
    transaction.state.log.min.isr=$in_sync
    share.coordinator.state.topic.replication.factor="$copies"
    share.coordinator.state.topic.min.isr=$in_sync
    # By default, Kafka's internal topics for offsets and transactions have fifty partitions each. On a laptop, creating
    # so many partitions would take most of the startup time.
    offsets.topic.num.partitions=4
    transaction.state.log.num.partitions=4
    group.initial.rebalance.delay.ms=0
    # An idle controller would write and sync an empty record twice a second.
    metadata.max.idle.interval.ms=0
    num.partitions=3
    # Our programs create the topics themselves, with the right settings. A mistyped name must not create a topic.
    auto.create.topics.enable=false
  )
  # No other broker has a copy, so each write goes to the disk before it is acknowledged.
  [ "$copies" != 1 ] || settings+=(log.flush.interval.messages=1)
  [ "$copies" = 1 ] || settings+=(
    # Three brokers are in three zones. A client that names its zone reads from the broker in that zone.
    "broker.rack=zone-$1"
    replica.selector.class=org.apache.kafka.common.replica.RackAwareReplicaSelector
    # The others stop waiting for a vanished broker by the time its session ends, and not after 30 seconds.
    request.timeout.ms=6000
    socket.connection.setup.timeout.ms=1500
    socket.connection.setup.timeout.max.ms=1500
  )
}

# prepare N BROKERS formats the folder of broker N if the folder is new, and sets $command to the broker's command line.
prepare() {
  local i folder own control voters="" id host=$host controllers flags
  read -ra controllers <<<"${KAFKA_HOSTS:-127.0.0.1 127.0.0.1 127.0.0.1}"
  [ -z "${KAFKA_HOSTS:-}" ] || host=${controllers[$1 - 1]}
  folder=$(folder "$1") own=$((port + $1 - 1)) control=$((controller_port - $1 + 1))
  for ((i = 1; i <= $2; i++)); do voters+=${voters:+,}$i@${controllers[i - 1]}:$((controller_port - i + 1)); done
  settings_of "$1" "$2"
  [ -z "${KAFKA_SETTINGS:-}" ] || settings+=("$(<"$KAFKA_SETTINGS")") # of two values, Kafka takes the later one
  settings+=(
    "log.dirs=$folder/topics"
    inter.broker.listener.name=OUTSIDE
    "controller.quorum.voters=$voters"
    "listeners=OUTSIDE://$host:$own,CONTROLLER://${controllers[$1 - 1]}:$control"
    "advertised.listeners=OUTSIDE://$host:$((${KAFKA_ADVERTISED_PORT:-$port} + $1 - 1))"
  )
  mkdir -p "$folder"
  chmod 700 "$folder" 2>/dev/null || true # topics have viewers' ids; some file systems know no modes
  printf '%s\n' "${settings[@]}" >"$folder/server.properties"
  read -ra flags <<<"${KAFKA_JAVA_FLAGS:--Xms256m -Xmx${KAFKA_HEAP:-1g} -XX:+UseG1GC}"
  local java=(java "${flags[@]}" -cp "$jars/*"
    -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -Dorg.slf4j.simpleLogger.showDateTime=true
    "-Dorg.slf4j.simpleLogger.dateTimeFormat=yyyy-MM-dd HH:mm:ss.SSS"
    -Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info)
  if [ ! -e "$folder/topics/meta.properties" ]; then
    # All brokers share the cluster's id: a broker that lost its disk takes the id from another broker's folder.
    id=$({ cat "$data"/topics/meta.properties "$data"-*/topics/meta.properties 2>/dev/null || true; } | sed -n 's/^cluster.id=//p' | sed -n 1p)
    [ -n "$id" ] || id=$(head -c 16 /dev/urandom | base64 | tr '+/' 'ab' | tr -d '=')
    "${java[@]}" kafka.tools.StorageTool format -t "$id" -c "$folder/server.properties" >"$folder/format.log" 2>&1 ||
      { tail -5 "$folder/format.log" >&2; die "Kafka could not format $folder/topics: see above"; }
  fi
  command=("${java[@]}" kafka.Kafka "$folder/server.properties")
}

need_java() {
  local install="apt-get install default-jre-headless maven" java
  [[ $OSTYPE != darwin* ]] || install="brew install --cask temurin && brew install maven"
  java=$(java -version 2>&1 | sed -n 's/.*version "\([0-9]*\).*/\1/p') || java=
  [ "${java:-0}" -ge 17 ] || die "Kafka needs Docker, or Java 17 or newer (found: ${java:-none}): $install"
  [ -e "$jars" ] || command -v mvn >/dev/null || die "Kafka needs Docker, or Maven to fetch its jars: $install"
}

# The function "fetched" reads Maven's output, and prints the progress every five seconds.
fetched() {
  local line files=0 shown=$SECONDS
  while IFS= read -r line; do
    [[ $line != *"Downloaded from "* ]] || files=$((files + 1))
    if ((SECONDS - shown >= 5)); then
      shown=$SECONDS
      say "  $files files fetched"
    fi
  done
}

# fetch_jars downloads Kafka's jars into the folder $jars, unless that folder exists. It creates the folder atomically,
# since two tests may call fetch_jars at the same time. $profile selects more jars from pom.xml.
fetch_jars() {
  [ ! -e "$jars" ] || return 0
  say "fetching Kafka $version (${profile:-45 MB}) with Maven, once"
  mkdir -p "$root/dist/kafka"
  local new
  new=$(mktemp -d "$jars.XXXXXX")
  mvn -B -f "$root/deploy/kafka/pom.xml" dependency:copy-dependencies -Dkafka.version=$version ${profile:+"-P$profile"} \
    -DincludeScope=runtime -DoutputDirectory="$new" 2>&1 | tee "$new/log" | fetched ||
    { tail -15 "$new/log" >&2; rm -rf "$new"; die "Maven could not fetch Kafka: see above. The cause may be a proxy, or a certificate that Java does not trust"; }
  chmod 755 "$new"
  [ -e "$jars" ] || mv "$new" "$jars"
  rm -rf "$new"
}
