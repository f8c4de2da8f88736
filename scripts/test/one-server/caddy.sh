# shellcheck shell=bash
# A story of one-server.sh: the life of a server with Caddy, from its set-up to a restore on another one.
# Needs Linux.
# minutes_have LIKES fails unless the history has so many likes of the cat.
minutes_have() {
  curl --silent --fail "$counter/videos/cat/likes/history?format=csv&from=$(date -u -d -1day +%FT%TZ)" |
    awk -F, -v want="$1" 'NR > 1 { n += $3 - $6 } END { print "the history has", n + 0, "likes"; exit n != want }'
}

# nightly makes a backup as the server does at night.
nightly() {
  if [ "$runner" = compose ]; then
    on docker exec likes-backup-1 /opt/likes/backup.sh
  else
    on systemctl is-active likes-backup.timer
    on systemctl start likes-backup.service
  fi
}

new_server first
on mount --mkdir --types tmpfs --options size=64M none /var/backups/likes # a disk that is quick to fill
follow "Set it up" 2>&1 | tee "$work/setup"
eventually "the server is healthy" healthy
secrets=$(cat "$settings")
if [ "$runner" = systemd ]; then
  grep -q "^Warning: Caddy 2.6" "$work/setup" || die "the set-up has not warned of Debian's Caddy"
  same "the units" "$(on bash -c 'systemd-analyze verify /etc/systemd/system/likes*.{service,timer,target} 2>&1')" ""
fi
same "the retention" "$(running COUNTER_INGESTION_RETENTION)" 7d
on likes counter settings --check
rm -f "$work/guest.json"
visit "false 0" "true 1"

say "== Closed by default"
sign_in
same "public ports" "$(public_ports)" "tcp *:443 tcp *:80 udp *:443"
same "an anonymous like" "$(status --request POST $counter/api/videos/cat/likes)" 401
same "an anonymous batch" "$(status --json '{"likes":[{"video":"cat","count":9}]}' $counter/api/likes)" 401
for path in / /videos/trending /api/videos/metadata; do same "$path without a key" "$(status $counter$path)" 401; done
same "another site's page" "$(like ann cat --header 'Origin: http://other.localhost')" 403
same "a user's like" "$(like ann cat)" 202
same "an id with slashes" "$(like ann a%2F..%2F..%2F..%2F..%2F..%2Fb)" 202
# flood ADDRESS LIKES prints the distinct statuses of many likes at once.
flood() {
  curl --silent --no-progress-meter --interface "$1" --ipv4 --parallel --output "$work/answer#1" --request PUT \
    --oauth2-bearer "${tokens[bob]}" --write-out '%{http_code}\n' "$counter/api/viewers/me/likes/v[1-$2]" |
    sort -u | xargs
}
same "a flood" "$(flood 127.0.0.2 300)" "202 429"
same "another client" "$(flood 127.0.0.3 40)" 202
same "a forged header" "$(guests 127.0.0.4 192.0.2.{1..80} | grep -o -m 1 429 | sort -u)" 429
same "a WebSocket" "$(websocket)" 101
follow "Check it" | tee "$work/check"
grep -q ^COUNTER_API_RATE "$work/check" || die "the check does not name the limit that has refused the flood"

say "== A nearly full disk"
healthy
on fallocate --length 60M /var/backups/likes/ballast
same "/health" "$(curl --silent --write-out '%{http_code}' $counter/health | xargs)" "a disk is nearly full 503"
refused /var/backups/likes on likes check
on rm /var/backups/likes/ballast
healthy

keeping_kafka follow "See your likes" >"$work/key"
key=$(grep -o 'counter_read_.*' "$work/key")
same "the key, asked for again" "$(on likes overview | grep -o 'counter_read_.*')" "$key"
same "a ranking with the key" "$(status --oauth2-bearer "$key" $counter/videos/trending)" 200
same "a like with the key" "$(status --oauth2-bearer "$key" --request POST $counter/api/videos/cat/likes)" 403
on likes overview --new-key >/dev/null
same "a replaced key" "$(status --oauth2-bearer "$key" $counter/videos/trending)" 401

behind_a_cdn
on sh -ec 'likes stop; cp -a /var/backups/likes small; umount /var/backups/likes; cp -aT small /var/backups/likes'

