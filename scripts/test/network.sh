#!/usr/bin/env bash
# Runs TestNetwork of package chaos on ten hosts:  scripts/build/go.sh scripts/test/network.sh FLAG…
# The test, the hosts and their bridge live in namespaces of their own. So nothing has a route to anywhere else, this
# machine's firewall is not involved, and nothing is left behind.
# Needs Linux, for its namespaces.
set -euo pipefail
root=$(cd "$(dirname "${BASH_SOURCE[0]}")/../.." && pwd)
. "$root/scripts/lib/process.sh"

if [ "${1:-}" = inside ]; then # go test calls this, with the test's program
  mkdir -p /run/netns
  mount -t tmpfs hosts /run/netns
  ip link set lo up
  "$root/scripts/bench/hosts.sh" up 10
  exec "${@:2}"
fi

cd "$root"
[ "$(id -u)" = 0 ] || die "hosts in network namespaces need root"
scripts/build/deps.sh network
unshare --net --mount true || die "this machine allows no new namespaces: in a container, it must be a privileged one"
. deploy/kafka/nodes.sh
need_java
fetch_jars # the hosts cannot download them
exec go test -vet=off ./test/chaos -run '^TestNetwork$' -count 1 -timeout 40m -v \
  -exec "unshare --net --mount ../../scripts/test/network.sh inside" -args -kafka "$@"
