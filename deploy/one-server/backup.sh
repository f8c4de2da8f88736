#!/usr/bin/env bash
# Writes a backup and a copy of the settings to /var/backups/likes. Only after that does it delete old backups.
# A failure leaves the file "failed", which makes /health answer 503 and "likes check" fail until a backup succeeds.
set -euo pipefail
umask 077
backups=/var/backups/likes state=/var/lib/likes/backup
exec 9<$state
flock 9
# "failed" is renamed into place, which also works if the disk is full.
trap '[ $? = 0 ] || mv $state/log $state/failed || touch $state/failed' EXIT
trap 'exit 1' TERM INT

rm -rf $state/tmp $backups/unfinished.*
mkdir $state/tmp
name=$backups/likes-$(date -u +%Y%m%dT%H%M%SZ)
TMPDIR=$state/tmp /opt/likes/bin/counter backup --strict $backups/unfinished.gz 2>&1 | tee $state/log

cp /etc/likes/settings.env "$name.env"
mv $backups/unfinished.gz "$name.backup.gz"
sync "$name.env" $backups
find $backups -name 'likes-*' ! -path "$name.*" -mmin +$((10#${LIKES_BACKUP_DAYS:-14} * 24 * 60)) -delete
rm -f $state/failed
echo "The backup is $name.backup.gz"
