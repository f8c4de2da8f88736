#!/usr/bin/env bash
# Builds the Lambda function: an executable called bootstrap, a zip that contains only this executable, and the
# template that deploys the function.
#
#   scripts/build/lambda.sh ARCHITECTURE [FOLDER]
#
# ARCHITECTURE is "arm64" or "x86_64" (AWS's names) to build for Linux, or "own" to build for this machine's system.
# The script creates FOLDER/bootstrap, FOLDER.zip and FOLDER.yaml. The default FOLDER is dist/videos. FOLDER.yaml is a
# copy of template.yaml that allows only the bootstrap's architecture. "sam local" and "sam deploy" use this copy (see
# samconfig.toml).
# The parts of template.yaml between "[versions" and "versions]" make SAM publish numbered versions of the function.
# By default, the script leaves these parts out. With VERSIONS=on, it keeps them, and sets AutoPublishCodeSha256 to the
# time of the build, so that SAM publishes a new version for each build. Otherwise SAM would publish a version only for
# new code. A deployment that changes only the template's parameters would then have no effect on the function.
# The command "bootstrap --version" prints the values that VERSION and COMMIT had during the build.
# The same sources and the same Go yield the same bytes, in any folder.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

bound=15000000 # bytes; the bootstrap should stay small, because Lambda loads it at each cold start
architecture=${1:-own} system=linux
[ "$architecture" != own ] || { architecture=$(uname -m) system=$(go env GOHOSTOS); }
case $architecture in
  arm64 | aarch64) architecture=arm64 goarch=arm64 ;;
  x86_64 | amd64) architecture=x86_64 goarch=amd64 ;;
  *) die "ARCH=$architecture: expected arm64, x86_64 or own" ;;
esac
folder=${2:-dist/videos}

# The executable does not depend on this machine's C library, paths or git state. The build tag lambda.norpc
# leaves out the RPC protocol that only Lambda's retired go1.x runtime used.
mkdir -p "$folder"
CGO_ENABLED=0 GOOS=$system GOARCH=$goarch GOFLAGS='' scripts/build/progress.sh "building the Lambda: a minute the first time" \
  go build -v -buildvcs=false -tags lambda.norpc -trimpath \
  -ldflags "-s -w -X main.version=${VERSION:-development} -X main.commit=${COMMIT:-unknown}" -o "$folder/bootstrap" ./functions
go run github.com/aws/aws-lambda-go/cmd/build-lambda-zip -o "$folder.zip" "$folder/bootstrap" 2>&1 |
  sed '/ wrote /d' >&2
case ${VERSIONS:-off} in
  on) versions="s/AutoPublishCodeSha256: newest.*/AutoPublishCodeSha256: \"$(date +%s)\"/" ;;
  off) versions='/# \[versions/,/# versions\]/d' ;;
  *) die "VERSIONS=$VERSIONS: expected on or off" ;;
esac
sed -e "$versions" -e "/^  Architecture:/,/^  [^ ]/ { s/Default: .*/Default: $architecture/; s/AllowedValues: .*/AllowedValues: [$architecture]/; }" \
  -e "s|CodeUri: dist/videos|CodeUri: $(basename "$folder")|" template.yaml >"$folder.yaml"

size=$(wc -c <"$folder/bootstrap")
say "$folder/bootstrap: $system/$goarch, $((size / 1000)) kB; zipped $(($(wc -c <"$folder.zip") / 1000)) kB"
((size < bound)) || die "$folder/bootstrap is larger than $((bound / 1000)) kB"
[ ! "$folder" -ef dist/videos ] || scripts/run/sam.sh copy
