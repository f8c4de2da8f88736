#!/usr/bin/env bash
# Tests that portable.sh refuses what a Mac lacks, and nothing else:  scripts/test/portable_test.sh
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/testing.sh

refused=$PWD/scripts/test/testdata/portable-refused.txt
accepted=$PWD/scripts/test/testdata/portable-accepted.txt

# project NAME creates a folder with only the check, and changes to it.
project() {
  mkdir -p "$tmp/$1"/scripts/{build,lib,test}
  cp scripts/test/portable.{sh,txt} "$tmp/$1/scripts/test"
  cp scripts/lib/process.sh "$tmp/$1/scripts/lib"
  cd "$tmp/$1"
  touch Makefile scripts/build/common.mk
}

verdict() { if scripts/test/portable.sh "$@" 2>&1; then say passed; else say refused; fi; }

test_each_bad_line_is_named_and_each_rule_has_one() {
  local output line number=0
  project bad
  cp "$refused" bad.sh
  output=$'\n'$(verdict bad.sh)
  want "the verdict" "${output##*$'\n'}" refused
  while IFS= read -r line; do
    number=$((number + 1))
    [[ $output == *$'\n'"bad.sh:$number: "* ]] || want "$line" passed refused
  done <bad.sh
  while IFS= read -r line; do
    [[ $output == *"$line"* ]] || want "$line" "no example" "an example"
  done < <(grep '^[^# ]' scripts/test/portable.txt)
}

test_portable_lines_pass() {
  project good
  cp "$accepted" good.sh
  want "portable lines" "$(verdict good.sh)" passed
}

test_users_reach_no_script_for_linux() {
  project reach
  printf '#!/bin/sh\n# Needs Linux.\nnproc\n' >"scripts/linux".sh
  printf '. scripts/%s.sh\n' middle linux >"scripts/middle".sh
  want "a script for Linux" "$(verdict scripts/*.sh)" passed
  printf 'release: ## build; needs Linux\n\tscripts/%s.sh\n' middle >Makefile
  want "a target for Linux" "$(verdict scripts/*.sh)" passed
  printf 'run: ## run\n\tscripts/%s.sh\n' middle >>Makefile
  want "a target for all" "$(verdict scripts/*.sh)" "*linux.sh needs Linux*Makefile > *middle.sh > *refused"
  : >Makefile
  printf '#!/bin/sh\nnproc\n# Needs Linux.\n' >late.sh
  want "a mark below the top" "$(verdict late.sh)" "late.sh:2: *refused"
}

test_a_broken_rule_or_a_missing_file_fails() {
  project broken
  want "a missing file" "$(verdict missing.sh)" "*refused"
  printf 'a message\n  [a\n' >scripts/test/portable.txt
  want "a broken rule" "$(verdict Makefile)" "*refused"
}

run_tests
