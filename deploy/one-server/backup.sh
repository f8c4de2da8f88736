#!/usr/bin/env bash
# Writes a backup, and copies of the settings and the history, to /var/backups/likes. An old file is deleted only in
# favor of a new one that goes on from it, because an emptied fleet or gateway has flawless backups too.
# With LIKES_BACKUP_REMOTE, rclone then copies the files to that place.
# A failure leaves the file "failed", which makes /health answer 503 and "likes check" fail until a backup succeeds.
# Needs Linux.
set -euo pipefail
shopt -s nullglob
umask 077
backups=/var/backups/likes state=/var/lib/likes/backup
exec 9<$state
flock 9
# "failed" is renamed into place, which also works if the disk is full.
trap '[ $? = 0 ] || mv $state/log $state/failed || touch $state/failed' EXIT
trap 'exit 1' TERM INT
minutes=$((10#${LIKES_BACKUP_DAYS:-14} * 24 * 60))

# warn FILE TEXT… leaves a warning where "likes check" finds it: in the log, or in the file "new-history", which
# "likes restore-history" deletes.
warn() { echo "Warning: ${*:2}" | tee -a "$state/$1"; }

# of_summary NAME prints a member of the JSON that describes the new backup.
of_summary() { sed -E 's/.*"'"$1"'":"?([^",}]*).*/\1/' $state/tmp/summary.json; }

# began FILE prints when the history in a copy was begun, which all copies of one history have in common.
began() { { gzip -cd "$1" || true; } 2>/dev/null | { read -r _ _ ms && echo "$ms"; }; }

# ask_gateway writes a copy of the history, and prints the status of the answer. The containers have no curl.
ask_gateway() {
  local status line
  exec 3<>/dev/tcp/127.0.0.1/9312 || return
  printf 'GET /history HTTP/1.0\r\n\r\n' >&3
  read -r -t 3600 _ status _ <&3 || return # the gateway measures the whole copy first
  while read -r line <&3 && [ "$line" != $'\r' ]; do :; done
  cat <&3 >$backups/unfinished.history && echo "$status"
}

# copy_history NAME only warns if the gateway gives no copy, since the likes are safe.
copy_history() {
  local status own old other lost=""
  status=$(ask_gateway) || true
  [ "$status" != 404 ] || return 0 # the settings have switched the history or its folder off
  if [ "$status" != 200 ] || ! gzip -t $backups/unfinished.history; then
    warn log "the last backup lacks the history, because the gateway gave no copy. See: sudo likes logs"
    return 0
  fi
  sync $backups/unfinished.history
  mv $backups/unfinished.history "$1.history.gz"
  sync $backups
  own=$(began "$1.history.gz")
  for old in "$backups"/likes-*.history.gz; do
    other=$(began "$old") || continue
    if [ "$other" = "$own" ]; then
      find "$old" ! -path "$1.*" -mmin +$minutes -delete
    elif [ "$other" -lt "$own" ]; then
      lost=$old
    fi
  done
  [ -z "$lost" ] || warn new-history "the gateway has begun a new history, so the copies of the old one are kept." \
    "Delete them, or bring it back: sudo likes restore-history $lost"
}

# names prints the names of all finished files.
names() { (cd $backups && printf '%s\n' likes-*.{backup.gz,history.gz,env}); }

# copy_elsewhere EARLIER-NAMES deletes only what this run has deleted here, and only once all other files have arrived.
# "rclone sync" would let a new server, whose folder is empty, delete the backups of the lost one.
copy_elsewhere() {
  local file deleted
  # The alias keeps the setting, which may have a password, out of the list of processes. Its name must be one that no
  # owner gives a remote, or it would point to itself.
  export RCLONE_CONFIG=$state/rclone.conf RCLONE_CONFIG_LIKES_BACKUP_REMOTE_TYPE=alias
  export RCLONE_CONFIG_LIKES_BACKUP_REMOTE_REMOTE=$LIKES_BACKUP_REMOTE
  echo "Copying the backups to LIKES_BACKUP_REMOTE."
  gzip -t "$name.backup.gz" # the loop would skip it, and the backups that it supersedes would be deleted all the same
  for file in $(names); do
    # A file that was damaged here must not replace its good copy.
    if [[ $file != *.gz ]] || gzip -t "$backups/$file"; then echo "$file"; fi
  done | rclone copy --quiet --size-only --files-from-raw - $backups LIKES_BACKUP_REMOTE:
  echo "$LIKES_BACKUP_REMOTE" >$state/copied
  deleted=$(grep -vxFf <(names) <<<"$1" | grep .) || return 0
  rclone delete --quiet --files-from-raw - LIKES_BACKUP_REMOTE: <<<"$deleted" ||
    echo "Warning: old backups cannot be deleted at LIKES_BACKUP_REMOTE, so they stay there."
}

earlier=$(names)
rm -rf $state/tmp $state/new-history $backups/unfinished.*
mkdir $state/tmp
cp /etc/likes/accepted.env $backups/unfinished.env 2>&1 | tee $state/log
sync $backups/unfinished.env
recent=$(find $backups -name 'likes-*.backup.gz' ! -mmin +$minutes | wc -l)
TMPDIR=$state/tmp /opt/likes/bin/counter backup --output json --keep $((recent + 1)) $backups \
  2>&1 >$state/tmp/summary.json | tee -a $state/log
echo "Backed up as of $(of_summary as_of). Pairs: $(of_summary pairs). Other likes: $(of_summary other_likes)."
name=$(of_summary file)
name=${name%.backup.gz}
mv $backups/unfinished.env "$name.env"
sync $backups
for settings in "$backups"/likes-*.env; do
  [ -e "${settings%.env}.backup.gz" ] || find "$settings" -mmin +$minutes -delete
done
copy_history "$name"
[ -z "${LIKES_BACKUP_REMOTE:-}" ] || copy_elsewhere "$earlier" 2>&1 | tee -a $state/log
rm -f $state/failed $backups/unfinished.*
echo "The backup is $name.backup.gz"
