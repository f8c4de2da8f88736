#!/usr/bin/env bash
# Measures this checkout against an older commit:
#   scripts/bench/bench-compare.sh OLD WHAT ROUNDS [FLAGS…]
# OLD is a commit. WHAT names the benchmark: throughput, live, pairs, latency, restore, takeover, gateway, videos or function.
# FLAGS are passed to the benchmark.
# The benchmark itself is always built from this checkout. It runs the old and the new programs in turn,
# ROUNDS times. Each run gets a new Kafka, except with throughput and live. In those, all runs share one Kafka,
# because a newly started broker uses extra CPU and would distort the results. The output of the runs is kept in
# dist/compare/, and benchstat compares the old results with the new ones.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

benchstat=golang.org/x/perf/cmd/benchstat@v0.0.0-20260929162123-406019bb8b68 # pinned here, to keep it out of go.mod

old=${1:-} what=${2:-} rounds=${3:-}
shift 3 || die "usage: make bench-compare OLD=<commit> WHAT=throughput ROUNDS=5 BENCH=\"-work zipf\""
[ -n "$old" ] || die "OLD is missing: name the commit to compare with, as in make bench-compare OLD=HEAD~1"
commit=$(git rev-parse --verify --quiet "$old^{commit}") || die "OLD=$old: no such commit"
[[ $rounds =~ ^[1-9][0-9]*$ ]] || die "ROUNDS=$rounds: expected a whole number of at least 1"
case $what in
  throughput) program=bench source=./test/bench/throughput ;;
  gateway) program=bench-gateway source=./test/bench/crowd ;;
  live | pairs | latency | restore | takeover | videos | function) program=bench-$what source=./test/bench/$what ;;
  *) die "WHAT=$what: expected throughput, live, pairs, latency, restore, takeover, gateway, videos or function" ;;
esac

out=$PWD/dist/compare
mkdir -p "$out/old" "$out/new"
tree=$(mktemp -d)
trap 'git worktree remove --force "$tree/old" 2>/dev/null || true; rm -rf "$tree"' EXIT

# build CHECKOUT OUTPUT builds the programs that a benchmark starts. Both arguments are folders.
build() {
  say "building $(git -C "$1" log -1 --format='%h %s')"
  (cd "$1" && CGO_ENABLED=0 go build -buildvcs=false -o "$2/" ./functions ./gateway && go build -buildvcs=false -o "$2/" ./processor)
  [ "$what" = function ] || return 0
  "$1/scripts/build/lambda.sh" own "$2/lambda"
}
git worktree add --quiet --detach "$tree/old" "$commit"
build "$tree/old" "$out/old"
build "$PWD" "$out/new"
go build -o "dist/$program" "$source"

# measure SIDE FLAGS… runs the benchmark with the programs of one commit. SIDE is "old" or "new".
measure() {
  local side=$1 programs
  shift
  case $what in
    pairs) programs=(-programs "$out/$side") ;;
    latency) programs=(-processor "$out/$side/processor" -functions "$out/$side/functions") ;;
    gateway) programs=(-processor "$out/$side/processor" -gateway "$out/$side/gateway" -functions "$out/$side/functions" -who ours) ;;
    restore) programs=(-processor "$out/$side/processor" -runs 1) ;;
    takeover) programs=(-processor "$out/$side/processor") ;;
    videos) programs=(-gateway "$out/$side/gateway") ;;
    function) programs=(-bootstrap "$out/$side/lambda/bootstrap") ;;
  esac
  if [ "$what" = gateway ]; then
    scripts/bench/bench-gateway.sh "${programs[@]}" "$@"
  else
    BENCH_WARM=0 scripts/bench/bench.sh "$program" "${programs[@]}" "$@"
  fi | tee -a "$out/$side.txt"
}
if [ "$what" = live ]; then # it prints the comparison itself
  scripts/bench/bench.sh bench-live -processor "$out/new/processor" -gateway "$out/new/gateway" -before "$out/old" -turns "$rounds" "$@"
  exit
fi
: >"$out/old.txt"
: >"$out/new.txt"
if [ "$what" = throughput ]; then
  scripts/bench/bench.sh bench -processor "$out/new/processor" -before "$out/old/processor" -who before,ours -runs "$rounds" "$@" | tee "$out/both.txt"
  sed -n 's/^\(Benchmark.*\)who=before/\1who=ours/p' "$out/both.txt" >"$out/old.txt"
  grep '^Benchmark.*who=ours' "$out/both.txt" >"$out/new.txt"
  rounds=0
fi
for ((round = 1; round <= rounds; round++)); do
  say "round $round of $rounds: old"
  measure old "$@"
  say "round $round of $rounds: new"
  measure new "$@"
done
GOFLAGS='' go run "$benchstat" "$out/old.txt" "$out/new.txt"
