#!/usr/bin/env bash
# Runs one tier of the tests:  scripts/build/go.sh scripts/test/test.sh [quick|plain|race|all|prepare] PACKAGE…
#   quick  the tests that -short leaves in; ./... then leaves out test/bench/ and scripts/
#   plain  all tests, without the race detector
#   race   the tests that are not too slow for the race detector, with the detector
#   all    the tier "race", and then the tests that it has left out
# With "prepare", it only compiles the tier "race".
# The events of each pass, with the time of each test, go to dist/tests/, or to the folder TEST_EVENTS.
# Package internal/testing/faketime explains the tag synctests. With pebblegozstd, Pebble uses the zstd that the gateway
# ships with, although tests have cgo. Package internal/loan explains checkloans.
# TEST_TAGS adds build tags, also for the programs that tests build.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

export RAPID_SEED=${RAPID_SEED:-1} # the same cases in every run; 0 draws new ones
# Without -buildvcs=false, go runs "git status", which touches .git. Go's cache of test results takes that for a change,
# and runs the tests again that list the repository's root.
GOFLAGS="$(go env GOFLAGS) -buildvcs=false"
# That cache notices neither RAPID_SEED, nor a change of a program that a test builds.
if [ "$RAPID_SEED" != 1 ] || [ -n "${CI:-}" ]; then GOFLAGS+=" -count=1"; fi
export GOFLAGS
export GOGC=${GOGC:-400} # the compiler and the tests trade memory for time
export GORACE=${GORACE:-atexit_sleep_ms=0}
tags=synctests,pebblegozstd,checkloans${TEST_TAGS:+,$TEST_TAGS}
tier=all
case ${1:-} in quick | plain | race | all | prepare) tier=$1 && shift ;; esac
# gotestsum is a tool in go.mod, so that "go mod download" fetches all that the tests need.
scripts/build/progress.sh "building gotestsum: ten seconds the first time" go build -v -o dist/tools/ tool
events=${TEST_EVENTS:-dist/tests}
mkdir -p "$events"
cores=$(getconf _NPROCESSORS_ONLN)
status=0

# pass NAME ARGUMENT… runs go test. Many tests wait for real time to pass, so more of them run at once than there are
# cores. make check vets the packages.
pass() {
  dist/tools/gotestsum --format-hide-empty-pkg --format-icons text --hide-summary skipped --jsonfile "$events/$1.json" -- \
    -tags "$tags" -vet=off -timeout 40m -p $((2 * cores)) "${@:2}" || status=1
}

# compile FLAG… shows the progress of compiling what the tests import. It leaves out programs, because go build would
# link them anew in every run. Errors in test files (-e) are left to go test, which still runs the other packages.
compile() {
  local flags=(-tags "$tags" "$@") imported
  imported=$(go list "${flags[@]}" -e -deps -test \
    -f '{{if and .GoFiles (ne .Name "main") (not .ForTest)}}{{.ImportPath}}{{end}}' "${packages[@]}")
  # shellcheck disable=SC2086 # one word for each package
  scripts/build/progress.sh "compiling, before the first test can run" go build -v "${flags[@]}" $imported
}

# explain_skips says why the quick pass has skipped tests. Package internal/testing/race writes the first reason.
explain_skips() {
  local all slow
  all=$(grep -c '"Action":"skip".*"Test":' "$events/quick.json") || return 0
  slow=$(grep -c '"Output":.*too slow for -short' "$events/quick.json") || true
  ((slow == 0)) || say "Skipped as slow: $slow. \"make test-all\" runs them$left_out."
  ((all == slow)) || say "Skipped for other reasons: $((all - slow)). Most need Apache Kafka (\"make test-kafka\"), a tool or a flag." \
    "Each test's reason is in $events/quick.json."
}

# The packages that take longest start first, so that the others run beside them.
longest='^distributed-counter/(test/simulation|counter|counter/fleet|standalone|standalone/stack|functions|processor/pipeline)$'
listed=$(go list -f '{{if or .TestGoFiles .XTestGoFiles}}{{.ImportPath}}{{end}}' "$@")
[ -n "$listed" ] || { say "there are no tests in $*"; exit 0; }
left_out=""
if [[ $tier == quick && $* == ./... ]]; then
  listed=$(grep -vE '^distributed-counter/(test/bench|scripts)/' <<<"$listed")
  left_out=", and the tests of test/bench/ and scripts/"
fi
# shellcheck disable=SC2207 # import paths have no spaces
packages=($(grep -E "$longest" <<<"$listed" || true) $(grep -vE "$longest" <<<"$listed" || true))

if [ "$tier" = quick ]; then
  compile
  pass quick -short -parallel $((2 * cores)) "${packages[@]}"
  explain_skips
elif [ "$tier" = prepare ]; then
  go list -tags "$tags" -race -export -deps -test "${packages[@]}" >/dev/null # unlike go test, this links nothing
elif [ "$tier" = plain ]; then
  compile
  pass plain "${packages[@]}"
elif [ "$tier" = all ] && [ "$(go env CGO_ENABLED)" != 1 ]; then
  say "testing without the race detector, which needs cgo"
  compile
  pass all "${packages[@]}"
else
  say "testing with the race detector"
  compile -race
  pass race -race "${packages[@]}"
  # race.SkipSlow sets this attribute.
  slow=$(sed -n '/"Key":"tier","Value":"slow"/s/.*"Package":"\([^"]*\)","Test":"\([^"/]*\).*/\1 \2/p' "$events/race.json")
  if [ "$tier" = all ] && [ -n "$slow" ]; then
    say "testing what is too slow for the race detector"
    # shellcheck disable=SC2046 # one word for each package
    pass slow -parallel $((2 * cores)) -run "^($(cut -d ' ' -f 2 <<<"$slow" | sort -u | paste -s -d '|' -))\$" \
      $(printf '%s\n' "${packages[@]}" | grep -Fx "$(cut -d ' ' -f 1 <<<"$slow")")
  fi
fi
exit $status
