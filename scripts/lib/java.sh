# shellcheck shell=bash
# Checks for the tools that build our own Java programs. Source this file after process.sh. Apache Kafka also runs on
# the older Java of Debian, so deploy/kafka has a check of its own.

java_version=25

# need_jdk exits unless PATH has Maven, and a JDK that is new enough.
need_jdk() {
  local program found
  for program in java javac; do
    found=$("$program" --version 2>/dev/null | sed -n '1s/^[a-z]* \([0-9]*\).*/\1/p') || found=
    [ "${found:-0}" -ge $java_version ] ||
      die "Java $java_version or newer is missing: install its JDK, such as the one from https://adoptium.net"
  done
  command -v mvn >/dev/null || die "Maven is missing: install it from https://maven.apache.org"
}