say "== Settings as people write them"
odd=$'\\d+ "$HOME" `id` # é\nit\'s \\$$ \\'
sed -i 's/^COUNTER_\(ANONYMOUS\|TOKEN_SECRET\)=/export &/; s/^COUNTER_API_RATE=5/COUNTER_API_RATE = 10 # was 5/
  1s/^/\xef\xbb\xbf/; s/$/\r/' "$settings"
printf 'ODD="%s"\n' "$(sed 's/[\\"$]/\\&/g' <<<"$odd")" >>"$settings"
on likes restart
same "a value before a comment" "$(running COUNTER_API_RATE)" 10
same "special characters" "$(running ODD)" "$odd"
same "an anonymous like after export" "$(status --request POST $counter/api/videos/cat/likes)" 401

say "== A typo, a folder that is read-only to the service, and settings that disagree"
cp "$settings" "$work/settings"
sed -i s/COUNTER_VIEWERS_SECRET=/CONTER_VIEWERS_SECRET=/ "$settings"
for command in "likes "{restart,check} deploy/one-server/setup.sh; do refused "COUNTER_VIEWERS_SECRET is not set" on sh -c "$command"; done
sed -i /CONTER_VIEWERS_SECRET=/d "$settings"
refused "COUNTER_VIEWERS_SECRET is not set" on deploy/one-server/setup.sh
on install -d -o likes /srv/likes
{ cat "$work/settings" && echo COUNTER_DATA_DIR=/srv/likes; } >"$settings"
refused "cannot write to /srv/likes" on likes restart
healthy
{ cat "$work/settings" && echo COUNTER_API_ORIGINS=$site,https://other.localhost; } >"$settings"
keeping_kafka on likes restart
eventually "the check passes" on likes check
grep -q "differs from COUNTER_API_ORIGINS" "$work/try" || die "the check does not notice that the origins differ"
if [ "$runner" = systemd ]; then
  echo JAVA_TOOL_OPTIONS=-Downer=1 >>"$settings"
  on likes restart
  grep -qzx JAVA_TOOL_OPTIONS=-Downer=1 "/proc/$(kafka_pid)/environ" || die "a setting of Java has not reached Kafka"
fi
cat "$work/settings" >"$settings"

say "== A second set-up, and a wrong setting"
refused "other origins" on sh -c "$(block "Set it up" sh),https://other.localhost"
echo COUNTER_API_RATE=many >>"$settings"
for command in "likes "{restart,start,check} deploy/one-server/setup.sh; do
  refused "line $(wc -l <"$settings"): COUNTER_API_RATE" on sh -c "$command"
done
healthy
echo "$secrets" >"$settings"
follow "Set it up"
same "the settings" "$(cat "$settings")" "$secrets"

say "== Kill everything, with a broken file of settings"
secret=$(running COUNTER_TOKEN_SECRET)
echo "COUNTER_TOKEN_SECRET '$secret" >>"$settings"
same "the last like" "$(like bob cat)" 202
power_off
boot
eventually "the server is healthy again" healthy
visit "true 3"
on likes stop
same "ports after the stop" "$(ss -Hltn 'sport < 10000')" ""
same "the secret in the logs" "$({ on journalctl; logs; } 2>&1 | grep -c "$secret")" 0
echo "$secrets" >"$settings"
on likes start
before=$(state)

say "== Failed backups delete nothing, and a good one deletes the old ones"
on sh -c 'touch --date "20 days ago" /var/backups/likes/*'
old=$(ls "$server"/var/backups/likes/likes-*)
on chmod 500 /var/backups/likes
refused "[Pp]ermission denied" on likes backup
refused "backup failed" on likes check
same "/health after a failed backup" "$(status $counter/health)" 503
on chmod 700 /var/backups/likes
if [ "$runner" = compose ]; then on docker stop likes-processor-1; else on systemctl stop likes-processor; fi
same "a like while the processor is down" "$(like ann cat)" 202
refused Warning on likes backup
same "the old backups" "$(ls "$server"/var/backups/likes/likes-*)" "$old"
on likes start
eventually "the likes of the cat are in the history" minutes_have 3
sleep 5 # a copy has what the gateway has saved, which is up to three seconds behind what it serves
echo COUNTER_API_RATE=many >>"$settings" # the backup must not save this edit
nightly
healthy
same "the files of backups" "$(find "$server/var/backups/likes" -type f | wc -l)" 3
same "the saved settings" "$(on sh -c '/opt/likes/bin/counter server settings <$(ls /var/backups/likes/*.env)')" \
  "$(on /opt/likes/bin/counter server settings <<<"$secrets")"
echo "$secrets" >"$settings"

# add_store RCLONE… adds the remote, with a command that runs rclone.
add_store() { on "$@" config create store webdav url http://127.0.0.1:18080 user ann pass "$password" >/dev/null; }
mkdir "$work/store"
password=Hush-$RANDOM
rclone serve webdav --quiet --config /dev/null --addr 127.0.0.1:18080 --user ann --pass "$password" "$work/store" &
store=$!
add_packages rclone
videos='[{"unique_identifier":"cat","title":"Cat"},{"unique_identifier":"dog","title":"Dog"}]'
echo "$videos" >"$server/etc/likes/videos.json"
printf '%s\n' COUNTER_VIDEOS_FILE=/etc/likes/videos.json COUNTER_LISTED_ONLY=on >>"$settings"
password=wrong add_store likes rclone
refused Unauthorized follow "Copy the backups"
refused "No backup was copied" on likes check
same "/health after a failed copy" "$(status $counter/health)" 503
add_store likes rclone
nightly
diff -r "$server/var/backups/likes" "$work/store/bucket/likes"
eventually "the check passes" on likes check
# From here on, the store keeps what it has.
sed -i /^LIKES_BACKUP_REMOTE=/d "$settings"
on likes restart
on sh -c 'cd /var/backups/likes && ls likes-*.history.gz | head -n -1 | xargs rm'

say "== Lose the gateway's folder"
good=$(on sh -c 'ls /var/backups/likes/*.history.gz')
on sh -ec "likes stop; rm -r /var/lib/likes/gateway/*; likes start; touch --date '20 days ago' $good; likes backup"
eventually "the check passes" on likes check
on sh -c "$(grep -o 'sudo likes restore-history .*' "$work/try")"
minutes_have 3
on likes backup
same "the good copy, once its history goes on" "$(on find /var/backups/likes -path "$good")" ""
refused "has not restored" on sh -c 'likes restore-history $(ls /var/backups/likes/*.backup.gz | tail -n 1)'

say "== Put back an older folder of Kafka"
on sh -ec 'likes stop; cp -a /var/lib/likes/kafka snapshot; likes start'
same "a like after the snapshot" "$(like ann dog)" 202
visit "true 3" "false 2"
on sh -ec 'likes stop; rm -r /var/lib/likes/kafka; mv snapshot /var/lib/likes/kafka'
follow "Go back to a snapshot"
same "the likes of the snapshot" "$(state)" "$before"
visit "true 3" "false 2"

new_server second
rm -r --one-file-system "${work:?}/first"
add_packages rclone
add_store rclone
old=$(ls "$work"/store/bucket/likes/*)
xargs touch --date "20 days ago" <<<"$old"
follow "Restore on a new server"
eventually "the new server is healthy" healthy
same "the restored list" "$(on sudo -u likes cat /etc/likes/videos.json) $(like ann eel)" "$videos 404"
same "the restored likes" "$(state)" "$before"
minutes_have 3
same "a token of the old server" "$(like ann cat)" 202
visit "true 3" "false 2"

say "== The new server deletes nothing of the old one"
nightly
same "the old server's files in the store" "$(xargs ls <<<"$old")" "$old"
on likes counter check-backup - <"$(find "$work/store" -name '*.backup.gz' | sort | tail -n 1)"
eventually "the check passes" on likes check

say "== Backfill"
printf 'video,time\ncat,2020-05-01T12:00:00Z\n' >"$server/root/likes.csv"
on likes counter backfill --yes likes.csv
same "the likes of 2020" \
  "$(curl --silent "$counter/videos/cat/likes/sum?from=2020-01-01&to=2021-01-01" | grep -o '"likes":[0-9]*')" '"likes":1'
