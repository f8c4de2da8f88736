#!/usr/bin/env bash
# Measures one like per viewer in PostgreSQL and Redis, for bench/pairs:  bench/peers/viewers/measure.sh [SECONDS]
# Each keeps a pair per like and a counter per video, and changes both atomically. Like Kafka, neither waits for the
# disk. Both start empty, serve 16 clients on a Unix socket, and keep their files in a temporary folder.
# Each line of the output has a system, a workload, the new likes, the seconds, and the server's CPU seconds.
set -euo pipefail
seconds=${1:-20}
postgres=$(printf '%s\n' /usr/lib/postgresql/*/bin | sort -V | tail -n 1)
PATH=$postgres:$PATH
for tool in initdb pgbench redis-server redis-benchmark; do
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
  local before began ended
  before=$(ticks) began=${EPOCHREALTIME/[.,]/}
  "${@:3}" >/dev/null
  ended=${EPOCHREALTIME/[.,]/}
  sleep 1 # for the server to reap its sessions
  local used=$(($(ticks) - before))
  echo "$1 $2 $("$1_likes") $((ended - began))e-6 ${used}e-2"
}

export PGHOST=$folder PGPORT=5432 PGUSER=bench PGDATABASE=postgres
PostgreSQL_likes() { psql -XAtc 'SELECT sum(likes) FROM videos'; }
"${unprivileged[@]}" initdb --auth trust --username bench --no-sync data >log
"${unprivileged[@]}" postgres -D data -k "$folder" -h '' -c synchronous_commit=off -c shared_buffers=1GB \
  -c max_wal_size=8GB >log 2>&1 &
server=$!
await pg_isready
psql -Xqc 'CREATE TABLE likes (viewer uuid, video uuid, liked timestamptz DEFAULT now(), PRIMARY KEY (viewer, video))' \
  -c 'CREATE TABLE videos (id uuid PRIMARY KEY, likes bigint NOT NULL)'
declare -A choice=(
  [zipf]='random_zipfian(1, 100000, 1.1)'
  [viral]='CASE WHEN random(0, 9) = 0 THEN random(2, 100000) ELSE 1 END'
)
for work in viral zipf; do
  psql -Xqc 'TRUNCATE likes, videos'
  printf '%s\n' "\\set v ${choice[$work]}" '\set u random(1, 10000000)' \
    'WITH added AS (INSERT INTO likes (viewer, video) VALUES (md5(:u::text)::uuid, md5(:v::text)::uuid)
       ON CONFLICT DO NOTHING RETURNING video)
     INSERT INTO videos AS v SELECT video, 1 FROM added ON CONFLICT (id) DO UPDATE SET likes = v.likes + 1;' >like.sql
  measure PostgreSQL "$work" pgbench --no-vacuum --protocol prepared --client 16 --time "$seconds" --file like.sql
done
stop

# Redis runs one script at a time, so a hot video costs it nothing: all videos are equally likely. Its clients send 16
# requests at once, and its ids are short numbers.
Redis_likes() {
  redis-cli -s socket EVAL 'local sum = 0
    for video = 0, 99999 do sum = sum + (redis.call("GET", "likes:" .. video) or 0) end
    return sum' 0
}
redis-server --port 0 --unixsocket socket --save '' --appendonly yes >log 2>&1 &
server=$!
await redis-cli -s socket PING
like=$(redis-cli -s socket SCRIPT LOAD 'local video = ARGV[1] % 100000
  if redis.call("SADD", KEYS[1], video) > 0 then redis.call("INCR", "likes:" .. video) end')
measure Redis even redis-benchmark -s socket -q -c 16 -P 16 -r 10000000 -n $((seconds * 50000)) \
  EVALSHA "$like" 1 viewer:__rand_int__ __rand_int__
