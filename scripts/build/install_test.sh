#!/usr/bin/env bash
# Tests make install, with stand-ins for the programs:  scripts/build/install_test.sh
unset MAKEFLAGS MFLAGS MAKELEVEL PREFIX DESTDIR
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/testing.sh

machine install
cp Makefile "$dir"
for program in standalone functions processor gateway counter counter-sql; do printf '#!/bin/sh\necho %s\n' $program >"$dir/dist/$program"; done
home="$tmp/my home"

make_install() { HOME=$home make --silent --directory "$dir" --old-file build install "$@" 2>&1 || say refused; }

test_the_default_is_in_the_home_folder() {
  want "not in PATH" "$(make_install)" "installed in $home/.local/bin: *export PATH=\"$home/.local/bin:\$PATH\""
  want "the programs" "$(for program in "$home"/.local/bin/*; do "$program"; done | xargs)" "counter counter-sql functions gateway processor standalone"
  want "in PATH" "$(PATH=$home/.local/bin/:$PATH make_install)" "installed in * counter counter-sql"
  want "hidden" "$(PATH=$home/.local/bin:$PATH make_install PREFIX="$tmp/other/")" "*$home/.local/bin/standalone hides $tmp/other/bin/standalone*"
}

test_a_package_is_staged() {
  want "DESTDIR" "$(make_install DESTDIR="$tmp/stage" PREFIX="$tmp/usr")" "installed in $tmp/stage$tmp/usr/bin: * counter counter-sql"
  want "the staged program" "$("$tmp/stage$tmp/usr/bin/counter")" counter
  want "PREFIX itself" "$([ -e "$tmp/usr" ] || say untouched)" untouched
}

test_a_bad_prefix_is_refused() {
  want "empty" "$(make_install DESTDIR="$tmp/stage" PREFIX=)" "PREFIX is empty*refused"
  want "relative" "$(make_install PREFIX=here)" "PREFIX=here: expected a path*refused"
  want "a file" "$(make_install PREFIX="$dir/Makefile")" "*cannot write to $dir/Makefile/bin*refused"
}

run_tests
