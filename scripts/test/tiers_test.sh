#!/usr/bin/env bash
# Tests that the forges run every check, and that a failure at night is reported:  scripts/test/tiers_test.sh
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/testing.sh

# words PATTERN FILE prints the sorted words of the lists in a file. The first group of PATTERN is such a list.
words() { sed -En "s/$1/\1/p" "$2" | tr -s ', ' '\n' | sort | xargs; }

test_both_forges_run_every_target_and_step() {
  local forge
  for forge in .github/workflows/ci.yml .gitlab-ci.yml; do
    want "the targets of $forge" "$(words '.*TARGET: \[([^]]*).*' $forge)" "$(words '^targets=\((.*)\)' .ci/run)"
    want "the steps of $forge" "$(words '.*STEP: \[([^]]*).*' $forge)" "$(words '^steps=\((.*)\)' scripts/test/nightly.sh)"
    want "the Kafkas of $forge" "$(words '.*KAFKAS: \[([^]]*).*' $forge)" "$(words '^KAFKAS [?]= ([^#]*).*' scripts/test/tests.mk)"
  done
}

# ci_machine makes a machine on which "ci TARGET" runs .ci/run with a make that fails for that target.
ci_machine() {
  machine "$1"
  cp -r .ci "$dir"
  sed -i.old -E '/^step (unpack|packages|duckdb)/d' "$dir/.ci/run" # these install tools
  printf '#!/bin/sh\nprintf "distributed-counter/%%s\\n" likes test/simulation web\n' >"$dir/scripts/build/go.sh"
  printf '#!/bin/sh\necho "made $* <$PKG>"\nfor last; do :; done\n[ "$last" != "$FAILING" ]\n' >"$dir/bin/make"
  chmod +x "$dir/bin/make"
  ci() { PKG='' FAILING=$1 PATH=$dir/bin:$PATH bash "$dir/.ci/run" 2>&1 || say refused; }
}

test_ci_runs_each_target_and_fails_with_any() {
  local failing
  ci_machine ci
  want "no failure" "$(ci none)" '*made test-all <distributed-counter/likes distributed-counter/web>*all passed*in all'
  for failing in $(words '^targets=\((.*)\)' .ci/run) PKG=./test/simulation; do
    want "$failing" "$(ci "$failing")" "*made*$failing <*FAILED*in all?refused"
  done
}

test_ci_prints_the_times_and_warns_of_a_slow_step() {
  ci_machine budget
  sed -i.old "s/test-web']=[0-9]*/test-web']=-1/" "$dir/.ci/run"
  local printed
  printed=$(ci none)
  # Steps are listed as they end, so one in the background can stand anywhere.
  want "the end" "$printed" '*all passed*make test-web*in all?warning: make test-web took * s, but its budget is -1 s'
  want "the background" "$printed" '*all passed*in the background: make*check-go*in all*'
}

test_the_check_of_a_release_goes_on_where_it_stopped() {
  machine release
  cd "$dir"
  git init -q .
  printf '#!/bin/sh\ncase "$*" in *$FAILING*) exit 1 ;; *$SKIPPED*) echo "--- SKIP" ;; *) echo "--- PASS" ;; esac\n' >scripts/build/go.sh
  check() { { FAILING=$1 SKIPPED=$2 scripts/test/check-release.sh "${3:-}" 2>&1 || say refused; } | grep -v 'output goes'; }
  want "a part" "$(check none none 'seeds-1$')" '== seeds-1: passed in * s?1 of * pieces have passed*left: seeds-21 *'
  want "the rest" "$(check TestUpgrade TestLeaders)" '== seeds-21: passed*failed: TestUpgrade TestLeaders?refused'
  want "what has failed" "$(check none none | cut -d : -f 1 | xargs)" '== TestUpgrade == TestLeaders * of * on this code.'
  say 'package p' >p.go
  want "other code" "$(check none none Wide)" '== TestWideUpgrade: passed in * s?1 of *'
  want "no such piece" "$(check none none sock)" 'no piece matches sock*refused'
}

