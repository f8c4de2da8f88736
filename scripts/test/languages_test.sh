#!/usr/bin/env bash
# Tests how scripts find Python, Node.js and Java:  scripts/test/languages_test.sh
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/java.sh
. scripts/lib/node.sh
. scripts/lib/python.sh
. scripts/lib/testing.sh

need_python
need_node
real_node=$(node -p process.execPath)

# program PATH LINE… writes a shell script below $dir.
program() {
  mkdir -p "$(dirname "$dir/$1")"
  printf '%s\n' '#!/bin/sh' "${@:2}" >"$dir/$1"
  chmod +x "$dir/$1"
}

# python_of PATH VERSION writes a Python that claims a version, and its own path. Its venv has a pip that only logs.
python_of() {
  program pip "echo \"\$*\" >>'$dir/pip.log'" "[ ! -e '$dir/offline' ]"
  program "$1" \
    "[ \"\$1\" != -m ] || { mkdir -p \"\$4/bin\" && exec $(command -v cp) '$dir/pip' \"\$4/bin/python\"; }" \
    "code=\"import sys; sys.version_info = (${2/./, }, 0); sys.executable = '\$0'" "\$2\"" \
    "shift 2" "exec '$python' -c \"\$code\" \"\$@\""
}

# run LIBRARY COMMANDS runs commands on the machine, and prints their output.
run() {
  (cd "$dir" && PATH=$dir/shims:$dir/bin bash -euo pipefail -c ". scripts/lib/process.sh; . scripts/lib/$1.sh; $2" 2>&1) ||
    say refused
}

test_python_is_found_by_its_version() {
  found() { run python 'need_python; say "$python"'; }
  machine python
  want "no Python" "$(found)" "Python $python_version is missing: install *refused"
  python_of bin/python3 3.99
  want "only a newer one" "$(found)" "Python $python_version is missing: install *refused"
  program "shims/python$python_version" 'echo "pyenv: command not found" >&2' 'exit 127'
  want "a shim that fails" "$(found)" "Python $python_version is missing: install *refused"
  python_of "bin/python$python_version" "$python_version"
  want "one behind the shim" "$(found)" "$dir/bin/python$python_version"
  rm "$dir/bin/python$python_version"
  python_of bin/python3 "$python_version"
  want "one that is named python3" "$(found)" "$dir/bin/python3"
}

test_packages_are_installed_again_only_after_a_change() {
  installs() { run python "need_venv dist/venv $1" >/dev/null && grep -c . "$dir/pip.log"; }
  machine venv
  python_of bin/python3 "$python_version"
  touch "$dir/offline"
  want "a failure of pip" "$(run python 'need_venv dist/venv a==1')" "*pip could not install a==1*refused"
  rm "$dir/offline"
  want "the next run" "$(installs a==1)" 2
  want "no change" "$(installs a==1)" 2
  want "another release" "$(installs a==2)" 3
  say 3.99 >"$dir/.python-version"
  python_of bin/python3 3.99
  want "another Python" "$(installs a==2)" 4
  rm "$dir/bin/python3"
  want "installed packages need no Python in PATH" "$(run python 'need_venv dist/venv a==2')" ""
}

test_sam_is_fetched_only_if_the_installed_one_does_not_serve() {
  local release
  release=$(sed -n 's/^release=\([^ ]*\).*/\1/p' scripts/run/sam.sh)
  sam() { PATH=$dir/bin "$dir/scripts/run/sam.sh" "$@" 2>&1 || say refused; }
  machine sam
  python_of bin/python3 3.99
  want "no sam" "$(sam validate)" "Python $python_version is missing: install *refused"
  program bin/sam "[ \$1 != --version ] || { echo 'SAM CLI, version $release'; exit; }" 'echo "sam $1"'
  want "an installed sam" "$(sam validate)" "sam validate"

  # The first line of a program cannot name a path with a space.
  program ../own/python "[ \"\$1\" != -c ] || exec '$dir/its/python' \"\$@\"" \
    "[ \"\${2:-}\" != --version ] || { echo 'SAM CLI, version $release'; exit; }" 'echo "its Python runs $1"'
  say "#!$tmp/own/python" >"$dir/bin/sam"
  python_of its/python "$python_version"
  want "its Python" "$(sam python a.py)" "its Python runs a.py"
  python_of its/python 3.9
  want "its Python is too old for our programs" "$(sam python a.py)" "Python $python_version is missing: install *refused"
}

test_an_old_node_is_refused() {
  node_of() { program bin/node "exec '$real_node' -e \"Object.defineProperty(process.versions, 'node', { value: '$1' }); \$2\""; }
  local refusal="Node.js $node_version or newer is missing: install *refused" file
  machine node
  program bin/npm
  want "no Node.js" "$(run node need_node)" "$refusal"
  node_of $((node_version - 1)).9.0
  want "an old one" "$(run node need_node)" "$refusal"
  node_of 100.0.0
  want "a later one" "$(run node need_node)" ""
  node_of $node_version.0.0
  want "ours" "$(run node need_node)" ""
  rm "$dir/bin/npm"
  want "no npm" "$(run node need_node)" "$refusal"
  for file in package.json web/package.json web/client/package.json; do
    want "$file" "$(node -p "require('./$file').engines.node")" ">=$node_version"
  done
}

test_an_old_java_is_refused() {
  local refusal="Java $java_version or newer is missing: install *refused"
  machine java
  program bin/java "echo openjdk $java_version 2025-09-16" 'echo OpenJDK Runtime Environment'
  want "no compiler" "$(run java need_jdk)" "$refusal"
  program bin/javac "echo javac 17.0.20"
  want "an old compiler" "$(run java need_jdk)" "$refusal"
  program bin/javac "echo javac $java_version.0.3"
  want "no Maven" "$(run java need_jdk)" "Maven is missing: install *refused"
  program bin/mvn
  want "ours" "$(run java need_jdk)" ""
}

run_tests
