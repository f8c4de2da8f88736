#!/usr/bin/env bash
# Verifies the tokens of a real OpenID provider on loopback. The first time, it installs the provider into dist/.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/node.sh

need_node
folder=$PWD/dist/clients/provider
mkdir -p "$folder"
cp internal/http/auth/testdata/provider/* "$folder"
(cd "$folder" && need_packages oidc-provider)
scripts/build/go.sh go test ./internal/http/auth -run TestRealProvider -count 1 -v -args -provider "$folder"
