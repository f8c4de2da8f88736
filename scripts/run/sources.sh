#!/usr/bin/env bash
# Tells which code a program has in this folder:  scripts/run/sources.sh api | gateway | processor | eraser  COMMAND
#   list        prints the files that it is built from
#   cksum       prints one checksum of their names and contents
#   newer FILE  prints those that were saved later than FILE
# Tests, docs and the commit are not among them. The script follows the imports itself, since a machine that builds
# in containers may lack the modules and the version of Go that "go list" needs.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export LC_ALL=C
shopt -s nullglob

# references FILE… prints "import FOLDER" for each of our packages that Go files import, and "embed PATTERN" for what
# they embed.
references() {
  awk -F '"' '
    /^(import)?[ \t]*[A-Za-z0-9_.]* ?"distributed-counter\/[^"]*"/ { print "import", substr($2, index($2, "/") + 1) }
    /^\/\/go:embed / {
      folder = FILENAME
      sub(/[^\/]*$/, "", folder)
      n = split($0, patterns, " ")
      for (i = 2; i <= n; i++) { sub(/^all:/, "", patterns[i]); print "embed", folder patterns[i] }
    }' "$@" </dev/null
}

# walk FOLDER prints the files of a package, and of all our packages that it depends on.
walk() {
  local folders=$1 seen=" $1 " folder file files kind path
  while [ -n "$folders" ]; do
    files=()
    for folder in $folders; do
      for file in "$folder"/*.{go,c,h,s}; do
        [[ $file == *_test.go ]] || files+=("$file")
      done
    done
    [ ${#files[@]} != 0 ] || return 0
    printf '%s\n' "${files[@]}"
    folders=""
    while read -r kind path; do
      if [ "$kind" = embed ]; then
        for file in $path; do
          [ ! -e "$file" ] || find "$file" -type f
        done
      elif [[ $kind == import && $seen != *" $path "* ]]; then
        seen+="$path "
        folders+=" $path"
      fi
    done <<<"$(references ${files[@]+"${files[@]}"})"
  done
}

sources=(go.mod)
main=${1/#api/functions}
while IFS= read -r file; do
  [ -z "$file" ] || sources+=("$file")
done <<<"$(walk "${main/#eraser/counter}" | sort -u)"

case $2 in
  list) printf '%s\n' "${sources[@]}" ;;
  cksum) cksum "${sources[@]}" | cksum | tr ' ' - ;;
  newer) find "${sources[@]}" -newer "$3" ;;
  *) echo "$2: expected list, cksum or newer" >&2; exit 1 ;;
esac
