# shellcheck shell=bash
# These functions find this machine's RocksDB, and a Go binding (grocksdb) that fits it. Source this file after
# process.sh, with the repository's root as the working directory.

rocksdb_table=scripts/build/rocksdb.txt
rocksdb_libraries="-lrocksdb -pthread -lstdc++ -ldl -lm -lzstd -llz4 -lz -lsnappy" # grocksdb uses these flags

# rocksdb_found prints the version of RocksDB that a program would be compiled with. It fails if there is no RocksDB.
rocksdb_found() {
  local header
  # shellcheck disable=SC2086 # the flags must be split into words
  header=$(printf '#include <rocksdb/version.h>\nROCKSDB_MAJOR.ROCKSDB_MINOR.ROCKSDB_PATCH\n' |
    $(go env CXX) ${CGO_CFLAGS:-} -E -P -xc++ - 2>/dev/null) || return 1
  tail -1 <<<"$header" | tr -d ' '
}

# rocksdb_links reports whether a C program that uses RocksDB can be linked.
rocksdb_links() { rocksdb_link 2>/dev/null; }

# rocksdb_link links that program, and lets the compiler print its errors.
rocksdb_link() {
  # shellcheck disable=SC2086 # the flags must be split into words
  printf '#include <rocksdb/c.h>\nint main(void) { return rocksdb_options_create() == 0; }\n' |
    $(go env CC) -xc - -o /dev/null ${CGO_CFLAGS:-} ${CGO_LDFLAGS:-} $rocksdb_libraries
}

# rocksdb_row VERSION prints the row of rocksdb.txt for that version of RocksDB. It fails if no row applies.
rocksdb_row() {
  awk -v version="$1" '
    BEGIN { split(version, v, ".") }
    /^[0-9]/ { split($1, r, "."); if (r[1] == v[1] && r[2] <= v[2] + 0) { row = $0 } }
    END { if (row == "") { exit 1 }; print row }' $rocksdb_table
}

# rocksdb_versions prints the versions that rocksdb.txt supports, as text for a message: "7.8 to 7.x" and so on.
rocksdb_versions() {
  awk '/^[0-9]/ { split($1, r, "."); if (!(r[1] in seen)) { seen[r[1]] = 1; list = list ", " $1 " to " r[1] ".x" } }
    END { print substr(list, 3) }' $rocksdb_table
}

# rocksdb_modfile ROW FOLDER writes copies of go.mod and go.sum to FOLDER. The copies name the version of grocksdb
# given in ROW, and are otherwise unchanged. Go verifies the checksum of that version as it does for any module.
rocksdb_modfile() {
  local version tag sum modsum module=github.com/linxGnu/grocksdb
  # shellcheck disable=SC2034 # version is unused, but read needs a variable for that field
  read -r version tag sum modsum <<<"$1"
  mkdir -p "$2"
  sed "s|^\(.*$module\) v[^ ]*|\1 $tag|" go.mod >"$2/go.mod.new"
  awk -v module=$module -v tag="$tag" -v sum="$sum" -v modsum="$modsum" '
    $1 != module { print; next }
    $2 ~ /\/go\.mod$/ { print module, tag "/go.mod", modsum; next }
    { print module, tag, sum }' go.sum >"$2/go.sum.new"
  mv "$2/go.sum.new" "$2/go.sum"
  mv "$2/go.mod.new" "$2/go.mod"
}

# rocksdb_workspace ROW FOLDER writes a go.work and its go.work.sum to FOLDER. Linked into the repository's root, they
# give plain go commands and editors the grocksdb of ROW.
rocksdb_workspace() {
  local version tag sum modsum module=github.com/linxGnu/grocksdb
  read -r version tag sum modsum <<<"$1"
  mkdir -p "$2"
  printf '%s\n\n' "// make deps writes this file, for RocksDB $version." "$(grep '^go ' go.mod)" "use ." >"$2/go.work"
  say "replace $module => $module $tag" >>"$2/go.work"
  printf '%s\n' "$module $tag $sum" "$module $tag/go.mod $modsum" >"$2/go.work.sum"
}

# rocksdb_in_go_mod prints the tag of grocksdb in go.mod.
rocksdb_in_go_mod() { sed -n 's|.*github.com/linxGnu/grocksdb \(v[^ ]*\).*|\1|p' go.mod; }

# rocksdb_fetched reports whether Go has the sources of the binding that go.sh would use, or can fetch them.
rocksdb_fetched() { scripts/build/go.sh go list github.com/linxGnu/grocksdb >/dev/null 2>&1; }

# rocksdb_fits reports whether a Go program links with the binding that go.sh would use. Each version of the
# binding calls every function of one version of RocksDB. A newer RocksDB may lack some of these functions, and linking
# then fails. The compiled binding stays in Go's cache, so the later build does not compile it again.
rocksdb_fits() {
  mkdir -p dist/.binding # the leading dot keeps the pattern ./... from matching this folder
  printf 'package main\n\nimport _ "github.com/linxGnu/grocksdb"\n\nfunc main() {}\n' >dist/.binding/main.go
  scripts/build/progress.sh "compiling RocksDB's binding: about a minute the first time" \
    scripts/build/go.sh go build -v -buildvcs=false -o dist/.binding/ ./dist/.binding/main.go
}
