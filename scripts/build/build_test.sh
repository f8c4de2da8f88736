#!/usr/bin/env bash
# Tests the output of make, and the scripts that configure the build for a machine:  scripts/build/build_test.sh
# Needs Linux, and a current make.
unset MAKEFLAGS MFLAGS MAKELEVEL # if these were inherited from make check, each make below would print its folder
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/rocksdb.sh
. scripts/lib/testing.sh

test_each_rocksdb_has_its_binding() {
  local case row
  for case in 7.8.3=v1.7.15 7.10.2=v1.7.15 8.9.1=v1.8.12 8.11.4=v1.8.12 9.8.4=v1.9.8 9.10.0=v1.9.8 9.11.2=v1.9.9 \
    10.1.3=v1.10.0 11.1.2=v1.11.1 11.8.1=v1.11.1 \
    10.4.2=v1.10.2 10.9.1=v1.10.7 10.10.1=v1.10.7 5.18.3=none 6.11.4=none 7.7.3=none 8.1.1=none 9.1.0=none 11.0.4=none; do
    row=$(rocksdb_row "${case%=*}") || row="- none"
    want "binding of RocksDB ${case%=*}" "$(cut -d ' ' -f 2 <<<"$row")" "${case#*=}"
  done
}

# For each Go binding of RocksDB, the generated go.mod and go.sum differ from the committed files only in the
# binding's version. The generated files are complete, and their checksums match the fetched modules.
test_each_binding_builds_from_its_own_go_mod() {
  local row tag
  want "the binding in go.mod" "$(rocksdb_row 7.8 | cut -d ' ' -f 2)" "$(rocksdb_in_go_mod)"
  while read -r row; do
    tag=$(cut -d ' ' -f 2 <<<"$row")
    rocksdb_modfile "$row" "$tmp/$tag"
    want "changes in go.mod other than the binding $tag" "$(diff <(grep -v grocksdb go.mod) <(grep -v grocksdb "$tmp/$tag/go.mod"))" ""
    want "changes in go.sum other than the binding $tag" "$(diff <(grep -v grocksdb go.sum) <(grep -v grocksdb "$tmp/$tag/go.sum"))" ""
    [ "$tag" != "$(rocksdb_in_go_mod)" ] || want "go.sum of $tag" "$(diff go.sum "$tmp/$tag/go.sum")" ""
    want "binding used by the go.mod for $tag" "$(go list -mod=readonly -modfile="$tmp/$tag/go.mod" -deps \
      -f '{{with .Module}}{{if eq .Path "github.com/linxGnu/grocksdb"}}{{.Version}}{{end}}{{end}}' ./processor/rocksdb 2>&1 | grep -v '^go: downloading' | sort -u | tr -d '\n')" "$tag"
  done < <(grep '^[0-9]' $rocksdb_table)
}

# compilers VERSION installs fake C and C++ compilers. They pretend to find that version of RocksDB, and compile nothing.
compilers() {
  # shellcheck disable=SC2016 # the generated script expands the variables
  printf '#!/bin/sh\ncase "$*" in *-lrocksdb*) cat >/dev/null ;; *) echo "no such thing" >&2; exit 1 ;; esac\n' >"$dir/bin/gcc"
  printf '#!/bin/sh\ncat >/dev/null\necho "%s"\n' "$1" >"$dir/bin/g++"
  chmod +x "$dir/bin/gcc" "$dir/bin/g++"
}

# decide [NAME=VALUE…] prints the output of deps.sh on one line, and then the store that deps.sh chose.
decide() {
  (cd "$dir" && env -u CC -u CXX -u CGO_CFLAGS -u CGO_LDFLAGS -u CGO_ENABLED -u GOFLAGS -u STORE PATH="$dir/bin" "$@" scripts/build/deps.sh 2>&1) |
    tr '\n' ' ' || true
  grep '^store=' "$dir/dist/.store" 2>/dev/null || true
}

test_without_a_compiler_state_is_in_memory() {
  machine bare
  want "no compiler" "$(decide STORE=auto)" "building without RocksDB: *compiler is missing*store=memory"
  want "no compiler: a second run prints nothing" "$(decide STORE=auto)" "store=memory"
  want "STORE=memory without a compiler" "$(decide STORE=memory)" "no RocksDB, since STORE=memory is set: *store=memory"
  want "STORE=rocksdb without a compiler" "$(decide STORE=rocksdb)" "STORE=rocksdb: *compiler is missing: install *"
  want "an unknown store" "$(decide STORE=disk)" "STORE=disk: expected auto, rocksdb or memory *"
}

