#!/usr/bin/env bash
# Prints what differs from main, whether it is committed or not:  scripts/test/changed.sh files | edited | packages
#   files     the files
#   edited    the Go packages with such a file in or below their folder
#   packages  these packages, and those that import changed code
# Main is origin/main if the clone has it, so that commits to the local main count as changes.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

base=$(git merge-base HEAD origin/main 2>/dev/null || git merge-base HEAD main 2>/dev/null) ||
  die "there is no branch main to compare with: fetch it, or run make check test"
files=$(git -c core.quotePath=false diff --name-only --no-renames "$base" && git -c core.quotePath=false ls-files --others --exclude-standard)

# packages [importers]
packages() {
  if [ $# != 0 ] && grep -qxE 'go[.](mod|sum)|[.]golangci[.]yml' <<<"$files"; then say ./... && return; fi
  # With -test, Go also lists each package's test program, as PACKAGE.test, which depends on all that the tests import.
  go list -e -test -f '{{if not .ForTest}}{{.ImportPath}} {{join .Deps " "}}{{end}}' ./... |
    FILES=$files awk -v importers=$# -v module="$(go list -m)" '
      { sub(/[.]test$/, "", $1); imports[$1] = imports[$1] " " $0 " " }
      END {
        n = split(ENVIRON["FILES"], file, "\n")
        for (i = 1; i <= n; i++) {
          p = module "/" file[i]
          while (sub(/\/[^\/]*$/, "", p) && !(p in imports)) continue
          if (!(p in imports)) continue
          affected[p]
          if (importers && file[i] !~ /_test[.]go$|\/testdata\//) for (q in imports) if (index(imports[q], " " p " ")) affected[q]
        }
        for (p in affected) print "." substr(p, length(module) + 1)
      }' | sort
}

case ${1:-} in
  files) printf '%s' "$files" ;;
  edited) packages ;;
  packages) packages importers ;;
  *) die "usage: scripts/test/changed.sh files | edited | packages" ;;
esac
