#!/usr/bin/env bash
# Runs a contestant for test/bench/throughput, test/bench/live or test/bench/catalog, which set the variables that Run.java reads:
#   test/bench/peers/windows/run.sh streams|streams-live|streams-totals|jet|jet-live [build]
# With "build", it fetches the jars and compiles the contestant instead.
set -euo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
. "$here/../../../../scripts/lib/process.sh"
. "$here/../../../../scripts/lib/java.sh"

name=${1:-}
flags=(-Xmx3g -Dorg.slf4j.simpleLogger.defaultLogLevel=error)
# RocksDB is a native library, and Hazelcast uses sun.misc.Unsafe. Without these flags, Java warns of both.
flags+=(--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow)
case $name in
  streams) class=Streams ;;
  streams-live) name=streams class=Live ;;
  streams-totals) name=streams class=Totals ;;
  jet | jet-live)
    class=Jet
    [ "$name" = jet ] || name=jet class=JetLive
    flags+=(--add-modules java.se --add-exports java.base/jdk.internal.ref=ALL-UNNAMED)
    for package in java.base/{java.lang,sun.nio.ch} java.management/sun.management \
      jdk.management/com.sun.management.internal; do
      flags+=(--add-opens "$package=ALL-UNNAMED")
    done
    ;;
  *) die "contestant \"$name\": expected streams, streams-live, streams-totals, jet or jet-live" ;;
esac
built=$here/../../../../dist/peers/$name
[ "${2:-}" = build ] || exec java "${flags[@]}" -cp "$built:$built/*" "$class"

need_jdk
if ! cmp -s "$here/pom.xml" "$built/pom.xml"; then
  say "fetching the jars of $class with Maven, once"
  rm -rf "$built"
  mvn -B -q -f "$here/pom.xml" -P"$name" dependency:copy-dependencies -DincludeScope=runtime -DoutputDirectory="$built"
  cp "$here/pom.xml" "$built/"
fi
javac -Xlint:all,-path,-options,-processing,-classfile -Werror -cp "$built/*" -d "$built" \
  -sourcepath "$here" -Xprefer:source "$here/$class.java"