test_a_rocksdb_without_binding_is_not_used() {
  machine old
  compilers 6.11.4
  want "RocksDB 6.11" "$(decide STORE=auto)" "building without RocksDB: RocksDB is 6.11.4, but there are Go bindings only for 7.8 to 7.x, *store=memory"
  want "STORE=rocksdb with RocksDB 6.11" "$(decide STORE=rocksdb)" "STORE=rocksdb: RocksDB is 6.11.4*"
  want "no cgo" "$(decide STORE=auto CGO_ENABLED=0)" "building without RocksDB: CGO_ENABLED is 0*store=memory"
}

# apt-cache prints in the user's language, so deps.sh has to set the locale before it parses the output.
test_in_german_apt_is_understood() {
  local tool
  machine german
  for tool in dpkg apt-get; do ln -s "$(type -P true)" "$dir/bin/$tool"; done
  rm "$dir/bin/id"
  printf '#!/bin/sh\necho 0\n' >"$dir/bin/id" # root may install packages
  # shellcheck disable=SC2016 # the generated script expands the variables
  printf '#!/bin/sh\n[ "$LC_ALL" = C ] && echo "  Candidate: 6.11.4-3" || echo "  Installationskandidat: 6.11.4-3"\n' >"$dir/bin/apt-cache"
  chmod +x "$dir/bin/id" "$dir/bin/apt-cache"
  want "a German apt-cache offers 6.11" "$(decide STORE=auto LC_ALL=)" "*: this Linux release has RocksDB 6.11.4, but there are Go bindings only for 7.8 to 7.x, *"
}

# A newer RocksDB may lack functions that the Go binding calls. So whenever the installed RocksDB changes, deps.sh
# checks that the binding links with it.
test_a_binding_that_does_not_link_is_not_used() {
  machine new
  decide STORE=auto >/dev/null
  compilers 9.10.0
  want "RocksDB 9.10" "$(decide STORE=auto)" "*no such thing*RocksDB 9.10.0 is installed, but *v1.9.8, does not build*install RocksDB 9.8,*store=memory"
  want "go.mod of 9.10" "$(grep grocksdb "$dir/dist/go.mod")" "*grocksdb v1.9.8"
  want "RocksDB 9.10: a second run prints nothing" "$(decide STORE=auto)" "store=memory"
}

test_a_binding_that_cannot_be_fetched_is_named() {
  machine offline
  compilers 9.11.2
  want "no network" "$(decide STORE=auto GOPROXY=off GOMODCACHE="$dir/modules")" "*v1.9.9, cannot be fetched*GOPROXY*store=memory"
}

test_a_missing_library_beside_rocksdb_is_named() {
  machine snappy
  compilers 11.8.1
  printf '#!/bin/sh\ncat >/dev/null\necho "ld: cannot find -lsnappy" >&2\nexit 1\n' >"$dir/bin/gcc"
  want "no snappy" "$(decide STORE=auto)" "*RocksDB 11.8.1 is installed, but *cannot find -lsnappy*store=memory"
}

test_a_mac_is_told_of_homebrew() {
  local remedy
  machine mac
  rm "$dir/bin/uname"
  printf '#!/bin/sh\necho Darwin\n' >"$dir/bin/uname"
  printf '#!/bin/sh\n[ "$1" = install ] || echo /brew\n' >"$dir/bin/brew"
  chmod +x "$dir"/bin/{uname,brew}
  remedy=$(decide STORE=auto | sed -n 's/.*For RocksDB: \(.*\); then make deps.*/\1/p')
  want "the settings after the remedy" "$(PATH=$dir/bin bash -c "$remedy"' && echo "$STORE $CGO_CFLAGS $CGO_LDFLAGS"')" \
    "rocksdb -O2 -I/brew/include -L/brew/lib"
  want "STORE=rocksdb without it" "$(decide STORE=rocksdb)" "STORE=rocksdb: *missing: brew install rocksdb *"
}

