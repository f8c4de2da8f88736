#!/usr/bin/env bash
# Runs golangci-lint, whose rules are in .golangci.yml:  scripts/build/go.sh scripts/test/lint-go.sh [PACKAGE…]
# The linter's version is pinned here, and not in go.mod, because the programs need none of its 200 modules.
# The linter is built once, with this machine's go, into dist/tools/.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

version=v2.15.0
linter=dist/tools/golangci-lint-$version
# A linter that was built with an older go refuses code that needs a newer go.
built_with() { go version "$linter" 2>/dev/null | cut -d ' ' -f 2; }
if [ "$(built_with)" != "$(go env GOVERSION)" ]; then
  mkdir -p dist/tools
  # Replace GOFLAGS: it may contain -modfile, and "go install PACKAGE@VERSION" refuses that flag.
  GOFLAGS=-buildvcs=false CGO_ENABLED=0 GOBIN=$PWD/dist/tools scripts/build/progress.sh \
    "building golangci-lint $version; this takes about five minutes, and is needed only once" \
    go install -v "github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$version"
  mv dist/tools/golangci-lint "$linter"
fi
lint=("$PWD/$linter" run --max-issues-per-linter 0 --max-same-issues 0)
[ $# = 0 ] || exec "${lint[@]}" "$@"
"${lint[@]}" ./...
cd scripts/release/image # a module of its own, which a -modfile in GOFLAGS does not fit
GOFLAGS=-buildvcs=false "${lint[@]}" ./...
