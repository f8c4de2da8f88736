#!/usr/bin/env bash
# Pushes the images of a release to a registry, and keeps their digests unchanged. Log in with skopeo first.
#   scripts/release/push-images.sh v1.2.3 ghcr.io/OWNER/REPOSITORY
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

[ $# = 2 ] || die "usage: scripts/release/push-images.sh VERSION REPOSITORY"
for image in "dist/release/$1/image-$1"-*.tar; do
  [ -e "$image" ] || die "dist/release/$1 has no images: make release VERSION=$1"
  program=${image##*/image-"$1"-}
  skopeo copy --all --preserve-digests "oci-archive:$image" "docker://$2/${program%.tar}:$1"
done
