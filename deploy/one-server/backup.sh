#!/usr/bin/env bash
# Makes a backup in /var/backups/likes, at night and for "likes backup". Its messages stay in the file "log".
# A failure, even a kill of the program, leaves the file "failed" instead. That makes /health answer 503 and
# "likes check" fail until a backup succeeds.
# Needs Linux.
set -euo pipefail
umask 077
state=/var/lib/likes/backup
exec 9<$state
flock 9
# "failed" is renamed into place, which also works if the disk is full.
trap '[ $? = 0 ] || mv $state/log $state/failed || touch $state/failed' EXIT
trap 'exit 1' TERM INT
rm -rf $state/tmp
mkdir $state/tmp
TMPDIR=$state/tmp /opt/likes/bin/counter server backup /var/backups/likes $state /etc/likes 127.0.0.1:9312 2>&1 |
  tee $state/log
rm -f $state/failed
