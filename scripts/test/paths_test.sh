#!/usr/bin/env bash
# Tests that the paths of scripts lead somewhere:  scripts/test/paths_test.sh
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/testing.sh

# Many scripts run only for a release or a benchmark, so a wrong path in them would show late.
test_each_named_file_exists() {
  local path skipped=(--exclude-dir={.git,.aws-sam,.serverless,data,dist,node_modules,testdata})
  skipped+=(--exclude=CHANGELOG.md) # it names files that are gone
  while read -r path; do
    [ -e "$path" ] || want "a file that is named" "$path" "one that exists"
  done < <(grep -rIohE "${skipped[@]}" \
    '\b(deploy|scripts)/[A-Za-z0-9_./-]+\.(sh|py|js|json|txt|ya?ml)\b' . | sort -u)
}

# In a path with a space, pip begins its programs with a line for the shell, and not with their Python.
test_sam_finds_its_python_in_a_path_with_a_space() {
  local release
  release=$(sed -n 's/^release=\([^ ]*\).*/\1/p' scripts/run/sam.sh)
  machine sam
  mkdir -p "$dir/dist/sam/bin"
  printf '#!/bin/sh\necho "SAM CLI, version %s"\n' "$release" >"$dir/dist/sam/bin/sam"
  printf '#!/bin/sh\necho "python $1"\n' >"$dir/dist/sam/bin/python"
  chmod +x "$dir"/dist/sam/bin/*
  say "$(<.python-version) $(cd "$dir/dist/sam" && pwd -P) aws-sam-cli==$release" >"$dir/dist/sam/installed"
  want "a fetched sam" "$(PATH=$dir/bin "$dir/scripts/run/sam.sh" python -V 2>&1)" "python -V"
  want "an installed sam" "$(PATH=$dir/dist/sam/bin:$dir/bin "$dir/scripts/run/sam.sh" python -V 2>&1)" "python -V"
}

run_tests
