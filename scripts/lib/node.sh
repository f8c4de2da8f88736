# shellcheck shell=bash
# Checks for Node.js, and installs packages with npm. Source this file after process.sh.

node_version=26 # as in "engines" of each package.json

# need_node exits unless PATH has npm, and a Node.js that is new enough.
need_node() {
  command -v npm >/dev/null &&
    node -e "process.exit(parseInt(process.versions.node) >= $node_version ? 0 : 1)" 2>/dev/null ||
    die "Node.js $node_version or newer is missing: install it, together with npm, from https://nodejs.org"
}

# need_packages WHAT installs the current folder's node_modules if the folder's lock file has changed. WHAT names the
# packages in a message. Call need_node first.
need_packages() {
  local stamp=node_modules/.from
  cmp -s package-lock.json $stamp && return
  say "installing $1, once"
  npm ci --loglevel=error --no-audit --no-fund >&2 ||
    die "npm could not install $1: see above. If an earlier install was interrupted, delete $PWD/node_modules, and try again"
  cp package-lock.json $stamp
}
