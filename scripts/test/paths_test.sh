#!/usr/bin/env bash
# Tests that the paths of scripts lead somewhere:  scripts/test/paths_test.sh
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/testing.sh

# Many scripts run only for a release or a benchmark, so a wrong path in them would show late.
test_each_named_file_exists() {
  local path skipped=(--exclude-dir={.git,.aws-sam,.serverless,data,dist,node_modules,testdata})
  while read -r path; do
    [ -e "$path" ] || want "a file that is named" "$path" "one that exists"
  done < <(grep -rIohE "${skipped[@]}" \
    '\b(deploy|scripts)/[A-Za-z0-9_./-]+\.(sh|py|js|json|txt|ya?ml)\b' . | sort -u)
}

test_paths_of_released_manuals_work() {
  machine released
  printf 'store=memory\n' >"$dir/dist/.store"
  want deploy/go.sh "$(cd "$dir/bin" && ../deploy/go.sh sh -c 'echo "$CGO_ENABLED $1 ${PWD##*/}"' - "a b")" "0 a b bin"
  want deploy/env.sh "$("$dir/deploy/env.sh" printf '<%s>' "a b")" "<a b>"
  want deploy/try-fresh.sh "$("$dir/deploy/try-fresh.sh" "a b" 2>&1 || say refused)" "a b: expected bookworm, *refused"
}

run_tests
