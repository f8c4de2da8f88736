#!/usr/bin/env bash
# Names the settings on make's command line that no program of its targets reads:  scripts/run/unread.sh TARGETS NAMES
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/settings.sh

programs=nobody
for target in $1; do
  case $target in
    run | demo) programs+="|standalone" ;;
    start-api | start-sam | start-serverless) programs+="|api" ;;
    start-processor) programs+="|processor|eraser" ;;
    start-gateway | start-eraser) programs+="|${target#start-}" ;;
    start-kafka | build-lambda | build | stop-*) ;;
    *) exit 0 ;; # counter and the tests may read any setting
  esac
done
while read -r name readers; do
  [[ " $2 " == *" $name "* ]] || continue
  reads "$programs" "$name" || not_applied "$name" "make $1 starts no program that reads it${readers:+ (${readers// /, })}"
done <$settings_list
