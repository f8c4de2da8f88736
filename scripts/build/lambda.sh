#!/usr/bin/env bash
# Builds the Lambda function:  scripts/build/lambda.sh ARCHITECTURE [FOLDER]
#
# ARCHITECTURE is "arm64" or "x86_64" (AWS's names) to build for Linux, or "own" to build for this machine's system.
# The default FOLDER is dist/videos. The script creates:
#
#   FOLDER/bootstrap  the executable; its --version prints the variables VERSION and COMMIT
#   FOLDER.zip        a zip with only that executable
#   FOLDER.cksum      the zip's checksum, VERSION and COMMIT, for may-rebuild.sh
#   FOLDER.yaml       template.yaml for only that architecture. It publishes versions only with VERSIONS=on
#   dist/lambda       with the default FOLDER, the code of template.yaml itself, which runs on both architectures.
#                     With FOR_LOCAL_USE=1, it is only kept up to date, and not created
#
# The same sources and the same Go yield the same executable, in any folder.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

architecture=${1:-own} system=linux
[ "$architecture" != own ] || { architecture=$(uname -m) system=$(go env GOHOSTOS); }
case $architecture in
  arm64 | aarch64) architecture=arm64 goarch=arm64 ;;
  x86_64 | amd64) architecture=x86_64 goarch=amd64 ;;
  *) die "ARCH=$architecture: expected arm64, x86_64 or own" ;;
esac
folder=${2:-dist/videos}
sam_folder=.aws-sam/build
case ${ARTIFACTS_DIR:-} in
  */.aws-sam/auto-dependency-layer/VideosFunction) ;; # there, sam sync leaves functions without their dependencies
  */VideosFunction) sam_folder=${ARTIFACTS_DIR%/*} ;; # follows sam build --build-dir
esac

case ${VERSIONS:-off} in
  on) versions=true ;;
  off) versions=false ;;
  *) die "VERSIONS=$VERSIONS: expected on or off" ;;
esac

# compile GOOS GOARCH FILE builds an executable that does not depend on this machine's C library, paths or git state.
# The tag lambda.norpc leaves out the RPC protocol that only Lambda's retired go1.x runtime used.
compile() {
  GOOS=$1 GOARCH=$2 GOFLAGS='' scripts/build/progress.sh "building the Lambda for $2: a minute the first time" \
    scripts/build/go.sh --no-cgo go build -v -buildvcs=false -tags lambda.norpc -trimpath \
    -ldflags "-s -w -X main.version=${VERSION:-development} -X main.commit=${COMMIT:-unknown}" -o "$3" ./functions
}

# run PACKAGE ARGUMENT… runs a tool on this machine. With -trimpath, it shares compiled packages with the Lambda.
run() { GOOS='' GOARCH='' GOFLAGS='' scripts/build/go.sh --no-cgo go run -trimpath "$@"; }

mkdir -p "$folder"
compile "$system" $goarch "$folder/bootstrap"
run github.com/aws/aws-lambda-go/cmd/build-lambda-zip -o "$folder.zip" "$folder/bootstrap" 2>&1 | sed '/ wrote /d' >&2
say "$(cksum <"$folder.zip") ${VERSION:-} ${COMMIT:-}" >"$folder.cksum"
run ./scripts/build/internal/samcopy -architecture $architecture -versions=$versions -built "$sam_folder" "$folder"
say "$folder/bootstrap: $system/$goarch, $(($(wc -c <"$folder/bootstrap") / 1000)) kB; zipped $(($(wc -c <"$folder.zip") / 1000)) kB"
[ "$folder" -ef dist/videos ] || exit 0
cp scripts/build/sam/videos.mk dist/videos/Makefile

# "sam local" never runs the other architecture. But what an earlier build has left could still be deployed.
if [[ -n ${FOR_LOCAL_USE:-} && ! -e dist/lambda && ! -e .aws-sam/build ]]; then exec scripts/run/sam.sh copy; fi

# A deployment of template.yaml chooses its architecture after the build, or takes the one that the stack remembers.
mkdir -p dist/lambda
find dist/lambda -mindepth 1 ! -name 'bootstrap-*' -delete # Go does not link an unchanged executable again
cp -RL dist/videos/. dist/lambda # with the user's files, such as ca.pem
install -m 755 scripts/build/sam/bootstrap dist/lambda
compile linux amd64 dist/lambda/bootstrap-x86_64
compile linux arm64 dist/lambda/bootstrap-aarch64

# sam prefers its own last build to template.yaml, so that build must not stay behind.
built=.aws-sam/build
if [[ -e $built/template.yaml && template.yaml -nt $built/template.yaml ]]; then
  rm $built/template.yaml
  say "removed the outdated $built/template.yaml; sam build writes it again"
elif [ -e $built/VideosFunction/bootstrap ]; then
  rm -r $built/VideosFunction
  cp -R dist/lambda $built/VideosFunction
fi
ln -s ../videos dist/lambda/videos # "sam deploy" follows the link
scripts/run/sam.sh copy
