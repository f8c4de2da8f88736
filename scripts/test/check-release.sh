#!/usr/bin/env bash
# Runs the checks that guard the core, one piece after the other:  scripts/test/check-release.sh [PATTERN]
# PATTERN is a regular expression that selects pieces by name, such as seeds or Upgrade. Each piece takes up to 15
# minutes. One that has passed is not run again until the code changes, so a run goes on where the last one stopped.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

seeds=200 seeds_in_a_piece=20
upgrades=(TestUpgrade TestWideUpgrade TestBrokerUpgrade)
on_three_brokers=(TestMovedLeaders TestLeaders TestTrimOnThreeBrokers TestHoldUpsOnThreeBrokers TestUncleanElection
  TestHaltedBroker TestDamagedReplica TestResizeOfADamagedReplica TestAllBrokersKilled TestLostMarkers
  TestBrokersDiskFull TestRemediesOnThreeBrokers TestReplaceBroker)
# shellcheck disable=SC2207 # one word for each piece
pieces=($(seq -f seeds-%g 1 $seeds_in_a_piece $seeds) "${upgrades[@]}" "${on_three_brokers[@]}" TestErasedWhileAway)

# fingerprint prints a checksum of what the pieces compile and start.
fingerprint() {
  git ls-files -z --cached --others --exclude-standard -- '*.go' go.mod go.sum deploy/kafka |
    { xargs -0 cksum 2>/dev/null || true; } | sort | cksum | cut -d ' ' -f 1 # git also lists deleted files
}

# run PIECE
run() {
  local test=(scripts/build/go.sh go test -buildvcs=false -vet=off -count 1 -timeout 29m -v)
  case $1 in
    seeds-*)
      GOGC=400 "${test[@]}" -tags synctests,pebblegozstd,checkloans ./test/simulation \
        -run '^Test(Simulation|Likers|CarelessOperator|GatewayCrashesWithABacklog)$' \
        -args -first "${1#seeds-}" -seeds $seeds_in_a_piece
      ;;
    *) "${test[@]}" ./test/chaos -run "^$1\$" -args -kafka -long ;;
  esac
}

# has_passed LOG succeeds if a test has passed. go test also succeeds if it has skipped the test, or has found none.
has_passed() { grep -q '^--- PASS' "$1"; }

selected=$(printf '%s\n' "${pieces[@]}" | grep -E -- "${1:-.}") || die "no piece matches $1: the pieces are ${pieces[*]}"
results=dist/check-release/$(fingerprint)
mkdir -p "$results"
failed=()
for piece in $selected; do
  [ ! -e "$results/$piece.passed" ] || continue
  begin=$SECONDS log=$results/$piece.log
  say "== $piece: the output goes to $log"
  if run "$piece" >"$log" 2>&1 </dev/null && has_passed "$log"; then
    mv "$log" "$results/$piece.passed"
    say "== $piece: passed in $((SECONDS - begin)) s"
  else
    failed+=("$piece")
    tail -n 30 "$log"
    say "== $piece: FAILED after $((SECONDS - begin)) s"
  fi
done

left=()
for piece in "${pieces[@]}"; do [ -e "$results/$piece.passed" ] || left+=("$piece"); done
say "$((${#pieces[@]} - ${#left[@]})) of ${#pieces[@]} pieces have passed on this code."
[ ${#left[@]} = 0 ] || say "These are left: ${left[*]}"
[ ${#failed[@]} = 0 ] || die "make check-release: failed: ${failed[*]}"
