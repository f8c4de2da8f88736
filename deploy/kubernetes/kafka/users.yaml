# The users of the table in docs/reference/permissions.md. A test in internal/testing/manual compares
# this file with that table.
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: api, labels: {strimzi.io/cluster: likes}}
spec:
  authentication: {type: scram-sha-512}
  authorization:
    type: simple
    acls:
      - {resource: {type: topic, name: video_clicks_ingestion}, operations: [Write]}
      - {resource: {type: topic, name: video_clicks_ingestion-erasures}, operations: [Write]}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: gateway, labels: {strimzi.io/cluster: likes}}
spec:
  authentication: {type: scram-sha-512}
  authorization:
    type: simple
    acls:
      - {resource: {type: topic, name: video_likes_live}, operations: [Read]}
      - {resource: {type: topic, name: video_aggregations_1}, operations: [Read]}
      - {resource: {type: topic, name: video_aggregations_5}, operations: [Read]}
      - {resource: {type: topic, name: video_aggregations_10}, operations: [Read]}
      - {resource: {type: topic, name: video_clicks_ingestion}, operations: [Describe]}
      - {resource: {type: topic, name: video_clicks_partitioned}, operations: [Describe]}
      - {resource: {type: group, name: distirbuted-video-clicks-counter}, operations: [Describe]}
      - {resource: {type: group, name: distirbuted-video-clicks-counter-count}, operations: [Describe]}
---
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: processor, labels: {strimzi.io/cluster: likes}}
spec:
  authentication: {type: scram-sha-512}
  authorization:
    type: simple
    acls:
      - {resource: {type: topic, name: video_clicks_ingestion}, operations: [AlterConfigs, Create, Delete, DescribeConfigs, Read]}
      - {resource: {type: topic, name: video_clicks_ingestion-positions}, operations: [Alter, Create, Delete, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_clicks_partitioned}, operations: [Create, Delete, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_clicks_partitioned-changelog}, operations: [Create, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_clicks_partitioned-resize}, operations: [Describe]}
      - {resource: {type: topic, name: video_aggregations_1}, operations: [AlterConfigs, Create, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_aggregations_5}, operations: [AlterConfigs, Create, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_aggregations_10}, operations: [AlterConfigs, Create, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_likes_live}, operations: [Create, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_clicks_dead}, operations: [Create, DescribeConfigs, Read, Write]}
      - {resource: {type: group, name: distirbuted-video-clicks-counter}, operations: [Read]}
      - {resource: {type: group, name: distirbuted-video-clicks-counter-count}, operations: [Read]}
      - {resource: {type: transactionalId, name: video_clicks_ingestion-positions/, patternType: prefix}, operations: [Write]}
      - {resource: {type: transactionalId, name: video_clicks_partitioned-changelog/, patternType: prefix}, operations: [Write]}
---
# The permissions for everything that the command "counter" can do, repairs included.
apiVersion: kafka.strimzi.io/v1
kind: KafkaUser
metadata: {name: counter, labels: {strimzi.io/cluster: likes}}
spec:
  authentication: {type: scram-sha-512}
  authorization:
    type: simple
    acls:
      - {resource: {type: topic, name: video_clicks_ingestion}, operations: [Describe, DescribeConfigs, Read]}
      - {resource: {type: topic, name: video_clicks_ingestion-positions}, operations: [Describe, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_clicks_partitioned}, operations: [Create, Delete, Describe, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_clicks_partitioned-changelog}, operations: [Create, Delete, Describe, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_clicks_partitioned-resize}, operations: [Create, Delete, Describe, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_aggregations_1}, operations: [Describe, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_aggregations_5}, operations: [Describe, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_aggregations_10}, operations: [Describe, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_likes_live}, operations: [Create, Delete, Describe, DescribeConfigs, Read, Write]}
      - {resource: {type: topic, name: video_clicks_dead}, operations: [Describe, DescribeConfigs, Read]}
      - {resource: {type: group, name: distirbuted-video-clicks-counter}, operations: [Describe]}
      - {resource: {type: group, name: distirbuted-video-clicks-counter-count}, operations: [Describe]}
      - {resource: {type: topic, name: video_clicks_ingestion-erasures}, operations: [Create, Delete, Read, Write]}
      - {resource: {type: group, name: distirbuted-video-clicks-counter-eraser}, operations: [Describe, Read]}
      - {resource: {type: transactionalId, name: "*"}, operations: [Describe, Write]}
      - {resource: {type: cluster}, operations: [Alter]}
