# shellcheck shell=bash
# Functions that install Debian packages. Source this file after process.sh; do not run it.

# The number of seconds to wait for another apt-get to end. A new machine runs apt-get soon after its first boot.
apt_patience=300

is_debian() { command -v apt-get >/dev/null && command -v dpkg >/dev/null; }

# become_root sets $as_root to "sudo", or to nothing for root. It fails if this user may not install packages.
become_root() {
  as_root=""
  [ "$(id -u)" != 0 ] || return 0
  as_root=sudo
  # Without a terminal sudo cannot ask for a password.
  command -v sudo >/dev/null && { [ -t 0 ] || sudo -n true 2>/dev/null; }
}

# apt_update brings the lists of packages up to date. Call become_root first.
apt_update() {
  local end=$((SECONDS + apt_patience)) waiting="" message
  # apt-get can wait for dpkg's lock, but not for the lock on the package lists. So this loop retries.
  until message=$($as_root env LC_ALL=C apt-get update -qq 2>&1); do
    if [[ $message != *"Could not get lock"* ]] || ((SECONDS >= end)); then
      printf '%s\n' "$message" >&2
      return 1
    fi
    [ -n "$waiting" ] || say "waiting for another apt-get to end"
    waiting=1
    sleep 1
  done
}

# apt_install PACKAGE… installs packages. Call apt_update first.
apt_install() {
  say "installing $*"
  $as_root env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends \
    -o DPkg::Lock::Timeout=$apt_patience "$@" 2>&1 >/dev/null | { grep -v '^debconf: delaying' >&2 || true; }
}
