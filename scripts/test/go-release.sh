#!/usr/bin/env bash
# Fails if Go has a newer patch release than the one with which make builds:  scripts/test/go-release.sh
# With the argument "newest", it prints the newest version of Go instead, which may be a release candidate.
# It asks Go's module proxy, which lists the toolchains as versions of a module.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

used=$(sed -n 's/^go_patched=\([^ ]*\).*/\1/p' scripts/build/deps.sh)
listed=$(cd / && GOFLAGS='' go list -m -versions golang.org/toolchain) || die "Go's releases could not be listed: see above"
if [ "${1:-}" = newest ]; then
  # For sort, 1.28~rc1 comes before 1.28.0.
  grep -oE 'go1[.][0-9]+([.]|rc)[0-9]+' <<<"$listed" | sed 's/rc/~rc/' | sort -V | tail -n 1 | tr -d '~'
  exit
fi
newest=$(grep -oE "go${used%.*}[.][0-9]+" <<<"$listed" | cut -c 3- | sort -V | tail -n 1) ||
  die "the module proxy lists no release of Go ${used%.*}"
[ "$newest" = "$used" ] || die "make builds with Go $used, but the newest patch release is $newest: set go_patched in scripts/build/deps.sh"
say "Go $used is the newest patch release"