# fake_go VERSION installs a go command that can fetch another one unless $dir/offline exists. Its cache is empty
# unless $dir/cached exists.
fake_go() {
  rm -f "$dir"/bin/{go,ln,find}
  ln -s "$(type -P ln)" "$(type -P find)" "$dir/bin"
  cat >"$dir/bin/go" <<END
#!/usr/bin/env bash
version=go$1
[[ \$0 != */.go/go ]] || version=\$(<"$dir/fetched/version")
case \$* in
  version) echo "go version \$version linux/amd64" ;;
  "env GOVERSION") echo \$version ;;
  "env GOTOOLCHAIN") echo \$GOTOOLCHAIN ;;
  "env GOVERSION GOTOOLCHAIN") printf '%s\n' \$version \$GOTOOLCHAIN ;;
  "env GOROOT") echo fetching >&2 && [ ! -e "$dir/offline" ] && echo \$GOTOOLCHAIN >"$dir/fetched/version" && echo "$dir/fetched" ;;
  "build -n"*) [ -e "$dir/cached" ] || echo /tool/compile ;;
esac
END
  chmod +x "$dir/bin/go"
  mkdir -p "$dir/fetched/bin"
  cp "$dir/bin/go" "$dir/fetched/bin"
}

# go_for_make [NAME=VALUE…] prints what deps.sh says under make, and the version of Go that the next command gets.
go_for_make() {
  env -u GOROOT PATH="$dir/bin" GOTOOLCHAIN=auto "$@" "$(type -P make)" -s -C "$dir" -f "$PWD/Makefile" \
    --eval 'it: ; scripts/build/deps.sh go && go env GOVERSION' it 2>&1 | tr '\n' ' ' || true
}

test_an_old_patch_release_of_go_is_replaced() {
  local patched
  patched=go$(sed -n 's/^go_patched=\([^ ]*\).*/\1/p' scripts/build/deps.sh)
  want "the version in go.mod" "$(grep -E '^(go|toolchain) ' go.mod | tr -d ' ')" "${patched%.*}.[0-9]"
  machine patch
  fake_go 1.27.0
  want "GOTOOLCHAIN=local" "$(go_for_make GOTOOLCHAIN=local)" "go1.27.0 "
  touch "$dir/offline"
  want offline "$(go_for_make)" "fetching warning: * go1.27.0 "
  want "offline again" "$(go_for_make)" "go1.27.0 "
  rm "$dir"/{offline,dist/.go-unfetched}
  fake_go 1.24.4
  want "the Go of Debian 13" "$(go_for_make)" "fetching $patched "
  want "the next build" "$(go_for_make)" "$patched "
  fake_go 1.27.99
  want "a newer Go" "$(go_for_make)" "go1.27.99 "
}

test_a_go_that_is_too_new_is_replaced() {
  local patched too_new
  patched=go$(sed -n 's/^go_patched=\([^ ]*\).*/\1/p' scripts/build/deps.sh)
  too_new=$(sed -n 's/^go_too_new=\([^ ]*\).*/\1/p' scripts/build/deps.sh)
  want "the first Go that the library refuses" \
    "$(grep -h '^//go:build' "$(go list -f '{{.Dir}}' github.com/cockroachdb/swiss)"/runtime_*.go)" "*!go$too_new)*"
  machine too-new
  fake_go "${too_new}rc1"
  want "a chosen Go" "$(go_for_make GOTOOLCHAIN=local)" "warning: *GOTOOLCHAIN=$patched go${too_new}rc1 "
  want "an installed Go" "$(go_for_make)" "fetching $patched "
}

test_an_outdated_patch_release_fails_the_night() {
  machine outdated
  rm -f "$dir/bin/go"
  printf '#!/bin/sh\nfor v in $RELEASES; do printf " v0.0.1-go$v.linux-amd64"; done\n' >"$dir/bin/go"
  chmod +x "$dir/bin/go"
  sed -i.old 's/^go_patched=[^ ]*/go_patched=1.27.9/' "$dir/scripts/build/deps.sh"
  releases() { RELEASES=$1 PATH=$dir/bin:$PATH "$dir/scripts/test/go-release.sh" 2>&1 || say refused; }
  want "the newest" "$(releases '1.27.8 1.27.9 1.28.12 1.27rc1')" "Go 1.27.9 is the newest patch release"
  want "a newer one" "$(releases '1.27.10 1.27.9')" "*is 1.27.10: set go_patched*refused"
  want "no list" "$(releases '')" "*lists no release*refused"
}

