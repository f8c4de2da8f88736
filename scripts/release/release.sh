#!/usr/bin/env bash
# Makes a release of the last commit:  scripts/release/release.sh v1.2.3
# It creates dist/release/v1.2.3 with
#   distributed-counter-v1.2.3-SYSTEM-ARCHITECTURE.tar.gz  all programs, with the licenses of everything in them;
#                                                          for Linux, also deploy/one-server
#   image-v1.2.3-PROGRAM.tar                               a container image for both architectures, as an OCI layout
#   lambda-v1.2.3-ARCHITECTURE.zip                         the API as a Lambda function
#   like-counter-1.2.3.tgz                                 the browser client, for npm install
#   sbom.cdx.json                                          what the programs are made of
#   notes.md                                               the changes, from CHANGELOG.md
#   SHA256SUMS
# Two builds yield identical bytes on any machine if they use the same commit, Debian packages, and versions of Go,
# Node.js and npm.
#
#   STORE  rocksdb: the Linux builds of processor and standalone are linked with RocksDB; this requires Debian 12
#          memory: both programs are built without RocksDB and keep state in memory, as they do on macOS and Windows
#          auto (default): RocksDB on Debian 12, otherwise memory
# Needs Linux, for GNU's programs and a current bash.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

version=${1:-}
[[ $version =~ ^v[0-9]+\.[0-9]+\.[0-9]+(-[0-9A-Za-z.-]+)?$ ]] || die "VERSION=$version: expected a semantic version, such as v1.2.3"
store=${STORE:-auto}
if [ "$store" = auto ]; then
  store=memory
  ! grep -qs '^VERSION_CODENAME=bookworm$' /etc/os-release || store=rocksdb
fi
authorities=/usr/share/ca-certificates/mozilla
[ -d $authorities ] || die "$authorities is missing: the images need Debian's package ca-certificates"
commit=$(git rev-parse HEAD)
repository=$PWD out=$PWD/dist/release/$version
plain=(./functions ./gateway ./counter ./deploy/sql/counter-sql) counting=(./processor ./standalone)
programs=("${plain[@]}" "${counting[@]}")
images=(functions gateway counter counter-sql processor standalone)
export VERSION=$version COMMIT=$commit GOFLAGS='' TZ=UTC # TZ is fixed because archives contain local times
umask 022 # the client's tarball contains the modes of its files

# Build from a copy of the commit in a new folder, so that no uncommitted file can get into the release.
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
mkdir "$work/source"
git archive "$commit" | tar -x -C "$work/source"
cd "$work/source"

# compile SYSTEM/ARCHITECTURE FOLDER builds all programs for that platform into FOLDER.
compile() {
  say "compiling for $1"
  STORE=memory scripts/build/compile.sh "$1" "$2" "${plain[@]}"
  case $1 in
    linux/*) STORE=$store scripts/build/compile.sh "$1" "$2" "${counting[@]}" ;;
    *) STORE=memory scripts/build/compile.sh "$1" "$2" "${counting[@]}" ;;
  esac
}

# The function "licenses" prints the licenses of everything in the programs. It fails if a module has no license.
licenses() {
  local module folder file found
  {
    printf 'Go %s\n' "$(go env GOROOT)"
    for system in linux windows; do
      GOOS=$system go list -deps -f '{{with .Module}}{{if not .Main}}{{.Path}} {{.Dir}}{{end}}{{end}}' "${programs[@]}"
    done | sort -u
  } | while read -r module folder; do
    found=""
    for file in "$folder"/{LICENSE,License,LICENCE,COPYING,NOTICE}*; do
      [ -f "$file" ] || continue
      found=1
      printf '== %s: %s\n\n%s\n\n' "$module" "${file##*/}" "$(cat "$file")"
    done
    [ -n "$found" ] || { say "the Go module $module has no license file" >&2; return 1; }
  done
  printf '== The page\n\n%s\n\n' "$(cat web/dist/licences.txt)"
  [ "$store" = memory ] || for file in dist/static/amd64/usr/share/doc/*/copyright; do
    [ ! -L "$(dirname "$file")" ] || continue # a link to another package's license
    printf '== %s\n\n%s\n\n' "$(basename "$(dirname "$file")")" "$(cat "$file")"
  done
}

# pack FOLDER FORMAT [PATH…] writes an archive of a folder, and of these paths of the commit. Every file in the archive
# has the time of the commit.
pack() {
  local file files=()
  for file in "$1"/*; do files+=("--add-file=$file"); done
  git -C "$repository" archive --format "$2" --prefix "${1##*/}/" "${files[@]}" --output "$out/${1##*/}.$2" "$commit" LICENSE CHANGELOG.md "${@:3}"
}

