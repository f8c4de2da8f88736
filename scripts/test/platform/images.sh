# shellcheck shell=bash
# This file has the checks of the images. scripts/test/test-platform.sh sources it.
# Needs Linux, for GNU's programs and a current bash.

programs=(processor functions gateway counter counter-sql)
declare -A largest=([processor]=40 [functions]=25 [gateway]=30 [counter]=25 [counter-sql]=25) # MB, unpacked
# These components must be listed in the bill of materials of the program's image, because a vulnerability scanner
# cannot detect them in the executable.
declare -A contains=([processor]=pkg:deb/debian/rocksdb@ [gateway]=pkg:npm/react@)

version=development commit=unknown # outside a git repository
if git rev-parse --git-dir >/dev/null 2>&1; then version=$(git describe --tags --always --dirty) commit=$(git rev-parse HEAD); fi
own=$(docker version --format '{{.Server.Arch}}')
case $own in amd64) other=arm64 emulator=qemu-aarch64-static ;; *) other=amd64 emulator=qemu-x86_64-static ;; esac

# check_image IMAGE PROGRAM ARCHITECTURE checks the user, labels, size, program and bill of materials of an image.
check_image() {
  local got size id part
  got=$(docker image inspect --format '{{.Architecture}} {{.Config.User}}' "$1")
  [ "$got" = "$3 10001:10001" ] || die "$1 has the architecture and user $got, want $3 10001:10001"
  got=$(docker image inspect --format '{{index .Config.Labels "org.opencontainers.image.version"}} {{index .Config.Labels "org.opencontainers.image.revision"}}' "$1")
  [ "$got" = "$version $commit" ] || die "$1 has the version and commit $got, want $version $commit"

  id=$(docker create --platform "linux/$3" "$1")
  docker export --output "$dir/image.tar" "$id"
  docker rm "$id" >/dev/null
  size=$(wc -c <"$dir/image.tar") # do not ask Docker: some container engines report the size of the compressed layers
  ((size < largest[$2] * 1000000)) || die "$1 has $size bytes, and must stay below ${largest[$2]} MB"
  got=$(tar -tf "$dir/image.tar" | grep 'bin/.' | paste -sd' ')
  [ "$got" = "usr/local/bin/$2" ] || die "$1 should have $2 as its only program, but has: $got"
  tar -xOf "$dir/image.tar" sbom.cdx.json >"$dir/sbom"
  for part in pkg:golang/stdlib@ pkg:golang/github.com/twmb/franz-go@ ${contains[$2]:-} "\"$version\""; do
    grep -qF "$part" "$dir/sbom" || die "$1: the bill of materials lacks $part"
  done
  say "$2 for $3: $((size / 1000000)).$((size / 100000 % 10)) MB, $(grep -c '"purl"' "$dir/sbom") parts in its bill of materials"
}

# check_container SERVICE checks a running container.
check_container() {
  local id got
  id=$(fleet_containers "$FLEET" "$1" | sed -n 1p)
  got=$(docker inspect --format '{{.Config.User}} {{.HostConfig.ReadonlyRootfs}} {{.State.Health.Status}} {{.Config.StopSignal}}' "$id")
  [ "$got" = "10001:10001 true healthy SIGTERM" ] || die "$1: user, read-only root, health and stop signal are: $got"
  got=$(docker inspect --format '{{.HostConfig.RestartPolicy.Name}} {{index .HostConfig.LogConfig.Config "max-size"}} {{gt .HostConfig.Memory 0}}' "$id")
  [ "$got" = "unless-stopped 10m true" ] || die "$1: restart policy, log size and \"has a memory limit\" are: $got"
  say "$1 is healthy, does not run as root, has a read-only file system, restarts after a reboot, and has limits for its log and memory"
}

# build_images builds and checks the images of both architectures.
build_images() {
  local program
  compose --profile operator --profile sql build || die "the images could not be built"
  for program in "${programs[@]}"; do
    docker build --quiet --file deploy/docker/Dockerfile --target "$program" --platform "linux/$other" \
      --build-arg "VERSION=$version" --build-arg "COMMIT=$commit" --tag "distributed-counter/$program:$other" . >/dev/null ||
      die "$program for $other could not be built"
    check_image "distributed-counter/$program" "$program" "$own"
    check_image "distributed-counter/$program:$other" "$program" "$other"
  done
}

# emulated PROGRAM [FLAG…] [-- ARGUMENT…] runs an image in the fleet's network. The image is built for $other, the
# architecture that the Docker engine has to emulate. Each FLAG is passed to docker run.
emulated() {
  local program=$1 flags=() command=()
  shift
  while [ $# -gt 0 ] && [ "$1" != -- ]; do flags+=("$1") && shift; done
  if [ -n "$qemu" ]; then
    flags+=(--volume "$qemu:/qemu:ro" --entrypoint /qemu --no-healthcheck)
    command=("/usr/local/bin/$program")
  fi
  docker run --platform "linux/$other" --label "emulated=$FLEET" --network "$NETWORK" --env-file "$ENV_FILE" \
    --env KAFKA_BROKERS=kafka.broker.1.local:9092 "${flags[@]}" "distributed-counter/$program:$other" "${command[@]}" "${@:2}"
}

# remove_emulated removes the containers of the other architecture.
remove_emulated() {
  local id
  for id in $(docker ps --all --quiet --filter "label=emulated=$FLEET"); do docker rm --force "$id" >/dev/null; done
}

# count_emulated replaces the fleet's programs with the images of the other architecture, and checks that these images
# count a like. The images run in the Docker engine's emulator, or in this machine's QEMU if the engine has no emulator.
count_emulated() {
  local qemu="" video=${videos[0]} want
  if ! emulated counter --rm -- --version >/dev/null 2>&1; then
    qemu=$(command -v $emulator) || {
      untried "starting the images for $other: the engine has no emulator, and $emulator (package qemu-user-static) is missing"
      return
    }
  fi
  want=$(($(total "$GATEWAY_1_PORT" "$video") + 1))
  compose stop processor api gateway-1 gateway-2
  emulated processor --detach --env COUNTER_STORE=rocksdb >/dev/null
  emulated functions --detach --publish "127.0.0.1:$API_PORT:3000" --env COUNTER_API_ADDR=:3000 >/dev/null
  emulated gateway --detach --publish "127.0.0.1:$GATEWAY_1_PORT:8000" --env COUNTER_GATEWAY_ADDR=:8000 >/dev/null
  door "the API for $other" "http://localhost:$API_PORT/dev"
  # The like has an idempotency key, so it counts once even if it is sent repeatedly until the API confirms it.
  await "the API for $other takes no like" \
    curl -sf -o /dev/null -X POST -H 'Idempotency-Key: "emulated"' "http://localhost:$API_PORT/dev/videos/$video/likes"
  await "the gateway for $other does not show a total of $want" shows "$GATEWAY_1_PORT" "$video" "$want"
  emulated counter --rm -- audit || die "counter audit failed in the image for $other"
  remove_emulated
  say "in an emulator, the images for $other accepted a like, counted it in RocksDB, showed it and audited it"
}
