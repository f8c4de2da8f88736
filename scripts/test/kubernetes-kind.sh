#!/usr/bin/env bash
# Builds the images, and runs "make test-kubernetes" on a new cluster of kind, which it deletes afterwards.
# Needs Linux.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

for tool in docker kind kubectl; do command -v $tool >/dev/null || die "$0 needs $tool, which is missing"; done
dir=$(mktemp -d)
export KUBECONFIG=$dir/kubeconfig KIND_CLUSTER_NAME=likes-test-$$ IMAGES=distributed-counter TAG=test
trap 'kind delete cluster; rm -rf "$dir"' EXIT
kind create cluster --wait 5m
for program in processor functions gateway counter; do
  DOCKER_BUILDKIT=1 docker build --file deploy/docker/Dockerfile --target $program --tag $IMAGES/$program:$TAG .
  kind load docker-image $IMAGES/$program:$TAG
done
make test-kubernetes
