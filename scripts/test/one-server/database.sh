# shellcheck shell=bash
# A story of one-server.sh: a server puts its counts into the site's PostgreSQL, and then into a SQLite file.
# It also lets another machine read Kafka.
# Needs Linux.
in_sqlite() {
  on sudo -u site sqlite3 -init /dev/null -cmd '.timeout 9000' /home/site/data/site.db \
    "ATTACH 'file:/home/site/data/likes.db?mode=ro' AS counts; $1"
}

use_database() {
  sed -i /^LIKES_DATABASE_URL=/d "$settings"
  echo "LIKES_DATABASE_URL='$1'" >>"$settings"
  on likes restart
}

password='Hush$'$RANDOM
new_server site
add_packages postgresql sqlite3 openssh-server
follow "Set it up" >/dev/null
eventually "the server is healthy" healthy
sign_in
tokens[cyd]=$(on likes counter token cyd)
same "the first likes" "$(like ann 2) $(like bob 2) $(like ann 3)" "202 202 202"

say "== PostgreSQL"
postgres --command "CREATE ROLE site LOGIN PASSWORD '$password'" --command "CREATE DATABASE site OWNER site"
as_site psql --quiet --command "$posts"
use_database "postgres://site:${password}x@127.0.0.1/site"
refused "SQL sink is not ready" on likes check
keeping_kafka use_database "postgres://site:$password@127.0.0.1/site"
eventually "the posts are sorted" sorted in_postgres "two|2 three|1"
eventually "the site knows who likes a post" liked_by 2 "ann bob"
as_site pg_dump --format custom --file site.dump
eventually "the check passes" on likes check
same "the password in processes and logs" \
  "$({ on sh -c 'cat /proc/[0-9]*/cmdline' | tr '\0' ' '; on systemctl show --property Exec{Start,Condition} likes-sql; logs; } 2>&1 | grep -cF "$password")" 0

say "== The database is away during an upgrade"
on systemctl stop postgresql
on deploy/one-server/setup.sh >/dev/null
same "a like meanwhile" "$(like ann 1)" 202
refused "SQL sink is not ready" on likes check
on systemctl start postgresql
same "a further like" "$(like bob 1) $(like ann 3 --request DELETE) $(like bob 2 --request DELETE)" "202 202 202"
eventually "the posts are sorted again" sorted in_postgres "one|2 two|1"
eventually "the check passes" on likes check

say "== The site restores an older dump"
as_site pg_restore --clean --single-transaction --dbname site site.dump
eventually "the table has caught up" sorted in_postgres "one|2 two|1"
eventually "the check passes" on likes check

say "== The tables are newer than any backup"
same "further likes" "$(like ann 3) $(like bob 3) $(like cyd 3)" "202 202 202"
eventually "the table has them" sorted in_postgres "three|3 one|2 two|1"
eventually "the table has their viewers" liked_by 3 "ann bob cyd"
before=$(state)
on sh -ec 'likes stop; rm -r /var/lib/likes/kafka/* /var/lib/likes/processor/* /var/lib/likes/gateway/*; likes start'
eventually "the sink refuses" refused_by_check "last copy of some likes"
same "/health while the sink refuses" "$(for _ in {1..100}; do status $counter/health; sleep 0.1; done | sort -u)" 503
sorted in_postgres "three|3 one|2 two|1"
follow "Restore from your database"
in_postgres "DELETE FROM likes_progress"
eventually "the check passes" on likes check
same "the restored likes" "$(state)" "$before"
same "a second click" "$(like cyd 3)" 202
on likes counter audit --viewers
same "the likes after a second click" "$(state)" "$before"
erases 3
eventually "the table follows the new fleet" sorted in_postgres "one|2 two|1"
eventually "the table has lost the video's viewers" liked_by 3 ""

say "== Read Kafka from another machine"
on sh -ec 'useradd -m -p "*" reader; mkdir -p /home/reader/.ssh /run/sshd .ssh; ssh-keygen -q -N "" -f .ssh/id_rsa -t rsa'
echo "$(grep -o 'restrict,[^ ]*' docs/one-server.md) $(<"$server/root/.ssh/id_rsa.pub")" \
  >"$server/home/reader/.ssh/authorized_keys"
printf '%s\n' 'StrictHostKeyChecking no' 'ProxyCommand nsenter --net=/proc/1/ns/net /usr/sbin/sshd -i' >"$server/root/.ssh/config"
# The other machine is a network of its own, from which only SSH leads to the server.
(
  export -f on && export init server
  unshare --net bash -euc "ip link set lo up
    on $(grep -o 'ssh -N .*' docs/one-server.md) -f -M -S tunnel -L 9312:127.0.0.1:9312
    trap 'on ssh -S tunnel -O exit server' EXIT
    on env KAFKA_BROKERS=127.0.0.1:9094 /opt/likes/bin/counter export | grep -x 1,2
    if curl --silent 127.0.0.1:9312/readyz; then exit 1; fi
    ! on ssh reader@likes.example.com true"
)

say "== SQLite"
on useradd --create-home site
use_database /home/site/data/likes.db
refused "SQL sink is not ready" on likes check
on sudo -u site mkdir -m 700 /home/site/data
on sudo -u site sqlite3 -init /dev/null /home/site/data/site.db "$posts"
on likes restart
eventually "the posts are sorted" sorted in_sqlite "one|2 two|1"
same "files of other users" "$(on find /home/site/data ! -user site)" ""
same "the pairs as CSV" "$(on likes csv viewer_likes | cut -d , -f 1,2 | sort | xargs)" "ann,1 ann,2 bob,1 viewer,video"
in_sqlite "DELETE FROM posts WHERE id = 3"
power_off
boot
eventually "the server is healthy again" healthy
same "a like after the reboot" "$(like ann 2 --request DELETE)" 202
eventually "the posts are sorted again" sorted in_sqlite "one|2"

say "== A file of root"
on sh -ec 'likes stop; chown -R root: /home/site/data; likes start'
refused "SQL sink is not ready" on likes check
on sh -ec 'chown -R likes: /home/site/data; chmod o+x /home/site; likes restart'
eventually "the check passes" on likes check

say "== No database"
use_database ""
same "the sink's port" "$(ss -Hltn 'sport = 9314')" ""
eventually "the check passes" on likes check
on likes uninstall --purge --yes
same "what is left" "$(on find /etc /opt -name '*likes*')" ""
