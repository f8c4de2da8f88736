#!/usr/bin/env bash
# Runs docker compose as make does:  scripts/run/compose.sh ARGUMENT…
#
#   BROKERS     1 (docker-compose.yml) or 3 (deploy/docker/three.yml); by default, as many as the running fleet has
#
# The script sets variables that a compose file cannot compute: the version and commit of the images, the version of
# Kafka that the volumes need, the text of certificates, and whether somebody has created the network main-net by hand.
# Compose must use such a network as it is, and never remove it.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/fleet.sh
root=$PWD
. deploy/kafka/nodes.sh

network=${NETWORK:-main-net}
project=$(fleet_project)
files=(--file "$(fleet_file "$project")")

# With --file, Compose does not look for an override file. Like Compose, use none for three brokers.
for override in {,docker-}compose.override.{yml,yaml}; do
  [[ -e $override && $project == "${fleets[0]}" ]] || continue
  files+=(--file "$override")
  break
done
export KAFKA_PORT_2=${KAFKA_PORT_2:-$((port + 1))} KAFKA_PORT_3=${KAFKA_PORT_3:-$((port + 2))}

# Compose labels each network that it creates. So a network without the label was created by hand.
if label=$(docker network inspect --format '{{index .Labels "com.docker.compose.network"}}' "$network" 2>/dev/null); then
  [ "$label" = main-net ] || export NETWORK_IS_MINE=true
fi

# In a git repository, the version and commit come from git.
if git rev-parse --git-dir >/dev/null 2>&1; then
  VERSION=${VERSION:-$(git describe --tags --always --dirty)}
  COMMIT=${COMMIT:-$(git rev-parse HEAD)}
  export VERSION COMMIT
fi

if [[ " $* " == *" up "* && " $* " != *" --no-deps "* ]]; then
  [ -n "${KAFKA_VERSION:-}" ] || fit_version volumes_are_newer "$project"
  export KAFKA_VERSION=$version
  mkdir -p "${volume_mark%/*}"
  : >"$volume_mark"
fi
if [[ " $* " == *" up "* ]]; then
  mkdir -p "${containers_mark%/*}"
  : >"$containers_mark"
fi
inline_certificates

exec docker compose --project-name "$project" "${files[@]}" "$@"