# image_files ARCHITECTURE collects the files of the images. Each stage that the Dockerfile copies from gets a folder.
image_files() {
  local root=$work/image/$1 built=$work/distributed-counter-$version-linux-$1 program parts
  mkdir -p "$root"/source/{empty/data,etc/ssl/certs} "$root/licenses"
  install -d -m 1777 "$root/source/temporary/tmp"
  # Do not use this machine's certificate bundle: the machine's owner may have added certificate authorities.
  (LC_ALL=C && cat "$authorities"/*.crt) >"$root/source/etc/ssl/certs/ca-certificates.crt"
  for program in "${images[@]}"; do
    ln -s built "$root/$program-build"
    parts=("$built/$program")
    case $program in gateway | standalone) parts=(-page web "${parts[@]}") ;; esac
    case $program/$store in processor/rocksdb | standalone/rocksdb) parts+=("dist/static/$1"/*.deb) ;; esac
    mkdir -p "$root/built/sbom/$program"
    go run ./scripts/release/sbom -version "$version" "${parts[@]}" >"$root/built/sbom/$program/sbom.cdx.json"
  done
  ln -s "$built" "$root/built/out"
  cp LICENSE "$root/licenses"
  cat "$work/licenses" <(printf '== ca-certificates\n\n') /usr/share/doc/ca-certificates/copyright >"$root/licenses/LICENSES-OF-OTHERS.txt"
}

# The call "notes SECTION" prints a section of CHANGELOG.md, such as 1.2.3 or Unreleased.
notes() {
  awk -v version="$1" '/^## / { on = $2 == version; next } on' CHANGELOG.md | sed '/./,$!d'
}

say "packing the client"
scripts/release/client.sh "$version" "$work"
folders=()
for target in linux/amd64 linux/arm64 darwin/amd64 darwin/arm64 windows/amd64; do
  folders+=("$work/distributed-counter-$version-${target/\//-}")
  compile $target "${folders[-1]}"
done
licenses >"$work/licenses"
rm -rf "$out"
mkdir -p "$out"
cp "$work"/like-counter-*.tgz "$out"
for folder in "${folders[@]}"; do
  cp "$work/licenses" "$folder/LICENSES-OF-OTHERS.txt"
  cp scripts/release/release.txt "$folder/README.txt"
  case ${folder#"$work/distributed-counter-$version-"} in
    linux-*) pack "$folder" tar.gz deploy/one-server ;;
    windows-*) pack "$folder" zip ;;
    *) pack "$folder" tar.gz ;;
  esac
done
say "making the images"
for architecture in amd64 arm64; do image_files $architecture; done
go run -C scripts/release/image . -dockerfile "$PWD/deploy/docker/Dockerfile" -files "$work/image" -version "$version" \
  -commit "$commit" -time "$(git -C "$repository" log -1 --format=%ct "$commit")" -out "$out/image-$version-" "${images[@]}"
for architecture in arm64 x86_64; do
  scripts/build/lambda.sh $architecture "$work/lambda/videos"
  cp "$work/lambda/videos.zip" "$out/lambda-$version-$architecture.zip"
done

say "listing what the programs are made of"
parts=("$work/distributed-counter-$version"-*/{functions,gateway,counter,processor,standalone}*) # counter* includes counter-sql
[ "$store" = memory ] || parts+=(dist/static/*/*.deb)
go run ./scripts/release/sbom -version "$version" -page web -installed ca-certificates "${parts[@]}" >"$out/sbom.cdx.json"

changes=$(notes "${version#v}")
[ -n "$changes" ] || { say "CHANGELOG.md has no section ${version#v}, so the release notes are taken from the section Unreleased"; changes=$(notes Unreleased); }
{
  printf '%s\n\n' "$changes"
  if [ "$store" = rocksdb ]; then
    rocksdb=$(dpkg-deb --field dist/static/amd64/librocksdb-dev_*.deb Version)
    printf 'The programs for Linux keep state in RocksDB %s, which is linked into them. ' "${rocksdb%%-*}"
    printf 'The programs for macOS and Windows keep state in memory, and read it from Kafka again at each start.\n'
  else
    printf 'These programs keep state in memory, and read it from Kafka again at each start.\n'
  fi
  printf 'On Windows, standalone starts only with COUNTER_STORE=memory, and loses all counts when it stops.\n'
  printf 'To use the browser client in a project, pass like-counter-%s.tgz to npm install.\n' "${version#v}"
  printf 'The programs need nothing else: unpack the archive for your system, and read README.txt. Built with %s from commit %s.\n' "$(go env GOVERSION)" "$commit"
} >"$out/notes.md"
(cd "$out" && sha256sum -- * >"$work/sums" && mv "$work/sums" SHA256SUMS)
say "dist/release/$version:"
(cd "$out" && wc -c -- * | awk '$2 != "total" { printf "  %6d kB  %s\n", $1 / 1000, $2 }')
