#!/usr/bin/env bash
# Runs Kafka for likes-kafka.service. At the first start, it formats Kafka's folder.
# Needs Linux.
set -euo pipefail
# With little load, the optimizing compiler, a concurrent collector and statistics cost more than they save, and
# code would stay interpreted for long. The benchmark of a site reads these flags, and compose.yml repeats them.
# G1 is switched off, because JAVA_TOOL_OPTIONS may name it, and Java refuses two collectors.
flags=(-Xms128m -Xmx384m -XX:TieredStopAtLevel=1 -XX:CompileThresholdScaling=0.1 -XX:-UseG1GC -XX:+UseSerialGC -XX:-UsePerfData)
java=(java "${flags[@]}" -XX:+ExitOnOutOfMemoryError -cp '/opt/likes/kafka/*'
  -Dorg.slf4j.simpleLogger.defaultLogLevel=warn -Dorg.slf4j.simpleLogger.log.kafka.server.KafkaRaftServer=info)

if [ ! -e /var/lib/likes/kafka/meta.properties ]; then
  id=$("${java[@]}" kafka.tools.StorageTool random-uuid)
  "${java[@]}" kafka.tools.StorageTool format --cluster-id "$id" --config /opt/likes/kafka.properties
fi
exec "${java[@]}" kafka.Kafka /opt/likes/kafka.properties