test_each_piece_of_that_check_is_a_test() {
  local name
  for name in $(grep -oE '\bTest[A-Z][A-Za-z]+' scripts/test/check-release.sh); do
    want "$name" "$(grep -h "^func $name(" test/chaos/*_test.go)" 'func *'
  done
}

test_a_change_affects_its_package_and_those_that_import_it() {
  local p
  machine changed
  cd "$dir"
  rm -r go.sum deploy scripts/release
  printf 'module example\n\ngo 1.21\n' >go.mod
  for p in low middle high tested apart; do mkdir -p $p/testdata && say "package $p" >$p/$p.go; done
  say 'import _ "example/low"' >>middle/middle.go
  say 'import _ "example/middle"' >>high/high.go
  say 'package tested_test;' 'import _ "example/middle"' >tested/tested_test.go
  commit() { git add . && git -c user.name=test -c user.email=test@example.com commit -qm "$1"; }
  affected() { GOFLAGS=-buildvcs=false scripts/test/changed.sh "${1:-packages}" | xargs; }
  git init -q -b main . && commit first
  want "no change" "$(affected)" ""
  say data >"middle/testdata/a new file"
  want "new test data" "$(affected)" "./middle"
  git checkout -q -b topic
  say '// changed' >>low/low.go && commit second
  want "a committed change" "$(affected)" "./high ./low ./middle ./tested"
  say '// changed' >>go.mod
  want "the module" "$(affected)" "./..."
  want "without importers" "$(affected edited)" "./low ./middle"
}

test_make_test_needs_no_network_and_repeats_only_what_has_changed() {
  machine cached
  mkdir -p "$dir/p" "$dir/pages/deep"
  cp -r Makefile internal/testing/program "$dir"
  cd "$dir"
  rm -r deploy
  go mod download
  : >dist/.store
  say 'package main; func main() {}' >p/main.go
  say 'package main; import ("testing"; "distributed-counter/program"); func TestAny(t *testing.T) { program.DependOnSources(t) }' >p/main_test.go
  say old >pages/deep/page.md
  git init -q . && git add p && git -c user.name=test -c user.email=test@example.com commit -qm first
  quick() {
    { CI='' RAPID_SEED=1 GOPROXY=off GOFLAGS=-x TEST_EVENTS='' PKG=./p make --old-file deps test 2>&1 || say refused; } |
      grep -E '^ *(PASS|FAIL) |/link |^refused' | tr -s ' ' || true
  }
  want "the first run" "$(quick)" '*/link *PASS p (*s)*'
  want "its events" "$(<dist/tests/quick.json)" '*"Action":"pass"*"Test":"TestAny"*'
  want "an unchanged run links nothing" "$(quick)" 'PASS p (cached)'
  say changed >pages/deep/page.md
  want "a changed file" "$(quick)" '*PASS p (*s)*'
  say 'package main; import "testing"; func TestBad(t *testing.T) { t.Fail() }' >p/bad_test.go
  want "a failed test" "$(quick)" '*FAIL p *refused'
}

test_a_failed_step_fails_the_night_but_does_not_end_it() {
  machine nightly
  printf '#!/bin/sh\necho "made $1"\n[ "$1" != fuzz ]\n' >"$dir/bin/make"
  chmod +x "$dir/bin/make"
  nightly() { PATH=$dir/bin:$PATH "$dir/scripts/test/nightly.sh" "$@" 2>&1 || say refused; }
  want "a failed step" "$(nightly fuzz soak)" '*made fuzz*made soak*STEPS="fuzz"*refused'
  want "a passed step" "$(nightly soak)" '*made soak*passed after * s'
  want "an unknown step" "$(nightly soak sock)" 'there is no nightly step sock*refused'
}

test_a_nightly_step_uses_the_newest_go() {
  machine newest
  rm -f "$dir/bin/go"
  printf '#!/bin/sh\nfor v in $RELEASES; do printf " v0.0.1-go$v.linux-amd64"; done\n' >"$dir/bin/go"
  printf '#!/bin/sh\necho "made $1 with $GOTOOLCHAIN, $TEST_TAGS"\n' >"$dir/bin/make"
  chmod +x "$dir"/bin/{go,make}
  night() { RELEASES=$1 PATH=$dir/bin:$PATH "$dir/scripts/test/nightly.sh" newest-go 2>&1 || say refused; }
  want "a candidate" "$(night '1.27.9 1.27.10 1.27rc1 1.28rc1')" '*made test-all with go1.28rc1, untested_go_version*'
  want "its release" "$(night '1.27.10 1.28.0 1.28rc2')" '*made test-all with go1.28.0,*'
  want "no list" "$(night '')" '*FAILED*refused'
}

test_fuzzing_finds_each_target_and_prints_the_input_that_fails() {
  machine fuzz
  rm "$dir/go.sum"
  printf 'module example\n\ngo 1.21\n' >"$dir/go.mod"
  mkdir "$dir/p"
  cat >"$dir/p/p_test.go" <<'GO'
package p

import "testing"

func FuzzBad(f *testing.F) {
	f.Fuzz(func(t *testing.T, b []byte) {
		if len(b) > 0 {
			t.Fail()
		}
	})
}

func FuzzBadly(f *testing.F) { f.Fuzz(func(*testing.T, []byte) {}) }
GO
  want fuzz.sh "$(GOFLAGS=-buildvcs=false "$dir/scripts/test/fuzz.sh" 1000x ./p 2>&1 || say refused)" \
    '*go test fuzz v1*1 passed, 1 failed*p: FuzzBad?refused'
}

test_the_end_of_the_time_for_fuzzing_is_no_failure() {
  machine deadline
  echo 'func FuzzAny(f *testing.F) {}' >"$dir/p_test.go"
  rm -f "$dir/bin/go"
  printf '#!/bin/sh\n[ "$1" != list ] || exec pwd\necho "    $FAILURE"\nexit 1\n' >"$dir/bin/go"
  chmod +x "$dir/bin/go"
  fuzz() { FAILURE=$1 PATH=$dir/bin:$PATH "$dir/scripts/test/fuzz.sh" 1s . 2>&1 || say refused; }
  want "Go's deadline" "$(fuzz 'context deadline exceeded')" '*1 passed, 0 failed'
  want "the target's deadline" "$(fuzz 'p_test.go:1: context deadline exceeded')" '*0 passed, 1 failed*refused'
}

run_tests
