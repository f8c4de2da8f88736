#!/usr/bin/env bash
# Looks for known vulnerabilities in what is shipped. govulncheck checks Go and its modules, and reports only
# vulnerabilities in functions that the programs call. npm audit checks the page's packages. Both tools ask databases on
# the internet, so "make check" does not run this script.
# It also fails if make builds with an outdated patch release of Go.
#   scripts/test/vulnerabilities.txt  lists the vulnerabilities that are accepted, each with a reason
#   GOVULNDB                    another database for govulncheck, such as a mirror
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/node.sh

ids='GO-[0-9]{4}-[0-9]+|GHSA(-[0-9a-z]{4}){3}'
failed=""
# check WHAT COMMAND… runs a scanner and prints the result. The scanner must exit with an error if it finds a
# vulnerability or cannot complete the scan.
check() {
  local what=$1 out status=0 found open
  shift
  out=$("$@" 2>&1) || status=$?
  found=$(grep -oE "$ids" <<<"$out" | sort -u || true)
  open=$(grep -vxFf <(grep -oE "^($ids)" scripts/test/vulnerabilities.txt || true) <<<"$found" || true)
  if [ $status = 0 ]; then
    say "$what: no known vulnerabilities"
  elif [ -z "$found" ]; then
    say "$out"
    say "$what: could not be checked, see above: can this machine reach the database of vulnerabilities?"
    failed=1
  elif [ -n "$open" ]; then
    say "$out"
    say "$what: update what is affected, or add a line with the reason to scripts/test/vulnerabilities.txt:" $open
    failed=1
  else
    say "$what: only vulnerabilities that scripts/test/vulnerabilities.txt accepts"
  fi
}

scripts/test/go-release.sh || failed=1

version=v1.11.0
tool=dist/tools/govulncheck-$version
# A tool that was built with an older Go cannot read code for a newer Go, so rebuild the tool if the versions differ.
if [ "$(go version $tool 2>/dev/null | cut -d ' ' -f 2)" != "$(go env GOVERSION)" ]; then
  GOFLAGS='' CGO_ENABLED=0 GOBIN=$PWD/dist/tools go install "golang.org/x/vuln/cmd/govulncheck@$version"
  mv dist/tools/govulncheck $tool
fi
need_node
check "Go and its modules" env CGO_ENABLED=0 $tool ${GOVULNDB:+-db "$GOVULNDB"} ./functions ./gateway ./counter ./processor ./standalone
check "the page's packages" npm audit --prefix web --package-lock-only --omit dev
[ -z "$failed" ] || die "make check-security: failed"
