#!/usr/bin/env bash
# Runs the checks that take too long for each change:  scripts/test/nightly.sh [STEP…]
# No step depends on another. All steps run, even if one fails. Variables such as PKG, SEEDS, FUZZTIME and DURATION
# reach the targets that the steps call:  make test-nightly STEPS="fuzz soak" FUZZTIME=10s DURATION=10m
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit 1
. scripts/lib/process.sh

steps=(tests nocgo clients browsers platform fresh kafka network upgrade release one-server containers kubernetes newest-go simulate outages claims fuzz kafka-long soak)

# run STEP
run() {
  # The clock gives each night its own range of seeds. The ranges do not overlap below 86,400 seeds a night.
  local first go
  first=$(date +%s)
  case $1 in
    tests) # with new cases for the property tests, and new kinds of damage to stores
      RAPID_SEED=0 make test-all &&
        scripts/build/go.sh go test -tags checkloans ./processor/internal/rocks -run '^TestDamageIsDetected$' -args -damageseed "$first"
      ;;
    nocgo) scripts/test/check-nocgo.sh ;;
    clients) make test-clients ;;
    browsers) make build && scripts/build/web.sh browsers ;;
    platform) make check-platform && scripts/test/platform/first-like.sh host ;;
    fresh) # All of these packages except ./likes use other code if cgo is off.
      STORE=auto PKG="./likes ./processor/state ./standalone/stack" scripts/test/try-fresh.sh pure ;;
    kafka) make test-kafka ;;
    network) make test-network ;;
    upgrade) make test-upgrade ;;
    release) make release VERSION=v0.0.0-nightly && make test-release VERSION=v0.0.0-nightly ;;
    one-server) make test-one-server ;;
    containers) make test-platform ;;
    kubernetes) scripts/test/kubernetes-kind.sh ;;
    newest-go) # Without this tag, github.com/cockroachdb/swiss refuses a Go that its authors have not tried.
      go=$(scripts/test/go-release.sh newest) && GOTOOLCHAIN=$go TEST_TAGS=untested_go_version make test-all
      ;;
    simulate) # After nine simulated days, the embedded broker's data must have stopped growing.
      scripts/build/go.sh go test ./standalone/internal/broker -run '^TestFastForward$' -v -count 1 -timeout 1h -args -days 9 &&
        scripts/build/go.sh go test -tags checkloans ./processor/window -run '^TestModel$' -count 1 -args -first "$first" &&
        make simulate FIRST="$first"
      ;;
    outages) # From one night to the next, each step of a command meets the next kind of outage.
      scripts/build/go.sh go test -tags synctests,pebblegozstd,checkloans ./counter -run '^TestOutages$' -v -count 1 -timeout 3h \
        -args -outages 0 -outageseed $((first / 86400))
      ;;
    claims) scripts/build/go.sh go test -tags synctests,pebblegozstd,checkloans ./gateway/internal/store -run '^TestClaims$' -timeout 1h -args -claims 500 ;;
    fuzz) make fuzz ;;
    kafka-long) make test-kafka-long ;;
    soak) make soak ;;
  esac
}

[ $# -gt 0 ] || set -- "${steps[@]}"
for step in "$@"; do
  [[ " ${steps[*]} " == *" $step "* ]] || die "there is no nightly step $step: expected some of ${steps[*]}"
done
failed=()
for step in "$@"; do
  begin=$SECONDS result=passed
  printf '\n== nightly step %s\n' "$step"
  run "$step" || { result=FAILED && failed+=("$step"); }
  say "== nightly step $step: $result after $((SECONDS - begin)) s"
done
[ ${#failed[@]} = 0 ] || die "some steps failed; repeat them with: make test-nightly STEPS=\"${failed[*]}\""
