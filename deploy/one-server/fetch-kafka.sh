#!/usr/bin/env bash
# Fetches Apache Kafka's jars from Maven Central, unless the folder has them already:  fetch-kafka.sh FOLDER
# The folder is replaced only if the jars are exactly those in kafka.sha256.
# Needs Linux.
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
folder=$1

verified() { (cd "$1" && sha256sum -- *.jar | sort | cmp -s - <(sort "$here/kafka.sha256")) 2>/dev/null; }

! verified "$folder" || exit 0
echo "Fetching Apache Kafka with Maven."
work=$(mktemp -d "$(realpath -m "$folder").XXXXXX")
trap 'rm -rf "$work"' EXIT
mvn --batch-mode --quiet --strict-checksums --file "$here/pom.xml" -DincludeScope=runtime \
  -DoutputDirectory="$work/jars" org.apache.maven.plugins:maven-dependency-plugin:3.11.0:copy-dependencies
verified "$work/jars" || { echo "The jars that Maven fetched differ from $here/kafka.sha256." >&2; exit 1; }
rm -rf "$folder"
mv "$work/jars" "$folder"
