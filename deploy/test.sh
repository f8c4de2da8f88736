#!/usr/bin/env bash
# Runs go test, and shows the progress:  deploy/go.sh deploy/test.sh PACKAGE…
# The race detector needs cgo: without a C compiler, the tests run without the detector.
# The package internal/faketime explains the build tag "synctests".
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."
. deploy/process.sh

race=-race detector="race detector on"
[ "$(go env CGO_ENABLED)" = 1 ] || race="" detector="no race detector, which needs cgo"
packages=$(go list "$@" | wc -l)
long="" again=""
[ "$*" != ./... ] || long="; the first run takes about twenty minutes"
# A test that calls race.SkipSlow is skipped under the race detector. So packages with such tests are tested a second
# time, without the detector. If all packages are tested, the package simulation is left out of this second run,
# because "make simulate" covers it.
while [ -n "$race" ] && read -r path folder; do
  [[ "$*" != ./... || $path != */simulation ]] || continue
  ! grep -qs 'race\.SkipSlow(' "$folder"/*_test.go || again+=" $path"
done < <(go list -f '{{.ImportPath}} {{.Dir}}' "$@")
packages=$((packages + $(wc -w <<<"$again")))
say "testing $((packages)) packages, $detector$long"
programs=$(go list -f '{{if .GoFiles}}{{.ImportPath}}{{end}}' "$@") # go build refuses packages that have only tests
# shellcheck disable=SC2086 # $race may be empty, and $programs must be split into words
[ -z "$programs" ] || deploy/progress.sh "compiling, before the first test can run" go build -v -tags synctests $race $programs

# follow prints the output of go test, with a number before each finished package. If go test prints nothing for
# half a minute, this function prints how many packages have finished.
follow() {
  local line status done=0 untested=0 failed="" begun=""
  while :; do
    status=0
    IFS= read -r -t 30 line || status=$?
    if ((status > 128)); then
      begun+=$line # the beginning of an incomplete line
      printf '  … %d of %d packages after %d s\n' $((done + untested)) "$packages" $SECONDS
      continue
    fi
    line=$begun$line begun=""
    [ $status = 0 ] || [ -n "$line" ] || break
    case $line in
      *"[no test files]"*) untested=$((untested + 1)) ;;
      "ok  "* | "FAIL	"*)
        done=$((done + 1))
        [ "${line:0:4}" != FAIL ] || failed+=" $(cut -f 2 <<<"$line")"
        printf '[%d/%d] %s\n' $((done + untested)) "$packages" "$line"
        ;;
      *) printf '%s\n' "$line" ;;
    esac
    [ $status = 0 ] || break
  done
  say "$done packages tested in $SECONDS s, $untested without tests${failed:+; failed:$failed}"
}

# test_all PACKAGE… runs all tests, even after a failure. It fails if any test has failed.
# shellcheck disable=SC2086 # $race and $again may be empty, and must be split into words
test_all() {
  local status=0
  go test -tags synctests -timeout 20m $race "$@" || status=$?
  [ -z "$again" ] || go test -tags synctests -timeout 20m $again || status=$?
  return $status
}
test_all "$@" 2>&1 | follow
