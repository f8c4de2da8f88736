#!/usr/bin/env bash
# Runs one tier of the tests:  scripts/build/go.sh scripts/test/test.sh [quick|race|all] PACKAGE…
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

export RAPID_SEED=${RAPID_SEED:-1} # the same cases in every run; 0 draws new ones
if [ "$RAPID_SEED" != 1 ]; then # Go's cache of test results does not notice this variable
  GOFLAGS="$(go env GOFLAGS) -count=1"
  export GOFLAGS
fi
tier=all
case ${1:-} in quick | race | all) tier=$1 && shift ;; esac
programs=$(go list -f '{{if .GoFiles}}{{.ImportPath}}{{end}}' "$@") # go build refuses packages that have only tests
race=""
[ "$tier" = quick ] || [ "$(go env CGO_ENABLED)" != 1 ] || race=-race
# shellcheck disable=SC2086 # $race may be empty, and $programs must be split into words
scripts/build/progress.sh "compiling, before the first test can run" go build -v -tags synctests $race ./scripts/test/gotest ./internal/race $programs
exec go run ./scripts/test/gotest "$tier" "$@"
