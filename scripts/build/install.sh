#!/usr/bin/env bash
# Installs the programs in dist/:  scripts/build/install.sh DESTDIR PREFIX
# DESTDIR is empty, or the folder in which a package is staged.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

stage=$1 prefix=$2
[ -n "$prefix" ] || die "PREFIX is empty: name a folder, as in make install PREFIX=/usr/local"
# Neither make nor every shell expands the tilde in PREFIX=~/x.
case $prefix in \~ | \~/*) prefix=$HOME${prefix#\~} ;; esac
case $stage in \~ | \~/*) stage=$HOME${stage#\~} ;; esac
[[ $prefix == /* ]] || die "PREFIX=$prefix: expected a path that begins with / or ~/"
bin=${prefix%/}/bin
programs=(standalone functions processor gateway counter counter-sql)

{ mkdir -p "$stage$bin" && [ -w "$stage$bin" ]; } ||
  die "cannot write to $stage$bin: choose another folder, as in make install PREFIX=~/.local"
# Unlike cp, install replaces a program that is running.
install -m 755 "${programs[@]/#/dist/}" "$stage$bin"
say "installed in $stage$bin: ${programs[*]}"

[ -z "$stage" ] || exit 0
for program in "${programs[@]}"; do
  found=$(type -P "$program") || found=""
  [ ! "$found" -ef "$bin/$program" ] || continue
  say "${found:+$found hides $bin/$program. }To run the programs by name, put $bin first in PATH:  export PATH=\"$bin:\$PATH\""
  break
done
