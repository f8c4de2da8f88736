#!/usr/bin/env bash
# Tests that each check of lint.sh refuses a bad file, in a folder without git:  scripts/test/lint_test.sh
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/testing.sh

mkdir -p dist/tools "$tmp/dist"
cp -r .python-version go.mod scripts "$tmp"
ln -s "$PWD/dist/tools" "$tmp/dist/tools"
# Only the file of each test is checked.
{ find scripts -type f; basename "$idle"; } >>"$tmp/scripts/test/lint-exempt.txt"

# verdict LANGUAGE FILE TEXT prints what lint.sh says while the file exists.
verdict() {
  printf '%b\n' "$3" >"$tmp/$2"
  if "$tmp/scripts/test/lint.sh" "$1" 2>&1; then say passed; else say refused; fi
  rm "$tmp/$2"
}

test_shell() {
  want "a script without an extension" "$(verdict shell run '#!/bin/sh\ncd /tmp')" "*SC2164*refused"
}

test_python() {
  want "an unused import" "$(verdict python a_test.py 'import os')" "*os*imported but unused*refused"
  want "the format" "$(verdict python a_test.py 'x=1')" "*+x = 1*refused"
  want "no types" "$(verdict python "a b.py" 'def f(x):\n    return x')" "*no-untyped-def*refused"
  want "no types in a test" "$(verdict python a_test.py 'def f(x):\n    return x')" "*passed"
  say old.py >>"$tmp/scripts/test/lint-exempt.txt"
  want "an exempt file" "$(verdict python old.py 'import os')" "passed"
}

test_javascript() {
  want "TypeScript" "$(verdict javascript a.tsx 'export const a: any = <p />')" "*no-explicit-any*refused"
  want "JavaScript" "$(verdict javascript a.js 'require("fs").rm(nmae)')" "*no-undef*1 problem*refused"
}

run_tests
