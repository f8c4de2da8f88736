#!/usr/bin/env bash
# Suggests a similar target when the Makefile has no target with the given name:  scripts/build/hint.sh TARGET
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

# Find the nearest target by edit distance (letters added, removed, replaced or swapped). Suggest it only if at most a
# third of the letters are wrong.
nearest=$(awk -v wanted="$1" '
  function min(a, b) { return a < b ? a : b }
  function distance(a, b,   i, j, d, cost) {
    for (i = 0; i <= length(a); i++) d[i, 0] = i
    for (j = 0; j <= length(b); j++) d[0, j] = j
    for (i = 1; i <= length(a); i++)
      for (j = 1; j <= length(b); j++) {
        cost = substr(a, i, 1) != substr(b, j, 1)
        d[i, j] = min(min(d[i-1, j] + 1, d[i, j-1] + 1), d[i-1, j-1] + cost)
        if (i > 1 && j > 1 && substr(a, i, 1) == substr(b, j-1, 1) && substr(a, i-1, 1) == substr(b, j, 1))
          d[i, j] = min(d[i, j], d[i-2, j-2] + 1)
      }
    return d[length(a), length(b)]
  }
  /^[a-z-]+:/ {
    target = substr($0, 1, index($0, ":") - 1)
    n = distance(wanted, target)
    if (best == "" || n < least) { best = target; least = n }
  }
  END { if (least * 3 <= length(wanted)) print best }' Makefile scripts/*/*.mk)
die "there is no target $1${nearest:+: did you mean make $nearest?} (make help lists the targets)"
