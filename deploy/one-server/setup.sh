#!/usr/bin/env bash
# Installs or upgrades the like counter on this server, and starts it. Run it from an unpacked release, or from a
# clone after "make build". It never changes the value of an existing setting, a secret or data.
# Needs Linux.
set -euo pipefail
umask 022

usage='Usage: sudo setup.sh [OPTIONS] HOST ORIGINS    the first time
       sudo setup.sh                           to upgrade, or if /etc/likes/settings.env exists
       sudo setup.sh --settings-of BACKUP      on a new server, with the settings and files of an old one

  HOST            the name of this server, such as likes.example.com
  ORIGINS         the sites that show the button, such as https://example.com,https://www.example.com
  BACKUP          a file likes-….backup.gz, with the other files of that backup beside it
  --compose       run the programs with Docker Compose, instead of systemd
  --behind-proxy  install no Caddy, and print a block for your nginx'

die() { printf '%s\n' "$*" >&2; exit 1; }
secret() { od -An -N32 -tx1 /dev/urandom | tr -d ' \n'; }
save() { (umask 077 && printf '%s\n' "$2" >"$1.new") && sync "$1.new" && mv "$1.new" "$1"; }

# new_settings HOST ORIGINS prints the settings with new secrets.
new_settings() {
  local text
  text=$(<"$here/settings.env")
  text=${text//@HOST@/$1} text=${text//@ORIGINS@/$2} text=${text//@RUNNER@/$runner} text=${text//@PROXY@/$proxy}
  text=${text//@TOKEN_SECRET@/$(secret)}
  # Data that has lost its settings may be from a release that made three partitions.
  [ ! -e /var/lib/likes/kafka/video_clicks_partitioned-2 ] || text=${text//_PARTITIONS=1/_PARTITIONS=3}
  printf '%s\n' "${text//@VIEWERS_SECRET@/$(secret)}"
}

add_user() {
  id likes >/dev/null 2>&1 || useradd --system --user-group --home-dir /var/lib/likes --shell /usr/sbin/nologin likes
}

# take_settings BACKUP puts the settings of a backup in place, and the files that were beside them. It replaces no file.
take_settings() {
  local stem=${1%.backup.gz}
  [ -f "$stem.env" ] || die "There is no file $stem.env. $usage"
  [ ! -e $settings ] || cmp -s "$stem.env" $settings ||
    die "This server has other settings. To keep them, run setup.sh without arguments. Otherwise move $settings away."
  add_user
  install -d /etc/likes
  [ ! -e "$stem.files.tar.gz" ] ||
    tar --extract --gzip --skip-old-files --no-same-permissions --directory /etc/likes <"$stem.files.tar.gz"
  [ -e $settings ] || install -m 600 "$stem.env" $settings
}

# need_ports REMEDY PORT… ends the script if one of the ports is taken.
need_ports() {
  local port
  for port in "${@:2}"; do
    ! (exec 3<>"/dev/tcp/127.0.0.1/$port") 2>/dev/null || die "Another program listens on port $port. $1"
  done
}

install_packages() {
  local package missing=()
  for package in caddy curl default-jre-headless maven; do
    [ "$package $LIKES_PROXY" != "caddy own" ] || continue
    [ "$(dpkg-query --show --showformat '${db:Status-Status}' $package 2>/dev/null)" = installed ] || missing+=("$package")
  done
  [ ${#missing[@]} != 0 ] || return 0
  apt-get update -qq
  DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends -o DPkg::Lock::Timeout=300 "${missing[@]}"
  # The package caddy starts a service of its own on port 80.
  [ "${missing[0]}" != caddy ] || systemctl --quiet disable --now caddy.service
}

# was_open succeeds if the server runs a release whose default for COUNTER_ANONYMOUS was open, and relies on that. Later
# releases write a value into checked.env. A line that its owner may have meant for this setting counts as a value.
was_open() {
  [[ -e /opt/likes/likes && -e $settings ]] &&
    ! grep -Eiqs "^[^#=]*(anon|nym)[^#=]*=[\"' ]*[^\"'#[:space:]]" $settings $checked
}

# keep_open writes the default on which a server has relied into its settings, and warns of it when the script ends.
keep_open() {
  printf '\n\n# Anybody may add and remove any number of likes. With off, that needs a server key.\n%s\n' \
    COUNTER_ANONYMOUS=open >>$settings
  trap 'cat >&2 <<END

Warning: anybody may add and remove any number of likes, because $settings had no value for
COUNTER_ANONYMOUS. It now ends with COUNTER_ANONYMOUS=open. The button does not need that. To close the server, change
open to off, and run: sudo likes restart
END' EXIT
}

# Caddy's makers fix only their newest version, and Debian stays at 2.6.
warn_of_old_caddy() {
  local version
  version=$(/usr/bin/caddy version | grep -Eo '^v?[0-9]+[.][0-9.]+' | tr -d v) || version=0
  dpkg --compare-versions "$version" ge 2.11 || cat >&2 <<END

Warning: Caddy $version faces the internet, but gets no security fixes from its makers. Install their own package for
Debian, as https://caddyserver.com/docs/install describes, and then run:

    sudo systemctl disable --now caddy && sudo likes restart --all
END
}

here=$(cd "$(dirname "$0")" && pwd)
settings=/etc/likes/settings.env checked=/etc/likes/checked.env
programs=$here/../..
[ -f "$programs/processor" ] || programs=$programs/dist

backup=""
if [[ $# = 2 && $1 = --settings-of ]]; then
  backup=$2
  set --
fi
runner=systemd proxy=caddy names=()
for argument; do
  case $argument in
    --compose) runner=compose ;;
    --behind-proxy) proxy=own ;;
    *) names+=("$argument") ;;
  esac
done
if [ ${#names[@]} = 2 ]; then
  set -- "${names[@]}"
  [[ $1 =~ ^[A-Za-z0-9-]+(\.[A-Za-z0-9-]+)+$ ]] || die "$1 is not a host name. $usage"
  [[ ,$2 =~ ^(,https?://[A-Za-z0-9.*:-]+/?)+$ ]] || die "$2 is not a list of origins. $usage"
elif [[ $# != 0 || ! -e $settings && -z $backup ]]; then
  die "$usage"
fi
[ "$(id -u)" = 0 ] || die "Only root can install the programs. $usage"
[ -f "$programs/processor" ] || die 'The programs are missing. In a clone, run "make build" first.'
"$programs/processor" --version >/dev/null || die "The programs in $programs do not run on this server."

[ -z "$backup" ] || take_settings "$backup"

# Check everything that can be checked, before anything else changes.
cd /
if [ -e $settings ]; then text=$(<$settings); else text=$(new_settings "$1" "$2"); fi
! was_open || text+=$'\n'COUNTER_ANONYMOUS=open
values=$("$programs/counter" server settings <<<"$text") ||
  die "Nothing was installed. Correct the settings, or put back a file that they name, and run setup.sh again."
eval "${values//\`/\\\`}" # each value is in double quotes, where only a backtick still needs an escape
[ $# = 0 ] || [ "${1,,} $2 $runner $proxy" = "$LIKES_HOST ${COUNTER_API_ORIGINS:-} $LIKES_RUNNER $LIKES_PROXY" ] ||
  die "$settings has another host, other origins, runner or proxy. Edit it, and run setup.sh without arguments."
[ ! -e $checked ] || grep -qx "LIKES_RUNNER=\"$LIKES_RUNNER\"" $checked ||
  die "The data of this server belongs to the other runner. Set $(grep ^LIKES_RUNNER= $checked)."
[[ -e /opt/likes/likes || $LIKES_PROXY = own ]] ||
  need_ports "Stop it, or keep it as the proxy: add --behind-proxy, or LIKES_PROXY=own to existing settings." 80 443
[ -e /opt/likes/likes ] || need_ports "The counter needs that port." 9093 9094 9300 9301 9310 9311 9312
[[ -e /opt/likes/likes && -e $checked ]] || need_ports "The counter needs that port." 9313
[[ -e /etc/systemd/system/likes-eraser.service ]] || grep -qs 9315 /opt/likes/compose.yml ||
  need_ports "The counter needs that port." 9315
case $LIKES_RUNNER in
  systemd)
    [ ! -e /opt/likes/compose.yml ] || die "This server was set up with Compose. Set LIKES_RUNNER=compose."
    install_packages
    mkdir -p /opt/likes
    "$here/fetch-kafka.sh" /opt/likes/kafka
    ;;
  compose)
    [ ! -e /opt/likes/kafka.sh ] || die "This server was set up with systemd. Set LIKES_RUNNER=systemd."
    { docker compose version && docker ps; } >/dev/null || die "Install and start Docker, with Compose 2 or newer."
    ! ldd "$programs/processor" >/dev/null 2>&1 || die "This processor needs libraries that its container lacks." \
      "Use a release, or run on Debian 12: STORE=rocksdb scripts/build/compile.sh linux/amd64 dist ./processor"
    # Compose would fetch a new version of Kafka only after the running one has stopped.
    image=$(grep -o 'apache/kafka:.*' "$here/compose.yml")
    docker image inspect "$image" >/dev/null 2>&1 || docker pull "$image" || die "Docker cannot fetch $image."
    ;;
esac

add_user
install -d /etc/likes /opt/likes/bin
[ -e $settings ] || save $settings "$text"
! was_open || keep_open
[ -e $checked ] || save $checked "$values"
chown root:likes $settings $checked
chmod 640 $settings $checked
[ -e /etc/likes/accepted.env ] || cp -p $settings /etc/likes/accepted.env
install -d -o likes -g likes -m 700 /var/lib/likes /var/lib/likes/{processor,gateway,backup} /var/backups/likes
install "$programs"/{processor,functions,gateway,counter,counter-sql} /opt/likes/bin
install "$here"/{likes,backup.sh,uninstall.sh} /opt/likes
install -m 644 "$here"/{Caddyfile,nginx.conf,kafka.properties} /opt/likes
ln -sf /opt/likes/likes /usr/local/bin/likes

if [ "$LIKES_RUNNER" = systemd ]; then
  install -d -o likes -g likes -m 700 /var/lib/likes/{kafka,caddy}
  install "$here/kafka.sh" /opt/likes
  cp -r --no-preserve=mode "$here"/systemd/. /etc/systemd/system
  systemctl daemon-reload
  systemctl --quiet enable likes.target
else
  # In their images, Kafka is the user 1000, and Caddy is root.
  install -d -o 1000 -m 700 /var/lib/likes/kafka
  install -d -m 700 /var/lib/likes/caddy
  install -m 644 "$here/compose.yml" /opt/likes
fi

echo "Starting the counter."
/opt/likes/likes restart --all
certificate="Caddy has its certificate"
[ "$LIKES_PROXY" = caddy ] || certificate="your proxy serves it over HTTPS"
cat <<END
The counter runs. Its settings and secrets are in $settings. Add a button to your pages:

    <script type="module" async src="https://$LIKES_HOST/like-button.js" onerror="setTimeout(() => import(src + '?' + Date.now()).catch(onerror), 10000)"></script>
    <style>like-button { display: inline-flex; align-items: center; vertical-align: middle; min-width: 11em; min-height: 2.5em }</style>
    <like-button video="cat"></like-button>

Visitors reach it once $LIKES_HOST points to this server, and $certificate.
"sudo likes check" fails until they do.
Let an uptime monitor watch https://$LIKES_HOST/health, and set LIKES_BACKUP_REMOTE, so that backups leave this disk.
"sudo likes overview" lets you see how your site is doing.
END
if [ "$LIKES_PROXY" = own ]; then
  printf '\nYour nginx needs this block, and a certificate for it. "sudo likes nginx" prints it again.\n\n'
  /opt/likes/likes nginx
elif [ "$LIKES_RUNNER" = systemd ]; then
  warn_of_old_caddy
fi
