#!/usr/bin/env bash
# Runs everything in one process, until Ctrl-C:
#   scripts/run/run.sh        with the current settings
#   scripts/run/run.sh demo   with short windows: a "minute" lasts two seconds, so a "10min" window closes every
#                             20 seconds. The demo generates videos, their past and their likes. Each start deletes
#                             the state of the previous demo
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/settings.sh

# prepare_demo sets up the demo's settings and its folder, and starts the program that sends its likes.
prepare_demo() {
  local setting name pid plan RUN=data/demo
  for setting in MODE=dev COUNTER_{DATA_DIR=$RUN,GATEWAY_DIR=$RUN/gateway,PANE=2s,GRACE=1s,IDLE_AFTER=500ms,API_DEADLINE=800ms,DEV_INTERVAL=500ms}; do
    name=${setting%=*}
    [[ -z ${!name:-} || $name=${!name} == "$setting" ]] || not_applied "$name" "the demo has $setting"
    export "${setting?}"
  done
  ! pid=$(process_pid demo) || die "another make demo (pid $pid) uses $RUN: stop that first"
  rm -rf $RUN
  mkdir -p $RUN
  say "$$ $(process_born $$)" >$RUN/demo.pid
  # Videos of the user's own start from zero. So does a broker on port 0, which the import could not find.
  if [[ -z ${COUNTER_VIDEOS_FILE:-}${COUNTER_VIDEO_IDS:-} && ${kafka##*:} != 0 ]]; then
    say "generating a year of likes in $RUN" >&2
    dist/demo past
    plan=$(dist/counter backfill --yes --ignore-totals $RUN/likes.csv $RUN/backfill.gz 2>&1) || die "$plan"
    export COUNTER_VIDEOS_FILE=$RUN/videos.json
  fi
  dist/demo live $$ &
}

# leave_the_gateways_folder drops a folder that make start-gateway gets too. That gateway has another Kafka, so each
# would set the other's history aside.
leave_the_gateways_folder() {
  [[ ${COUNTER_GATEWAY_DIR:-off} != [oO][fF][fF] && " ${TYPED:-} " != *" COUNTER_GATEWAY_DIR "* ]] || return 0
  withhold standalone "it is left to make start-gateway, unless it is an argument of make run" COUNTER_GATEWAY_DIR
}

# Refuse to start if the broker's port is in use, since this script may be running already.
kafka=${COUNTER_KAFKA_ADDR:-localhost:9094}
if tcp_answers 127.0.0.1 "${kafka##*:}"; then
  die "$kafka is in use: is another make run going, or did you start make demo or make start-kafka? Stop that first, or set COUNTER_KAFKA_ADDR to another address"
fi
case ${1:-} in
  "") leave_the_gateways_folder ;;
  demo) prepare_demo ;;
  *) die "usage: scripts/run/run.sh [demo]" ;;
esac
export COUNTER_TRIAL=${COUNTER_TRIAL:-on}
# Guests let a like button work without a sign-in. A secret may change with each start, since a guest's id does not
# depend on it. If tokens of the user's own need a secret, the program asks for that one.
shopt -s nocasematch
case ${COUNTER_GUESTS:-} in
  "") export COUNTER_GUESTS=local ;;
  on | true | yes | 1 | enabled)
    secrets=${COUNTER_TOKEN_SECRET:-}${COUNTER_TOKEN_SECRET_ID:-}${COUNTER_TOKEN_SECOND_SECRET:-}
    if [[ -z $secrets${COUNTER_TOKEN_SECRET_ISSUER:-} && (-z ${COUNTER_TOKEN_ISSUER:-} || -n ${COUNTER_TOKEN_KEYS:-}) ]]
    then
      COUNTER_TOKEN_SECRET=$(od -An -N32 -tx1 /dev/urandom | tr -d ' \n')
      export COUNTER_TOKEN_SECRET
    fi
    ;;
esac
exec dist/standalone
