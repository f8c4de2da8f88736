#!/usr/bin/env bash
# Measures one like per viewer in PostgreSQL and Redis, for test/bench/pairs, which fills the folder that INTENTS names.
# Each keeps a pair per like and a counter per video, and changes both atomically. Like Kafka, neither waits for the
# disk. Each gets the pairs of WORKLOAD.pairs in bulk, and is then timed for as many intents as WORKLOAD.intents has.
# Each line of the output has a system, a workload, the new likes, the seconds, and the server's CPU seconds.
# Needs Linux, for /proc.
set -euo pipefail
intents=$(realpath "${INTENTS:?is missing: run make bench-pairs PEERS=1}")
mapfile -t workloads < <(basename -s .pairs "$intents"/*.pairs)
postgres=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
PATH=$postgres:$PATH
for tool in initdb pgbench redis-server redis-cli; do
  command -v "$tool" >/dev/null || { echo "$tool is missing: install postgresql and redis-server" >&2; exit 1; }
done

folder=$(mktemp -d)
cd "$folder"
server=
stop() {
  [ -z "$server" ] || kill -INT "$server"
  server=
  wait
}
trap 'stop; rm -rf "$folder"' EXIT

# PostgreSQL refuses to run as root.
unprivileged=(env)
if [ "$(id -u)" = 0 ]; then
  chown nobody .
  unprivileged=(setpriv --reuid nobody --regid "$(id -g nobody)" --clear-groups)
fi

# await COMMAND… waits until the server answers the command.
await() {
  until "$@" >/dev/null 2>&1; do
    kill -0 "$server" 2>/dev/null || { server=; cat log >&2; exit 1; }
    sleep 0.1
  done
}

# ticks prints the CPU time of the server and of the children that it has reaped.
ticks() {
  local -a stat
  read -ra stat <"/proc/$server/stat"
  echo $((stat[13] + stat[14] + stat[15] + stat[16]))
}

# measure SYSTEM WORKLOAD COMMAND… runs a load, and prints its line. The function SYSTEM_likes counts the likes.
measure() {
  echo "measuring $1: $2" >&2
  local likes before began ended
  sync # the bulk load's writes are not part of the measurement
  likes=$("$1_likes") before=$(ticks) began=${EPOCHREALTIME/[.,]/}
  "${@:3}" >/dev/null
  ended=${EPOCHREALTIME/[.,]/}
  sleep 1 # for the server to reap its sessions
  local used=$(($(ticks) - before))
  echo "$1 $2 $(($("$1_likes") - likes)) $((ended - began))e-6 ${used}e-2"
}

export PGHOST=$folder PGPORT=5432 PGUSER=bench PGDATABASE=postgres
PostgreSQL_likes() { psql -XAtc 'SELECT coalesce(sum(likes), 0) FROM videos'; }
"${unprivileged[@]}" initdb --auth trust --username bench --no-sync data >log
"${unprivileged[@]}" postgres -D data -k "$folder" -h '' -c synchronous_commit=off -c shared_buffers=1GB \
  -c max_wal_size=8GB >log 2>&1 &
server=$!
await pg_isready
# pgbench cannot read intents from a file, so it draws its own, from the same ids and with the same odds.
declare -A choice=(
  [zipf]='random_zipfian(1, 100000, 1.1) - 1'
  [viral]='CASE WHEN random(0, 9) = 0 THEN random(1, 99999) ELSE 0 END'
)
for work in "${workloads[@]}"; do
  # The index gets the free space that it would have after growing like by like.
  psql -Xq -v ON_ERROR_STOP=1 -c "SET maintenance_work_mem = '1GB'" \
    -c 'CREATE TABLE likes (viewer uuid, video uuid, liked timestamptz DEFAULT now())' \
    -c 'CREATE TABLE videos (id uuid PRIMARY KEY, likes bigint NOT NULL)' \
    -c 'COPY likes (viewer, video) FROM STDIN' \
    -c 'ALTER TABLE likes ADD PRIMARY KEY (viewer, video) WITH (fillfactor = 70)' \
    -c 'INSERT INTO videos SELECT video, count(*) FROM likes GROUP BY video' -c 'VACUUM ANALYZE' <"$intents/$work.pairs"
  printf '%s\n' "\\set v ${choice[$work]}" '\set u random(0, 9999999)' \
    "WITH added AS (INSERT INTO likes (viewer, video) VALUES (md5('viewer' || :u)::uuid, md5('video' || :v)::uuid)
       ON CONFLICT DO NOTHING RETURNING video)
     INSERT INTO videos AS v SELECT video, 1 FROM added ON CONFLICT (id) DO UPDATE SET likes = v.likes + 1;" >like.sql
  measure PostgreSQL "$work" pgbench --no-vacuum --protocol prepared --client 16 --file like.sql \
    --transactions $((($(wc -l <"$intents/$work.intents") + 15) / 16))
  psql -Xqc 'DROP TABLE likes, videos'
done
stop

# Redis gets the very intents, from one client that does not wait for answers. It never rewrites its log.
Redis_likes() { redis-cli -s socket HVALS likes | awk '{ sum += $1 } END { printf "%d\n", sum }'; }
for work in "${workloads[@]}"; do
  mkdir "$work"
  redis-server --port 0 --unixsocket "$folder/socket" --dir "$work" --save '' --appendonly yes \
    --auto-aof-rewrite-percentage 0 >log 2>&1 &
  server=$!
  await redis-cli -s socket PING
  awk '{ print "SADD", $1, $2; n[$2]++ } END { for (video in n) print "HSET likes", video, n[video] }' \
    "$intents/$work.pairs" | redis-cli -s socket --pipe >/dev/null
  like=$(redis-cli -s socket SCRIPT LOAD \
    'if redis.call("SADD", KEYS[1], ARGV[1]) > 0 then redis.call("HINCRBY", KEYS[2], ARGV[1], 1) end')
  awk -v like="$like" '{ print "EVALSHA", like, 2, $1, "likes", $2 }' "$intents/$work.intents" >requests
  measure Redis "$work" redis-cli -s socket --pipe <requests
  stop
done
