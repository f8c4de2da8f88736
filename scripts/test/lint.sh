#!/usr/bin/env bash
# Checks the sources of one language other than Go:  scripts/test/lint.sh shell | portable | python | javascript
#   shell       ShellCheck
#   portable    what a Mac's own tools lack, in shell scripts and makefiles: see portable.sh
#   python      Ruff's rules and format, and mypy --strict for all but tests
#   javascript  ESLint, for TypeScript too
# The files in lint-exempt.txt are left out. ShellCheck is the system's package. The other linters are fetched into
# dist/tools/, in pinned versions, when a file first needs them. If a linter cannot be installed, the check fails.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/node.sh
. scripts/lib/python.sh

# sources PATTERN prints the files whose path matches. It does not ask git, so that it works in an archive.
sources() {
  find . -type d \( -name node_modules -o -name dist -o -path ./data -o -path ./.git -o -path ./.aws-sam \
    -o -path ./.serverless \) -prune -o -type f -print |
    awk -v pattern="$1" 'NR == FNR { exempt["./" $0]; next } $0 ~ pattern && !($0 in exempt)' scripts/test/lint-exempt.txt - |
    sort
}

# shell_scripts prints the files that end in .sh, or have no extension and begin like a shell script.
shell_scripts() {
  local file
  sources '[.]sh$'
  sources '/[^./]+$' | while IFS= read -r file; do
    if head -n 1 "$file" | grep -Eq '^#!.*[/ ](ba)?sh$'; then say "$file"; fi
  done
}

# from_pypi PACKAGE VERSION installs a package once, and puts its programs first in PATH.
from_pypi() {
  need_venv "dist/tools/$1" "$1==$2"
  PATH=$PWD/dist/tools/$1/bin:$PATH
}

# The excluded warnings are false alarms here. They concern variables that another script sets or reads, commas in
# lists, quotes that are passed on to the go command, and names with hyphens.
lint_shell() {
  scripts/build/deps.sh shellcheck
  shellcheck -x --severity=warning --exclude=SC2034,SC2154,SC2054,SC2206,SC2089,SC2090,SC2100 "$@"
}

lint_portable() { scripts/test/portable.sh "$@"; }

lint_python() {
  local file status=0
  from_pypi ruff 0.17.9
  ruff check --quiet --no-cache --config scripts/test/ruff.toml "$@" || status=1
  ruff format --quiet --no-cache --config scripts/test/ruff.toml --diff "$@" || status=1
  # One run for each file, since scripts in different folders may share a name. Imported files may be exempt.
  for file in "$@"; do
    case ${file##*/} in *_test.py | test_*.py | conftest.py) continue ;; esac
    from_pypi mypy 2.5.0
    mypy --strict --follow-imports silent --no-error-summary --cache-dir dist/tools/mypy-cache "$file" || status=1
  done
  return $status
}

lint_javascript() {
  local folder=dist/tools/eslint
  need_node
  mkdir -p $folder
  cp scripts/test/eslint/* $folder
  echo 'module eslint' >$folder/go.mod # one of the packages contains Go code, which ./... would otherwise match
  (cd $folder && need_packages "ESLint into $folder")
  node $folder/node_modules/eslint/bin/eslint.js --config $folder/eslint.config.mjs --max-warnings 0 "$@"
}

case ${1:-} in
  shell) found=$(shell_scripts) ;;
  portable) found=$(shell_scripts && sources '/Makefile$|[.]mk$') ;;
  python) found=$(sources '[.]py$') ;;
  javascript) found=$(sources '[.][cm]?[jt]sx?$') ;;
  *) die "usage: scripts/test/lint.sh shell | portable | python | javascript" ;;
esac
files=()
while IFS= read -r file; do [ -z "$file" ] || files+=("$file"); done <<<"$found"
[ ${#files[@]} != 0 ] || exit 0
"lint_$1" "${files[@]}"
