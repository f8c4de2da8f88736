# shellcheck shell=bash
# A story of one-server.sh: a server of 0.15.0, with a database and copies over SFTP, is upgraded.
# Needs Linux.
password=Hush-$RANDOM
new_server last
add_packages postgresql rclone openssh-server
set_up_release "$database_release"
eventually "the server is healthy" healthy
sign_in
same "the first likes" "$(like ann 2) $(like bob 2) $(like ann 3)" "202 202 202"
postgres --command "CREATE ROLE site LOGIN CREATEDB PASSWORD '$password'; CREATE ROLE counter LOGIN PASSWORD '$password'" \
  --command "CREATE DATABASE site OWNER site"
as_site psql --quiet --command "$posts; GRANT USAGE, CREATE ON SCHEMA public TO counter"

# The backup server is this one's own sshd.
on sh -ec "useradd -m store; echo store:$password | chpasswd; systemctl start ssh"
on likes rclone config create store sftp host 127.0.0.1 user store pass "$password" >/dev/null
printf '%s\n' "LIKES_DATABASE_URL=postgres://counter:$password@127.0.0.1/site" LIKES_BACKUP_REMOTE=store:likes >>"$settings"
on likes restart
eventually "the posts are sorted" sorted in_postgres "two|2 three|1"
refused "permission denied" as_site pg_dump
file=$(cat "$settings") before=$(state)

give_jars "$kept/kafka"
follow Upgrade
same "the file of settings" "$(cat "$settings")" "$file"
same "the likes" "$(state)" "$before"
as_site pg_dump --file site.sql
same "a table of viewers" "$(in_postgres "SELECT to_regclass('viewer_likes')")" ""

say "== The steps of the upgrade"
echo LIKES_DATABASE_OPTIONS=--pairs >>"$settings"
on likes restart
eventually "the site knows who likes a post" liked_by 2 "ann bob"
in_postgres "$(sed -n '/^    ALTER TABLE likes OWNER/,/^$/p' docs/reference/sql.md)"
as_site sh -ec 'pg_dump --format custom --file site.dump; createdb copy; pg_restore --exit-on-error --dbname copy site.dump'
same "a like after the upgrade" "$(like ann 1) $(like bob 1) $(like ann 2 --request DELETE)" "202 202 202"
erases 3
eventually "the posts are sorted again" sorted in_postgres "one|2 two|1"

stored() { on ls /home/store/likes; }
logins() { on journalctl --unit ssh | grep -c "password for store"; }
# is_refused WHAT fails if a backup sends anything to the store, even its password.
is_refused() {
  local files attempts
  files=$(stored) attempts=$(logins)
  refused copies-over-sftp on likes backup
  same "the store's files with $1" "$(stored)" "$files"
  same "the logins with $1" "$(logins)" "$attempts"
}
is_refused "an unknown key"
on bash -euo pipefail -c "$(block "Copies over SFTP" sh | sed s/backups.example.com/127.0.0.1/)"
on likes backup
diff -r "$server/var/backups/likes" "$server/home/store/likes"
eventually "the check passes" on likes check
on sh -ec 'rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl restart ssh'
is_refused "another key"

if [ "$runner" = systemd ]; then
  say "== A backup by hand has the sandbox of the night"
  on install -d -o likes /mnt/nas
  on likes rclone config create nas local >/dev/null
  echo LIKES_BACKUP_REMOTE=nas:/mnt/nas >>"$settings"
  on likes restart
  refused what-a-backup-may-use on likes backup
  sed -n '/^## What a backup may use/,/^With Compose/s/^    //p' docs/one-server.md |
    install -D /dev/stdin -m 644 "$server/etc/systemd/system/likes-backup.service.d/override.conf"
  on systemctl daemon-reload
  on likes backup
  diff -r "$server/var/backups/likes" "$server/mnt/nas"
  eventually "the check passes" on likes check
fi
