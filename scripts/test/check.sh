#!/usr/bin/env bash
# Checks everything that can be checked without running the programs:  scripts/build/go.sh scripts/test/check.sh
# All steps run, even if one fails. The last line and the exit status show whether any step failed.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit 1
. scripts/lib/process.sh

failed=()
# step NAME COMMAND…
step() {
  local name=$1
  shift
  say "$name"
  "$@" || failed+=("$name")
}

formatted() {
  local files
  files=$(find . \( -name node_modules -o -path ./dist -o -path ./data \) -prune -o -name '*.go' -exec gofmt -l {} +) || return 1
  [ -z "$files" ] || { say "gofmt -w is needed for:" "$files"; return 1; }
}

# in_module FOLDER COMMAND… runs a command with the committed go.mod of a module. It ignores the environment variable
# GOFLAGS, because scripts/build/go.sh may have set that variable to select the generated file dist/go.mod.
in_module() {
  (cd "$1" && GOFLAGS=$(GOFLAGS='' go env GOFLAGS) "${@:2}")
}

step format formatted
step vet go vet ./...
step lint scripts/test/lint-go.sh
step tidy in_module . go mod tidy -diff
step "image: tidy" in_module scripts/release/image go mod tidy -diff
step "image: tests" in_module scripts/release/image go test -count 1 .
step shell scripts/test/lint.sh shell
step python scripts/test/lint.sh python
step javascript scripts/test/lint.sh javascript
step linters scripts/test/lint_test.sh
step paths scripts/test/paths_test.sh
step tiers scripts/test/tiers_test.sh
step building scripts/build/build_test.sh
step starting scripts/run/start_test.sh
step settings scripts/run/env_test.sh
step installing scripts/build/install_test.sh
step "one server" scripts/test/one_server_test.sh
step architecture go test ./internal/lint ./internal/manual
[ ${#failed[@]} = 0 ] || die "make check: failed: ${failed[*]}"
say "all checks passed"
