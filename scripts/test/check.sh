#!/usr/bin/env bash
# Checks everything that can be checked without running the programs:  scripts/build/go.sh scripts/test/check.sh
# With the argument "go" or "scripts", it runs only the linters of Go, or only the other steps.
# With the argument "changed", it checks only what differs from main, formats it, and also runs its tests.
# All steps run, even if one fails. The last line and the exit status show whether any step failed.
set -uo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.." || exit 1
. scripts/lib/process.sh

export GOGC=${GOGC:-400} # the compiler and the linter trade memory for time
target=check${1:+-$1} packages=(./...) failed=()
if [ "$target" = check-changed ]; then
  changed=$(scripts/test/changed.sh files) || exit 1
  [ -n "$changed" ] || { say "nothing differs from main"; exit 0; }
  affected=$(scripts/test/changed.sh packages) || exit 1
  edited=$(scripts/test/changed.sh edited) || exit 1
  importers=$(grep -vFx "$edited" <<<"$affected")
  [ "$importers" != ./... ] || importers=$(go list ./...) || exit 1 # the quick tier would leave some out
  # shellcheck disable=SC2206 # the paths of packages have no spaces
  packages=($affected)
fi

# step NAME PATTERN COMMAND… runs a command, unless only changes are checked and no changed file matches the pattern.
step() {
  local begin=$SECONDS
  [ "$target" != check-changed ] || grep -qE "$2" <<<"$changed" || return 0
  say "$1"
  "${@:3}" || failed+=("$1")
  ((SECONDS - begin < 10)) || say "  $((SECONDS - begin)) s"
}

# go_files COMMAND… runs a command on all Go files.
go_files() { find . \( -name node_modules -o -path ./dist -o -path ./data \) -prune -o -name '*.go' -exec "$@" {} +; }

formatted() {
  local files
  [ "$target" != check-changed ] || { go_files gofmt -l -w; return; }
  files=$(go_files gofmt -l) || return 1
  [ -z "$files" ] || { say "gofmt -w is needed for:" "$files"; return 1; }
}

# in_module FOLDER COMMAND… runs a command with the committed go.mod of a module. It ignores the environment variable
# GOFLAGS, because scripts/build/go.sh may have set that variable to select the generated file dist/go.mod.
in_module() {
  local go=$PWD/scripts/build/go.sh
  (cd "$1" && GOFLAGS='' "$go" --no-cgo "${@:2}")
}

go='[.]go$|go[.](mod|sum)$' scripts='^(scripts|deploy|config|[.]ci|[.]git[a-z]+)[/-]|^Makefile$|[.]yml$'
if [ "$target" != check-scripts ]; then
  step format "$go" formatted
  [ ${#packages[@]} = 0 ] || step lint "$go|golangci" scripts/test/lint-go.sh "${packages[@]}"
  step tidy "$go" in_module . go mod tidy -diff
  step "image: lint" ^scripts/release/image/ in_module scripts/release/image ../../test/lint-go.sh ./...
  step "image: tidy" ^scripts/release/image/ in_module scripts/release/image go mod tidy -diff
  step "image: tests" ^scripts/release/image/ in_module scripts/release/image go test -vet=off -count 1 .
fi
if [ "$target" != check-go ]; then
  step shell "[.]sh$|$scripts" scripts/test/lint.sh shell
  step portable "[.]sh$|$scripts" scripts/test/lint.sh portable
  step python '[.]py$' scripts/test/lint.sh python
  step javascript '[.][cm]?[jt]sx?$' scripts/test/lint.sh javascript
  step linters ^scripts/test/ scripts/test/lint_test.sh
  step "portable: tests" ^scripts/test/ scripts/test/portable_test.sh
  step paths "$scripts" scripts/test/paths_test.sh
  step languages "$scripts|^[.]python-version$" scripts/test/languages_test.sh
  step tiers "$scripts" scripts/test/tiers_test.sh
  step building "$scripts" scripts/build/build_test.sh
  step starting "$scripts" scripts/run/start_test.sh
  step "old code and settings" "$go|$scripts|^template[.]yaml$" scripts/run/changes_test.sh
  step stopping "$scripts" scripts/run/stop_test.sh
  step settings "$scripts" scripts/run/env_test.sh
  step installing "$scripts" scripts/build/install_test.sh
  step "one server" "$scripts" scripts/test/one_server_test.sh
fi
if [ "$target" = check ] || [ "$target" = check-changed ]; then
  step "import rules and manual" . go test -tags synctests,pebblegozstd,checkloans -vet=off \
    ./internal/testing/lint ./internal/testing/manual
fi
if [ "$target" = check-changed ]; then
  # shellcheck disable=SC2086 # one word for each package
  {
    [ -z "$edited" ] || step "all tests of the changed packages" . scripts/test/test.sh plain $edited
    [ -z "$importers" ] || step "quick tests of their importers" . scripts/test/test.sh quick $importers
  }
  step "the committed page" ^web/ scripts/build/web.sh check
  step "the page's tests" ^web/ scripts/build/web.sh unit
fi
[ ${#failed[@]} = 0 ] || die "make $target: failed: ${failed[*]}"
say "all checks passed"
