#!/usr/bin/env bash
# Builds, checks and tests the web page. It needs Node.js, and installs the page's packages if the lock file has changed.
#
#   scripts/build/web.sh start    starts the development server, which expects a gateway at http://localhost:8000
#   scripts/build/web.sh build    rebuilds web/dist, which is committed
#   scripts/build/web.sh check    fails if the types are wrong, or web/dist differs from a fresh build
#   scripts/build/web.sh unit     runs the unit tests
#   scripts/build/web.sh test     runs the unit tests, then tests the page in browsers against the programs in dist/
#   scripts/build/web.sh browsers tests the elements and the page's views in all three browsers; it needs the git history
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
. scripts/lib/process.sh
. scripts/lib/apt.sh
. scripts/lib/node.sh

# tool NAME [ARGUMENT…] runs one of the page's build tools.
tool() {
  local path
  case $1 in
    tsc) path=typescript/bin/tsc ;;
    vite) path=vite/bin/vite.js ;;
    vitest) path=vitest/vitest.mjs ;;
  esac
  node "node_modules/$path" "${@:2}"
}

need_browsers() {
  local missing=()
  command -v "${CHROMIUM:-/usr/bin/chromium}" >/dev/null || missing+=(chromium)
  command -v "${FIREFOX:-/usr/bin/firefox-esr}" >/dev/null || missing+=(firefox-esr)
  command -v WebKitWebDriver >/dev/null || missing+=(webkit2gtk-driver)
  command -v Xvfb >/dev/null || missing+=(xvfb)
  [ ${#missing[@]} != 0 ] || return 0
  if is_debian && become_root && apt_update && apt_install "${missing[@]}"; then return 0; fi
  if [ "${missing[0]}" = chromium ] || [ -n "${CI:-}${BROWSERS:-}" ]; then
    die "browsers are missing: apt-get install ${missing[*]}, or name your own with CHROMIUM=PATH and FIREFOX=PATH"
  fi
  say "testing only in Chromium, because these packages are missing: ${missing[*]}"
  export BROWSERS=chromium
}

build() {
  tool tsc --noEmit
  tool vite build --logLevel warn --emptyOutDir --outDir "$1"
  tool vite build --logLevel warn --config vite.client.config.ts --outDir "$1"
  tool vite build --logLevel warn --config vite.client.config.ts --outDir "$1" --mode button
}

# check builds into a separate folder, so that web/dist stays as committed.
check() {
  build ../dist/web
  diff -rq dist ../dist/web || die "web/dist differs from a fresh build: make build-web, and commit web/dist"
  say "web/dist equals a fresh build"
}

need_node
cd web
need_packages "the packages that build the page (220 MB in web/node_modules)"
case ${1:-} in
  start) tool vite ;;
  build) build dist ;;
  check) check ;;
  unit) tool vitest run ;;
  test)
    need_browsers
    tool vitest run
    tool vitest run --config vitest.browser.config.ts
    ;;
  browsers)
    export BROWSERS=all
    need_browsers
    tool vitest run --config vitest.browser.config.ts browser/elements browser/views.test.ts
    ;;
  *) die "usage: scripts/build/web.sh start | build | check | unit | test | browsers" ;;
esac
