#!/usr/bin/env bash
# Runs each fuzz target of some packages for a time:  scripts/build/go.sh scripts/test/fuzz.sh 1m PACKAGE…
# All targets run, even if one fails. Go saves an input that fails below the package's testdata/fuzz. Commit it
# together with the fix, since "make test" runs the inputs in that folder.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

[ $# -ge 2 ] || die "usage: scripts/test/fuzz.sh TIME PACKAGE…"
time=$1
shift
log=$(mktemp)
trap 'rm -f "$log"' EXIT

# targets FOLDER prints the fuzz targets of a package. It reads the sources, since "go test -list" would link the
# tests of every package.
targets() {
  find "$1" -maxdepth 1 -name '*_test.go' -exec sed -n 's/^func \(Fuzz[A-Za-z0-9_]*\)(.*testing\.F).*/\1/p' {} +
}

# fuzz TARGET FOLDER fails if the target does. Go sometimes reports the end of -fuzztime as a failure. That line,
# unlike a message of the target, names no file.
fuzz() {
  # By default, Go may spend a minute on shortening each new input, and tries no others meanwhile.
  go test -tags synctests,pebblegozstd,checkloans -run '^$' -fuzz "^$1\$" -fuzztime "$time" -fuzzminimizetime 100x "$2" \
    >"$log" 2>&1 </dev/null && return
  grep -qx '    context deadline exceeded' "$log" && ! grep -q 'Failing input' "$log"
}

folders=$(go list -f '{{.Dir}}' "$@")
passed=0 failed=()
while IFS= read -r folder; do
  for target in $(targets "$folder"); do
    name="${folder#"$PWD"/}: $target"
    say "fuzzing $name for $time"
    if fuzz "$target" "$folder"; then
      grep '^fuzz: elapsed' "$log" | tail -n 1 || cat "$log"
      passed=$((passed + 1))
    else
      cat "$log"
      # Print the input, since the files of a CI job are gone when the job ends.
      input=$(sed -n 's/.*Failing input written to //p' "$log")
      [ -z "$input" ] || cat "$folder/$input"
      failed+=("$name")
    fi
  done
done <<<"$folders"
say "$passed passed, ${#failed[@]} failed"
[ ${#failed[@]} = 0 ] || die "fuzzing failed: ${failed[*]}"
[ $passed -gt 0 ] || die "there is no fuzz target in $*"
