# shellcheck shell=bash
# A story of one-server.sh: a server of an earlier release, with settings of its owner, is upgraded.
# Needs Linux.
new_server old
set_up_release "$old_release"

# systemd and Compose read most of these differently.
cat >>"$settings" <<'END'
OWN_1=\\d+\.html
OWN_2="a\tb \$c \"d\" \\"
OWN_3='\d+ $a'
OWN_4=https://${LIKES_HOST}/$LIKES_RUNNER
OWN_5=a$$b#c
END
sed -i /^COUNTER_ANONYMOUS=/d "$settings"
on likes restart
values() { for name in $(grep -o '^[A-Z_0-9]*' "$settings"); do echo "$name=$(running "$name")"; done; }
eventually "the server is healthy" healthy
rm -f "$work/guest.json"
visit "false 0" "true 1"
sign_in
file=$(cat "$settings") environment=$(values) before=$(state)

give_jars "$kept/kafka"
follow Upgrade 2>&1 | tee "$work/upgrade"
grep -q "^Warning: anybody" "$work/upgrade" || die "the upgrade does not say that the server is open"
same "the file of settings" "$(head -n -4 "$settings")" "$file"
same "the settings that run" "$(values)" "$environment"$'\nCOUNTER_ANONYMOUS=open'
same "the likes" "$(state)" "$before"
same "an earlier token" "$(like ann cat)" 202
visit "true 2" "false 1"
on likes counter audit --viewers

say "== Set up again without the settings"
rm "$settings"
on sh -c "$(block "Set it up" sh)"
same "the partitions of the old data" "$(running VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS)" 3
eventually "the server is healthy" healthy

say "== Switch Caddy off"
echo LIKES_PROXY=own >>"$settings"
kafka=$(kafka_pid)
on likes restart
same "public ports" "$(public_ports)" ""
same "Kafka's process" "$(kafka_pid)" "$kafka"
