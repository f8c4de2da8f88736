#!/usr/bin/env bash
# Sends a like for a video to the API on this machine, and prints the answer:  scripts/run/like.sh VIDEO
# It needs no curl. COUNTER_API_ADDR is the API's address (:3000).
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

api=${COUNTER_API_ADDR:-:3000}
port=${api##*:} host=${api%:*}
case $host in "" | 0.0.0.0 | localhost | "[::]") host=127.0.0.1 ;; esac

# percent_encoded TEXT prints TEXT as one segment of a path.
percent_encoded() {
  local LC_ALL=C i c
  for ((i = 0; i < ${#1}; i++)); do
    c=${1:i:1}
    case $c in
      [a-zA-Z0-9._~-]) printf %s "$c" ;;
      *) printf '%%%02X' "$(($(printf %d "'$c") & 255))" ;;
    esac
  done
}

path=/videos/$(percent_encoded "$1")/likes
[[ ,${COUNTER_API_STAGES:-dev}, != *,dev,* ]] || path=/dev$path # serverless-offline serves no path without its stage
{ exec 3<>"/dev/tcp/$host/$port"; } 2>/dev/null ||
  die "nothing listens at $host:$port: make run, or make start-api, first"
printf 'POST %s HTTP/1.0\r\nHost: %s:%s\r\nContent-Length: 0\r\n\r\n' "$path" "$host" "$port" >&3
answer=$(tr -d '\r' <&3)
status=$(sed -n '1s/^[^ ]* //p' <<<"$answer")
say "POST $path: $status" "$(sed '1,/^$/d' <<<"$answer")"
[ "${status%% *}" = 200 ]