# memory AVAILABLE SWAP CGROUP [FILE=TEXT…] prints what deps.sh says on a machine with so many MiB.
memory() {
  local file
  rm -rf "${dir:?}/sys"
  mkdir -p "$dir"/{proc/self,sys/fs/cgroup/{a/b,memory}}
  printf 'MemAvailable: %d kB\nSwapFree: %d kB\n' $(($1 << 10)) $(($2 << 10)) >"$dir/proc/meminfo"
  say "$3" >"$dir/proc/self/cgroup"
  for file in "${@:4}"; do say "${file#*=}" >"$dir/sys/fs/cgroup/${file%=*}"; done
  sed -E 's#/(proc|sys)/#.&#g' scripts/lib/memory.sh >"$dir/scripts/lib/memory.sh"
  GOTOOLCHAIN=local PATH="$dir/bin" "$dir/scripts/build/deps.sh" plain 2>&1 || say refused
}

test_a_build_without_the_memory_does_not_begin() {
  local gb=$((1 << 30)) used=$((400 << 20))
  machine small
  fake_go 1.27.0
  want "a server with 1 GB" "$(memory 700 0 0::/)" "*only 700 MiB*swapon*refused"
  want "with swap" "$(memory 700 2048 0::/a/b a/memory.max=max)" ""
  want "LOW_MEMORY=try" "$(LOW_MEMORY=try memory 700 0 0::/)" ""
  want "an empty container" "$(memory 9000 0 0::/ memory.max=$gb "memory.stat=file $used")" ""
  want "a parent's limit" "$(memory 9000 0 0::/a/b a/memory.max=$gb "a/memory.stat=anon $used")" "*only 624 MiB*refused"
  want "forbidden swap" "$(memory 9000 2048 0::/ memory.max=$used memory.swap.max=0)" "*only 400 MiB*refused"
  want "cgroups of version 1" "$(memory 9000 0 4:memory:/docker/c memory/memory.limit_in_bytes=$gb \
    "memory/memory.stat=total_rss $used")" "*only 624 MiB*refused"
  touch "$dir/cached"
  want "a later build" "$(memory 700 0 0::/)" ""
  want "a killed compiler" "$(scripts/build/progress.sh building echo "a/b: compile: signal: killed" 2>&1)" "*memory*swapon*"
}

test_a_missing_linter_is_an_error() {
  machine unlinted
  want "no shellcheck" "$(PATH="$dir/bin" "$dir/scripts/build/deps.sh" shellcheck 2>&1 || say refused)" "shellcheck is missing: install it*refused"
}

# go.sh runs the go command with the store and the binding that deps.sh chose, from any folder.
test_go_runs_as_decided() {
  machine go
  printf 'asked=auto\nstore=rocksdb\nmodfile=dist/go.mod\n' >"$dir/dist/.store"
  rocksdb_modfile "$(rocksdb_row 9.10)" "$dir/dist"
  mkdir "$dir/sub"
  want "the binding, seen in a subfolder" "$(cd "$dir/sub" && ../scripts/build/go.sh go list -m -f '{{.Version}}' github.com/linxGnu/grocksdb 2>&1)" v1.9.8
  want "cgo for RocksDB" "$("$dir/scripts/build/go.sh" go env CGO_ENABLED)" 1
  printf 'asked=memory\nstore=memory\n' >"$dir/dist/.store"
  want "no cgo for memory" "$("$dir/scripts/build/go.sh" go env CGO_ENABLED)" 0
}

# advised ROCKSDB follows what "make deps" advises on a machine with that RocksDB, and prints the advice.
advised() {
  local line
  compilers "$1"
  line=$(cd "$dir" && env -u GOWORK -u GOFLAGS -u CGO_ENABLED -u STORE PATH="$dir/bin" \
    scripts/build/deps.sh anew | sed -n 's/^for plain go .*, run: //p')
  (cd "$dir" && GOWORK='' GOFLAGS='' bash -c "$line")
  say "$line"
}

test_plain_go_gets_the_binding_that_make_uses() {
  local query=(go list -m -f '{{or .Replace .}}' github.com/linxGnu/grocksdb)
  machine plain
  say 'rocksdb_fits() { :; }' >>"$dir/scripts/lib/rocksdb.sh"
  mkdir "$dir/sub"
  plain() { (cd "$dir/sub" && GOWORK='' GOFLAGS='' "$@" "${query[@]}" 2>&1 | tail -n 1); }
  want "Debian 12" "$(advised 7.8.3) $(plain)" " * v1.7.15"
  want "Debian 13" "$(advised 9.10.0) $(plain)" "ln * v1.9.8"
  want "make beside it" "$(plain ../scripts/build/go.sh)" "* v1.9.8"
  want "a newer RocksDB" "$(advised 11.8.1) $(plain)" " * v1.11.1"
  want "another module under make" "$(GOWORK='' GOFLAGS='' make -s -C "$dir" -f "$PWD/Makefile" \
    --eval 'it: ; cd scripts/release/image && go list -m' it 2>&1)" "*/image"
  want "back on Debian 12's" "$(advised 7.8.3) $(plain)" " * v1.7.15"
  (cd "$dir" && rm go.work go.work.sum && GOWORK='' GOFLAGS='' go work init .)
  want "a workspace of the user's" "$(advised 9.10.0) $(plain)" "go work edit * v1.9.8"
  want "once more" "$(advised 9.10.0)" ""
  want "a RocksDB without a binding" "$(advised 6.11.4)" "export CGO_ENABLED=0"
}

