<?xml version="1.0" encoding="UTF-8"?>
<!-- The jars that fetch-kafka.sh fetches. After a change, write kafka.sha256 again: run "sha256sum *.jar" on them. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>distributed-counter</groupId>
  <artifactId>one-server</artifactId>
  <version>1</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>org.apache.kafka</groupId>
      <artifactId>kafka_2.13</artifactId>
      <version>4.2.2</version> <!-- not the newest: see docs/reference/brokers.md -->
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <version>1.7.36</version> <!-- waits for Kafka, whose slf4j-api 1.7 finds no backend of version 2 -->
    </dependency>
  </dependencies>
</project>
