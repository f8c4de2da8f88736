#!/usr/bin/env bash
# Creates hosts, so that a benchmark or a test can cut a host off from the network:  scripts/bench/hosts.sh up COUNT | down
# Each host is a network namespace of Linux with an address of its own, behind a bridge of this machine. The script
# needs root and iproute2. For host number I:
#   ip netns exec likes-I COMMAND            runs a command there, at 198.18.77.I
#   ip link set likes-I nomaster             disconnects the host: all packets to and from it are dropped
#   ip link set likes-I master likes-net     connects it again
# This machine is 198.18.77.254. The addresses are reserved for benchmarks (RFC 2544).
# Needs Linux, for its namespaces.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh

bridge=likes-net

down() {
  local host
  for host in $(ip netns list | sed -n 's/^\(likes-[0-9]*\).*/\1/p'); do
    ip link delete "$host" 2>/dev/null || true # deleting the namespace would remove the link only after a delay
    ip netns delete "$host"
  done
  ip link delete "$bridge" 2>/dev/null || true
}

up() {
  local i host
  down
  ip link add "$bridge" type bridge
  ip address add 198.18.77.254/24 dev "$bridge"
  ip link set "$bridge" up
  for ((i = 1; i <= $1; i++)); do
    host=likes-$i
    ip netns add "$host"
    ip link add "$host" type veth peer name eth0 netns "$host"
    ip link set "$host" master "$bridge" up
    ip -n "$host" address add "198.18.77.$i/24" dev eth0
    ip -n "$host" link set eth0 up
    ip -n "$host" link set lo up
  done
}

[ "$(id -u)" = 0 ] && command -v ip >/dev/null || die "cutting off a host needs root, and ip from the package iproute2"
case ${1:-} in
  up) up "$2" ;;
  down) down ;;
  *) die "usage: scripts/bench/hosts.sh up COUNT | down" ;;
esac
