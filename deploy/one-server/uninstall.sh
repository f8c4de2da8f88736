#!/usr/bin/env bash
# Removes what setup.sh has installed, for "likes uninstall". It reads no settings, so bad ones cannot stop it.
# Needs Linux.
set -euo pipefail
data=(/etc/likes /var/lib/likes /var/backups/likes)

die() { printf '%s\n' "$*" >&2; exit 1; }

case "$*" in
  "" | "--purge --yes" | "--yes --purge") ;;
  --purge)
    echo "This deletes all likes, secrets and backups for good: ${data[*]}"
    read -r -p 'Type "delete" to go on: ' answer && [ "$answer" = delete ] || die "Nothing was changed."
    ;;
  *) die "Usage: sudo likes uninstall [--purge [--yes]]" ;;
esac

if [ -e /opt/likes/compose.yml ]; then
  docker compose --progress quiet --project-name likes down --volumes
else
  cd /etc/systemd/system
  units=(likes.target likes-backup.timer likes-{kafka,processor,api,gateway,eraser,health,sql,caddy,backup}.service)
  systemctl stop "${units[@]}"
  systemctl --quiet disable likes.target
  rm -rf "${units[@]}" likes-.service.d likes-sql.service.d/sqlite.conf /var/lib/systemd/timers/stamp-likes-backup.timer
  rmdir likes-sql.service.d 2>/dev/null || true # it may be missing, or have a file of the owner
  systemctl daemon-reload
fi
rm -rf /opt/likes /usr/local/bin/likes
echo "The counter is removed. Debian's packages, Docker's images and your own proxy's configuration stay."

if [ -n "$*" ]; then
  rm -rf "${data[@]}"
  userdel likes
else
  echo "The settings, data and backups stay too, and setup.sh without arguments takes them up again. To delete them:"
  printf '\n    sudo rm -r %s && sudo userdel likes\n' "${data[*]}"
fi
