#!/usr/bin/env bash
# Checks what would be deployed, without deploying it:  scripts/test/check-platform.sh [STEP…]
#   sam         lints template.yaml, and checks what AWS's translator makes of it, and what each kind of build uploads
#   checkov     scans template.yaml for security risks, except those in deploy/lambda/checkov.yaml. Fetches 220 MB once
#   serverless  tests the plugin that runs the Lambda, and checks what "serverless package" makes of serverless.yml
#   viewers     sends the likes of a viewer and a guest through SAM's router and emulator, and through serverless
#               offline, to the embedded broker. It needs Linux, but no Docker
#   compose     checks docker-compose.yml and deploy/docker/three.yml, as docker compose reads them. If docker
#               compose is missing, the library compose-go reads the files instead
#   kubernetes  builds deploy/kubernetes with kustomize, and checks the result against the schemas and the programs
#   types       decodes deploy/kubernetes strictly into the Go types of Kubernetes. It compiles these types once
#   zones       checks that the programs embed the newest rules of time zones
#   apiserver   applies deploy/kubernetes to a real Kubernetes API server on loopback. It runs only if it is named
# If steps are named, sam leaves out the rarer ways to build and deploy, unless SLOW_TESTS=1 is set.
# All steps run, even if one fails. The exit status shows whether any step failed.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit 1
. scripts/lib/process.sh
. scripts/lib/python.sh
export AWS_EC2_METADATA_DISABLED=true # or AWS's tools would ask the cloud's metadata service for keys

if [ $# = 0 ]; then
  set -- sam checkov serverless viewers compose kubernetes types zones
  export SLOW_TESTS=1
fi

# The function risks runs checkov. The version is pinned, because the rules differ between versions.
risks() (
  need_venv dist/tools/checkov checkov==3.4.20
  dist/tools/checkov/bin/checkov --config-file deploy/lambda/checkov.yaml
)

# The function viewers fetches the tools before the test starts them, so that the test does not time out meanwhile.
viewers() {
  local emulator
  emulator=$(scripts/run/sam.sh emulator) && chmod +x "$emulator" && scripts/run/serverless.sh check &&
    scripts/build/lambda.sh own dist/offline/videos &&
    CGO_ENABLED=0 go test ./standalone/stack -run TestViewersThroughTheLambda -count 1 -args -emulator "$emulator"
}

# The function apiserver installs Kubernetes' programs and etcd, and runs the test that starts them.
apiserver() {
  local release=1.34.3
  local folder=${KUBERNETES_BIN:-$PWD/dist/tools/kubernetes-$release/bin} program
  if [ -z "${KUBERNETES_BIN:-}" ] && [ ! -e "$folder/complete" ]; then
    if ! command -v micromamba >/dev/null; then
      say "the step apiserver needs kube-apiserver, kubectl and etcd: install micromamba (https://mamba.readthedocs.io), which then fetches them, or set KUBERNETES_BIN to a folder that has them" >&2
      return 1
    fi
    say "fetching Kubernetes $release and etcd from conda-forge into ${folder%/bin}, once"
    rm -rf "${folder%/bin}"
    micromamba create --yes --quiet --prefix "${folder%/bin}" --override-channels --channel conda-forge \
      "kubernetes-server=$release" "kubernetes-client=$release" etcd && touch "$folder/complete" || return
  fi
  for program in "$folder"/{kube-apiserver,kubectl,etcd} openssl; do
    command -v "$program" >/dev/null || { say "the step apiserver needs $program, which is missing" >&2; return 1; }
  done
  PATH=$folder:$PATH scripts/run/sam.sh python deploy/kubernetes/apiserver_test.py --verbose
}

failed=()
for step in "$@"; do
  case $step in
    # -B writes no bytecode into deploy/lambda, which the step serverless may be copying.
    sam) scripts/run/sam.sh python -B -m unittest discover --verbose --start-directory deploy/lambda --pattern '*_test.py' || failed+=(sam) ;;
    checkov) risks || failed+=(checkov) ;;
    serverless) scripts/run/serverless.sh test || failed+=(serverless) ;;
    viewers) viewers || failed+=(viewers) ;;
    compose) scripts/run/sam.sh python deploy/docker/compose_test.py || failed+=(compose) ;;
    kubernetes) scripts/run/sam.sh python -m unittest discover --start-directory deploy/kubernetes --pattern 'kubernetes*_test.py' || failed+=(kubernetes) ;;
    types) scripts/run/sam.sh python deploy/kubernetes/decode_test.py || failed+=(types) ;;
    zones) scripts/run/sam.sh python scripts/release/zones.py --check || failed+=(zones) ;;
    apiserver) apiserver || failed+=(apiserver) ;;
    *) die "$step: expected sam, checkov, serverless, viewers, compose, kubernetes, types, zones or apiserver" ;;
  esac
done
[ ${#failed[@]} = 0 ] || die "scripts/test/check-platform.sh: failed: ${failed[*]}"
say "these steps found no problems: $*"
