# shellcheck shell=bash
# This file has what the tests of the history's chores on Kubernetes and in Compose share: old likes, a recount with
# awk, and the manual's scripts. Source it after process.sh. The test defines "ask GATEWAY PATH", which sends a request.
# In the present folder, "backfilled" has the old likes that the history should have, and "acknowledged" has a line for
# each like of cat that the test has sent.
# Needs Linux.

# scripts_of PAGE HEADING [NUMBER] prints the scripts under a heading of the manual, or one of them.
scripts_of() {
  awk -v heading="$2" -v wanted="${3:-0}" '
    /^```/ { inside = !inside; number += inside; next }
    !inside && sub(/^#+ /, "") { here = $0 == heading; number = 0 }
    here && inside && (!wanted || number == wanted)' "$1" | grep . || die "$1 has no script ${3:-} under \"$2\""
}

# run_scripts PAGE HEADING [NUMBER] runs them in this shell, so that later scripts see their variables.
run_scripts() {
  local scripts
  scripts=$(scripts_of "$@")
  eval "$scripts"
}

# old_likes YEAR prints 3,000 likes of five videos. A quarter of them are in the year before.
old_likes() {
  awk -v year="$1" 'BEGIN {
    srand(1)
    print "video,time"
    for (video = 1; video <= 5; video++)
      for (i = 0; i < 200 * video; i++)
        printf "old-%d,%d-%02d-%02dT%02d:%02d:%02dZ\n", video, year - (i % 4 == 0), 1 + int(rand() * 12),
          1 + int(rand() * 28), rand() * 24, rand() * 60, rand() * 60
  }'
}

old_totals() { say video,total && old_likes 2022 | awk -F , 'NR > 1 { n[$1]++ } END { for (v in n) print v "," n[v] }'; }

# recount_past prints the sum and the ranking of 2022, and the site's likes on each day from 2020 to 2022.
recount_past() {
  awk '/,2022-/ { n++ } END { print n + 0 }' backfilled
  awk -F , '/,2022-/ { n[$1]++ } END { for (video in n) print video, n[video] }' backfilled | sort -k 2,2nr
  awk -F '[,T]' '/^old-/ { n[$2]++ } END { for (day in n) print day, n[day] }' backfilled | sort
}

# objects GATEWAY PATH begins a line at each object of a JSON answer.
objects() { ask "$1" "$2" | tr '{' '\n' && echo; }
sum_of() { objects "$1" "$2" | sed -nE 's/.*"likes":([0-9]+).*/\1/p'; }
# windows_of GATEWAY PATH prints the date and the count of each window of a chart.
windows_of() { objects "$1" "$2" | sed -nE 's/^"count":([0-9]+),"start":"([0-9-]+)T.*/\2 \1/p'; }

past_of() {
  sum_of "$1" '/likes/sum?from=2022-01-01&to=2023-01-01'
  objects "$1" '/videos/trending?from=2022-01-01&to=2023-01-01' | sed -nE 's/^"id":"([^"]+)","count":([0-9]+).*/\1 \2/p'
  windows_of "$1" '/likes/history?window=1d&from=2020-01-01&to=2023-01-01'
}

# recount prints the past, the site's sum of all time, and the likes of cat.
recount() {
  recount_past
  awk 'FILENAME == "acknowledged" || /^old-/ { n++ } END { print n + 0 }' acknowledged backfilled
  awk 'END { print NR }' acknowledged
}

history_of() {
  past_of "$1"
  sum_of "$1" /likes/sum
  sum_of "$1" /videos/cat/likes/sum
}

# agrees GATEWAY succeeds if the gateway answers as the recount does.
agrees() { diff <(recount) <(history_of "$1") | head -n 20; }

# has_all_final GATEWAY succeeds once the longest windows of all likes of cat are final, and the gateway has read them.
has_all_final() {
  local began=${began:?the time at which the fleet started}
  [ "$(windows_of "$1" "/videos/cat/likes/history?window=10min&from=$began" | awk '{ n += $2 } END { print n + 0 }')" = \
    "$(awk 'END { print NR }' acknowledged)" ]
}

# A script for Kafka's container, which deletes all final counts, as the retention does with those of earlier weeks.
# shellcheck disable=SC2016,SC2034 # it runs there; the tests use it
delete_final_counts='
  set -e -o pipefail
  cd /var/lib/kafka/data
  list=$(for folder in video_aggregations_*; do
    printf "{\"topic\": \"%s\", \"partition\": %s, \"offset\": -1}," "${folder%-*}" "${folder##*-}"
  done)
  echo "{\"version\": 1, \"partitions\": [${list%,}]}" >/tmp/offsets.json
  KAFKA_HEAP_OPTS=-Xmx128m /opt/kafka/bin/kafka-delete-records.sh --bootstrap-server localhost:9092 \
    --offset-json-file /tmp/offsets.json | grep -c low_watermark'