test_clean_removes_only_the_links_to_its_own_workspace() {
  machine clean
  ln -s dist/.work/go.work dist/.work/go.work.sum "$dir"
  make -s -C "$dir" -f "$PWD/Makefile" clean
  want "links into dist" "$(find "$dir" -name 'go.work*')" ""
  touch "$dir/go.work"
  ln -s ../go.work.sum "$dir"
  make -s -C "$dir" -f "$PWD/Makefile" clean
  want "the user's own" "$(find "$dir" -name 'go.work*' | grep -c .)" 2
}

test_a_failed_install_of_packages_shows_why() {
  machine npm
  printf '#!/bin/sh\ncase $* in *--silent*) ;; *) echo ENOTEMPTY >&2 ;; esac\nexit 217\n' >"$dir/bin/npm"
  printf '#!/bin/sh\n' >"$dir/bin/node"
  chmod +x "$dir"/bin/{npm,node}
  want "npm's error" "$(PATH=$dir/bin:$PATH "$dir/scripts/run/serverless.sh" check 2>&1)" "*ENOTEMPTY*delete */node_modules*"
}

# Only the C library resolves some names of brokers, such as those of mDNS.
test_the_processor_may_use_the_resolver_of_the_c_library() {
  want "builds with netgo" "$(make -n build | grep -c netgo)" 0
}

test_progress_keeps_errors_and_the_status() {
  local out status=0
  out=$(scripts/build/progress.sh building bash -c 'echo internal/cpu; echo "# a/b" >&2; echo "x.go:1: wrong" >&2; exit 3' 2>&1) || status=$?
  want "status" $status 3
  want "output of a failed build" "$out" $'# a/b\nx.go:1: wrong'
  want "a long build" "$(scripts/build/progress.sh building seq -f 'package%g' 30 2>&1)" $'building\n*30 packages compiled in * s'
}

# "make help" lists every target of the Makefile once. The test skips targets that are aliases.
test_help_lists_each_target_once() {
  local target listed
  listed=$(make --no-print-directory help)
  # shellcheck disable=SC2013 # the loop is meant to read words, not lines
  for target in $(sed -n 's/^\.PHONY: //p' Makefile scripts/*/*.mk); do
    want "make help lists $target" "$(grep -c "^  make $target " <<<"$listed")" 1
  done
  want "targets without .PHONY" "$(grep -ho '^[a-z-]*:' Makefile scripts/*/*.mk | tr -d : | sort |
    comm -23 - <(sed -n 's/^\.PHONY: //p' Makefile scripts/*/*.mk | tr ' ' '\n' | sort) | tr '\n' ' ')" ""
  want "the first targets in make help" "$(sed -n 's/^  make \([a-z]*\) .*/\1/p' <<<"$listed" | sed -n 1,5p | tr '\n' ' ')" "run demo like test install "
}

# Two of a screen's 24 lines are for the prompts.
test_make_alone_fits_one_screen() {
  local screen target
  screen=$(make --no-print-directory)
  want "what does not fit" "$(awk 'NR > 22 || length > 80' <<<"$screen")" ""
  for target in run test start-processor help; do want "$target" "$screen" "*make $target *"; done
}

test_a_mistyped_target_gets_a_hint() {
  want "strat-kafka" "$(make strat-kafka 2>&1)" "there is no target strat-kafka: did you mean make start-kafka?*"
  want "an included target" "$(make simulat 2>&1)" "*did you mean make simulate?*"
  want "rnu" "$(make rnu 2>&1)" "*did you mean make run?*"
  want "xyzzy" "$(make xyzzy 2>&1)" "there is no target xyzzy (make help lists the targets)*"
}

run_tests
