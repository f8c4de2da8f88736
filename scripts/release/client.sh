#!/usr/bin/env bash
# Packs the browser client, web/client, as FOLDER/like-counter-1.2.3.tgz:  scripts/release/client.sh v1.2.3 FOLDER
# The script writes the version into web/client/package.json, so release.sh runs it in a copy of the sources.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/node.sh

[ $# = 2 ] || die "usage: scripts/release/client.sh VERSION FOLDER"
need_node
cd web
need_packages "the packages that compile the client"
cd client
npm pkg set "version=${1#v}"
npm pack --loglevel warn --pack-destination "$2" >/dev/null
