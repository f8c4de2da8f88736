# Tests of rules.yml:  promtool test rules rules_test.yml
rule_files: [rules.yml]
tests:
  - name: nothing is wrong
    interval: 15s
    input_series: &fine
      - {series: 'likes_held_up_tasks{instance="p",cause="throttled"}', values: '0x80'}
      - {series: 'likes_api_in_flight{instance="a"}', values: '3x80'}
      - {series: 'likes_api_requests_total{instance="a",code="200"}', values: '0+1000x80'}
      - {series: 'likes_api_requests_total{instance="a",code="503"}', values: '3x80'}
      - {series: 'likes_api_requests_total{instance="a",resource="erasures",code="503"}', values: '0+1x80'}
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x80'}
      - {series: 'likes_watermark_age_seconds{instance="p",stage="count",partition="0"}', values: '70x80'}
      - {series: 'likes_final_count_delay_seconds_bucket{instance="p",le="30"}', values: '0+1x80'}
      - {series: 'likes_final_count_delay_seconds_bucket{instance="p",le="120"}', values: '0+1x80'}
      - {series: 'likes_final_count_delay_seconds_bucket{instance="p",le="+Inf"}', values: '0+1x80'}
      - {series: 'likes_unstable_records{instance="p",stage="count",partition="0"}', values: '5 0 7 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0 2 0'}
      - {series: 'likes_lag_records{instance="p",stage="count"}', values: '100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0 100 0'}
      - {series: 'likes_tasks_interrupted_total{instance="p",stage="count"}', values: '0x40 2x40'}
      - {series: 'likes_removed_peers_total{instance="p"}', values: '4x80'}
      - {series: 'likes_late_total{instance="p"}', values: '7x80'}
      - {series: 'likes_deleted_unread_total{instance="p"}', values: '0x80'}
      - {series: 'likes_truncated_records_total{instance="p"}', values: '0x80'}
      - {series: 'likes_dead_letters_total{instance="p"}', values: '0x80'}
      - {series: 'likes_passed_over_total{instance="p",topic="video_clicks_ingestion"}', values: '0x80'}
      - {series: 'likes_damaged_changelogs{instance="p"}', values: '0x80'}
      - {series: 'likes_clock_skew_seconds{instance="p"}', values: '0.2x80'}
      - {series: 'likes_disk_free_bytes{instance="p"}', values: '20000000000x80'}
      - {series: 'kubelet_volume_stats_available_bytes{persistentvolumeclaim="data-0-likes-broker-0"}', values: '26x80'}
      - {series: 'kubelet_volume_stats_capacity_bytes{persistentvolumeclaim="data-0-likes-broker-0"}', values: '100x80'}
      - {series: 'kubelet_volume_stats_available_bytes{persistentvolumeclaim="data-0-other-broker-0"}', values: '1x80'}
      - {series: 'kubelet_volume_stats_capacity_bytes{persistentvolumeclaim="data-0-other-broker-0"}', values: '100x80'}
      - {series: 'kube_persistentvolumeclaim_info{job="state",persistentvolumeclaim="data-0-likes-broker-0"}', values: '1x80'}
      - {series: 'kube_persistentvolumeclaim_info{job="state",persistentvolumeclaim="data-0-other-broker-1"}', values: '1x80'}
      - {series: 'likes_api_kafka_up{instance="a"}', values: '1x76 0x3'}
      - {series: 'likes_gateway_kafka_up{instance="g"}', values: '1x80'}
      - {series: 'likes_sql_lag_seconds{instance="s"}', values: '0x75 90 0x4'}
      - {series: 'likes_eraser_waiting_seconds{instance="e"}', values: '900x80'}
      - {series: 'likes_gateway_staleness_seconds{instance="g"}', values: '2x80'}
      - {series: 'likes_gateway_history_staleness_seconds{instance="g"}', values: '2x80'}
      - {series: 'likes_gateway_history_fill_ratio{instance="g"}', values: '0.79x80'}
      - {series: 'likes_gateway_history_set_aside{instance="g"}', values: '0x80'}
      - {series: 'likes_api_list_refused{instance="a"}', values: '0x80'}
      - {series: 'likes_gateway_folder_failing{instance="g"}', values: '0x80'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 20m, exp_samples: []}
  - name: nothing is wrong, scraped once a minute, as by default
    interval: 61s # so that no range of a minute happens to hold two samples
    input_series: *fine
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 80m, exp_samples: []}
  - name: everything is wrong
    interval: 15s
    input_series: &wrong
      - {series: 'likes_held_up_tasks{instance="p",cause="throttled"}', values: '1x80'}
      - {series: 'likes_api_requests_total{instance="a",code="503"}', values: '0+1x80'}
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '120x80'}
      - {series: 'likes_watermark_age_seconds{instance="p",stage="count",partition="0"}', values: '300x80'}
      - {series: 'likes_final_count_delay_seconds_bucket{instance="p",le="30"}', values: '0x80'}
      - {series: 'likes_final_count_delay_seconds_bucket{instance="p",le="120"}', values: '0+1x80'}
      - {series: 'likes_final_count_delay_seconds_bucket{instance="p",le="+Inf"}', values: '0+1x80'}
      - {series: 'likes_unstable_records{instance="p",stage="count",partition="0"}', values: '5x80'}
      - {series: 'likes_lag_records{instance="p",stage="count"}', values: '1+100x80'}
      - {series: 'likes_tasks_interrupted_total{instance="p",stage="count"}', values: '0+1x80'}
      - {series: 'likes_removed_peers_total{instance="p"}', values: '0x40 1x40'}
      - {series: 'likes_late_total{instance="p"}', values: '0x40 7x40'}
      - {series: 'likes_deleted_unread_total{instance="p"}', values: '0x40 7x40'}
      - {series: 'likes_truncated_records_total{instance="p"}', values: '0x40 7x40'}
      - {series: 'likes_dead_letters_total{instance="p"}', values: '0x40 7x40'}
      - {series: 'likes_passed_over_total{instance="p",topic="video_clicks_ingestion"}', values: '0x40 7x40'}
      - {series: 'likes_damaged_changelogs{instance="p"}', values: '1x80'}
      - {series: 'likes_clock_skew_seconds{instance="p"}', values: '-3x80'}
      - {series: 'likes_running_wait_seconds{instance="p",stage="count",partition="0"}', values: '12x80'}
      - {series: 'likes_shortened_key_window_seconds{instance="p",stage="partition",partition="0"}', values: '90x80'}
      - {series: 'likes_disk_free_bytes{instance="p"}', values: '1000000x80'}
      - {series: 'likes_api_kafka_up{instance="a"}', values: '0x80'}
      - {series: 'likes_gateway_kafka_up{instance="g"}', values: '0x80'}
      - {series: 'likes_sql_lag_seconds{instance="s"}', values: '0+15x80'}
      - {series: 'likes_eraser_waiting_seconds{instance="e"}', values: '3601x80'}
      - {series: 'likes_gateway_staleness_seconds{instance="g"}', values: '20x80'}
      - {series: 'likes_gateway_history_staleness_seconds{instance="g"}', values: '20+15x80'}
      - {series: 'likes_gateway_history_fill_ratio{instance="g"}', values: '0.8x80'}
      - {series: 'likes_gateway_history_set_aside{instance="g"}', values: '2x80'}
      - {series: 'likes_api_list_refused{instance="a"}', values: '1x80'}
      - {series: 'likes_gateway_folder_failing{instance="g"}', values: '0x80'}
      - {series: 'likes_gateway_folder_failing{instance="h"}', values: '1x80'}
      - {series: 'kubelet_volume_stats_available_bytes{persistentvolumeclaim="data-0-likes-broker-0"}', values: '24x80'}
      - {series: 'kubelet_volume_stats_capacity_bytes{persistentvolumeclaim="data-0-likes-broker-0"}', values: '100x80'}
      - {series: 'kube_persistentvolumeclaim_info{job="state",persistentvolumeclaim="data-0-likes-broker-1"}', values: '1x80'}
      - {series: 'likes_gateway_requests_total{instance="g",resource="viewer_likes",code="503"}', values: '0+1x80'}
    promql_expr_test:
      - expr: 'group by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples: &all
          - {labels: '{alertname="APIWithoutKafka"}', value: 1}
          - {labels: '{alertname="BrokerDiskFillsUp"}', value: 1}
          - {labels: '{alertname="BrokerDiskUnwatched"}', value: 1}
          - {labels: '{alertname="ChangelogDamaged"}', value: 1}
          - {labels: '{alertname="ClockWrong"}', value: 1}
          - {labels: '{alertname="DataPassedOver"}', value: 1}
          - {labels: '{alertname="DeadLetters"}', value: 1}
          - {labels: '{alertname="ErasuresWait"}', value: 1}
          - {labels: '{alertname="DiskFillsUp"}', value: 1}
          - {labels: '{alertname="FinalCountsLate"}', value: 1}
          - {labels: '{alertname="GatewayFolderFailing"}', value: 1}
          - {labels: '{alertname="GatewayStale"}', value: 1}
          - {labels: '{alertname="GatewayWithoutKafka"}', value: 1}
          - {labels: '{alertname="HistoryBehind"}', value: 1}
          - {labels: '{alertname="HistoryFillsUp"}', value: 1}
          - {labels: '{alertname="HistorySetAside"}', value: 1}
          - {labels: '{alertname="ListRefused"}', value: 1}
          - {labels: '{alertname="KeysForgotten"}', value: 1}
          - {labels: '{alertname="LikesDeletedUnread"}', value: 1}
          - {labels: '{alertname="LikesHeldUp"}', value: 1}
          - {labels: '{alertname="LikesLate"}', value: 1}
          - {labels: '{alertname="LikesNotStored"}', value: 1}
          - {labels: '{alertname="LikesNotSummed"}', value: 1}
          - {labels: '{alertname="LikesPileUp"}', value: 1}
          - {labels: '{alertname="LikesTruncated"}', value: 1}
          - {labels: '{alertname="ProcessorRemoved"}', value: 1}
          - {labels: '{alertname="RunningCountsWait"}', value: 1}
          - {labels: '{alertname="SQLBehind"}', value: 1}
          - {labels: '{alertname="TasksInterrupted"}', value: 1}
          - {labels: '{alertname="TransactionOpen"}', value: 1}
          - {labels: '{alertname="ViewerReadsFail"}', value: 1}
          - {labels: '{alertname="WindowsStayOpen"}', value: 1}
      - expr: 'group by (severity) (ALERTS{alertname="BrokerDiskFillsUp"})'
        eval_time: 20m
        exp_samples: [{labels: '{severity="page"}', value: 1}]
  - name: everything is wrong, scraped once a minute, as by default
    interval: 61s # so that no range of a minute happens to hold two samples
    input_series: *wrong
    promql_expr_test:
      - {expr: 'group by (alertname) (ALERTS{alertstate="firing"})', eval_time: 80m, exp_samples: *all}
  - name: all processors are gone, and their metrics disappear
    interval: 1m
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x10 stale'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 10m, exp_samples: []}
      - expr: 'group by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 13m
        exp_samples:
          - {labels: '{alertname="NoProcessor"}', value: 1}
  - name: all APIs and all gateways stop, one after the other, and their metrics disappear
    interval: 1m
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x2000'}
      - {series: 'likes_api_in_flight{instance="a1"}', values: '0x10 stale'}
      - {series: 'likes_api_in_flight{instance="a2"}', values: '0x20 stale'}
      - {series: 'likes_gateway_kafka_up{instance="g1"}', values: '1x30 stale'}
      - {series: 'likes_gateway_kafka_up{instance="g2"}', values: '1x40 stale'}
    promql_expr_test:
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 20m, exp_samples: []}
      - expr: 'group by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 40m
        exp_samples:
          - {labels: '{alertname="NoAPI"}', value: 1}
      - expr: 'group by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 43m
        exp_samples:
          - {labels: '{alertname="NoAPI"}', value: 1}
          - {labels: '{alertname="NoGateway"}', value: 1}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 1500m, exp_samples: []} # after a day, the alerts assume that the programs were removed on purpose
  - name: a processor starts after a long outage, and finds problems before the first scrape
    interval: 1m
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x400'}
      - {series: 'likes_deleted_unread_total{instance="p"}', values: '0x10 stale _x180 7x200'}
      - {series: 'likes_truncated_records_total{instance="p"}', values: '0x10 stale _x180 7x200'}
      - {series: 'likes_dead_letters_total{instance="p"}', values: '0x10 stale _x180 7x200'}
      - {series: 'likes_passed_over_total{instance="p",topic="video_clicks_ingestion"}', values: '0x10 stale _x180 7x200'}
    promql_expr_test:
      - expr: 'group by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 200m
        exp_samples:
          - {labels: '{alertname="DataPassedOver"}', value: 1}
          - {labels: '{alertname="DeadLetters"}', value: 1}
          - {labels: '{alertname="LikesDeletedUnread"}', value: 1}
          - {labels: '{alertname="LikesTruncated"}', value: 1}
      - {expr: 'ALERTS{alertstate="firing"}', eval_time: 300m, exp_samples: []}
  - name: a broker restarts, and likes are answered 503 for some seconds
    interval: 15s
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x80'}
      - {series: 'likes_api_requests_total{instance="a",code="503"}', values: '3x20 50x60'}
      - {series: 'likes_api_requests_total{instance="b",code="503"}', values: '3x20 50 90x60'}
      - {series: 'likes_api_requests_total{instance="c",code="503"}', values: '3x20 10+10x5 60x60'} # for 90 seconds
    promql_expr_test: &never
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[20m])', eval_time: 20m, exp_samples: []}
  - name: a broker restarts during a scrape, and scrapes are a minute apart
    interval: 1m
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x20'}
      - {series: 'likes_api_requests_total{instance="a",code="503"}', values: '3x5 50 90x15'}
    promql_expr_test: *never
  - name: the final counts of one window are late
    interval: 1m
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x20'}
      - {series: 'likes_final_count_delay_seconds_bucket{instance="p",le="30"}', values: '0+1x5 5+1x15'}
      - {series: 'likes_final_count_delay_seconds_bucket{instance="p",le="120"}', values: '0+1x20'}
      - {series: 'likes_final_count_delay_seconds_bucket{instance="p",le="+Inf"}', values: '0+1x20'}
    promql_expr_test: *never
  - name: a processor is scraped once during a transaction, and then hands the partition over
    interval: 15s
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x80'}
      - {series: 'likes_unstable_records{instance="p",stage="count",partition="0"}', values: '_x20 5 stale'}
    promql_expr_test: *never
  - name: a backlog builds up for two minutes, and is then counted
    interval: 15s
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x80'}
      - {series: 'likes_lag_records{instance="p",stage="count"}', values: '1x20 1+1000x8 8001-500x16 1x40'}
    promql_expr_test: *never
  - name: viewers are off, and a page asks for them
    interval: 15s
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x80'}
      - {series: 'likes_gateway_requests_total{instance="g",resource="viewer_likes",code="404"}', values: '0+9x80'}
    promql_expr_test: *never
  - name: one VIEWER task is idle, another always has a transaction open, and reads fail during a takeover
    interval: 15s
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x80'}
      - {series: 'likes_lag_records{instance="p",stage="viewer",partition="0"}', values: '0x80'}
      - {series: 'likes_transactions_total{instance="p",stage="viewer"}', values: '1x80'}
      - {series: 'likes_unstable_records{instance="p",stage="partition",partition="0"}', values: '5+9x4 5+9x4 5+9x4 5+9x4 5+9x4 5+9x4 5+9x4 5+9x4 5+9x4 5+9x4 5+9x4 5+9x4 5+9x4 5+9x4 5+9x4 5+9x4'}
      - {series: 'likes_held_up_tasks{instance="p",stage="viewer",cause="other"}', values: '0x20 1 1 0x58'}
      - {series: 'likes_gateway_requests_total{instance="g",resource="viewer_likes",code="503"}', values: '0x20 50 90x60'}
    promql_expr_test: *never
  - name: intents wait, pile up, and are malformed
    interval: 15s
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x80'}
      - {series: 'likes_held_up_tasks{instance="p",stage="viewer",cause="other"}', values: '1x80'}
      - {series: 'likes_lag_records{instance="p",stage="viewer",partition="0"}', values: '1+100x80'}
      - {series: 'likes_passed_over_total{instance="p",topic="viewer_intents"}', values: '0x40 7x40'}
    promql_expr_test:
      - expr: 'group by (alertname, stage, topic) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="DataPassedOver",topic="viewer_intents"}', value: 1}
          - {labels: '{alertname="LikesHeldUp",stage="viewer"}', value: 1}
          - {labels: '{alertname="LikesPileUp",stage="viewer"}', value: 1}
  - name: lasting problems are reported within seven minutes
    interval: 15s
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x80'}
      - {series: 'likes_api_requests_total{instance="a",code="503"}', values: '0x20 1+1x60'}
      - {series: 'likes_unstable_records{instance="p",stage="count",partition="0"}', values: '0x19 5x60'}
    promql_expr_test:
      - expr: 'group by (alertname) (ALERTS{alertstate="firing"})'
        eval_time: 12m
        exp_samples:
          - {labels: '{alertname="LikesNotStored"}', value: 1}
          - {labels: '{alertname="TransactionOpen"}', value: 1}
  - name: all of one fleet stops, while another runs
    interval: 1m
    input_series:
      - {series: 'likes_watermark_age_seconds{cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n",stage="partition"}', values: '1x10 stale'}
      - {series: 'likes_watermark_age_seconds{cluster="c",env="staging",environment="v",fleet="f",job="j",namespace="n",stage="partition"}', values: '1x20'}
      - {series: 'likes_api_in_flight{cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n"}', values: '1x10 stale'}
      - {series: 'likes_api_in_flight{cluster="c",env="staging",environment="v",fleet="f",job="j",namespace="n"}', values: '1x20'}
      - {series: 'likes_gateway_kafka_up{cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n"}', values: '1x10 stale'}
      - {series: 'likes_gateway_kafka_up{cluster="c",env="staging",environment="v",fleet="f",job="j",namespace="n"}', values: '1x20'}
      - {series: 'likes_sql_lag_seconds{cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n"}', values: '1x10 stale'}
      - {series: 'likes_sql_lag_seconds{cluster="c",env="staging",environment="v",fleet="f",job="j",namespace="n"}', values: '1x20'}
    promql_expr_test:
      - expr: 'group by (alertname, cluster, env, environment, fleet, job, namespace) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="NoAPI",cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n"}', value: 1}
          - {labels: '{alertname="NoCounterSQL",cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n"}', value: 1}
          - {labels: '{alertname="NoGateway",cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n"}', value: 1}
          - {labels: '{alertname="NoProcessor",cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n"}', value: 1}
  - name: each of the labels is enough to tell a fleet from one that runs
    interval: 1m
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition"}', values: '1x20'}
      - {series: 'likes_watermark_age_seconds{cluster="production",stage="partition"}', values: '1x10 stale'}
      - {series: 'likes_watermark_age_seconds{env="production",stage="partition"}', values: '1x10 stale'}
      - {series: 'likes_watermark_age_seconds{environment="production",stage="partition"}', values: '1x10 stale'}
      - {series: 'likes_watermark_age_seconds{fleet="production",stage="partition"}', values: '1x10 stale'}
      - {series: 'likes_watermark_age_seconds{job="production",stage="partition"}', values: '1x10 stale'}
      - {series: 'likes_watermark_age_seconds{namespace="production",stage="partition"}', values: '1x10 stale'}
    promql_expr_test:
      - expr: 'group by (alertname, cluster, env, environment, fleet, job, namespace) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="NoProcessor",cluster="production"}', value: 1}
          - {labels: '{alertname="NoProcessor",env="production"}', value: 1}
          - {labels: '{alertname="NoProcessor",environment="production"}', value: 1}
          - {labels: '{alertname="NoProcessor",fleet="production"}', value: 1}
          - {labels: '{alertname="NoProcessor",job="production"}', value: 1}
          - {labels: '{alertname="NoProcessor",namespace="production"}', value: 1}
  - name: two fleets have the same problems, and each gets its own alerts
    interval: 1m
    input_series:
      - {series: 'likes_watermark_age_seconds{cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n",stage="partition"}', values: '120x20'}
      - {series: 'likes_watermark_age_seconds{env="staging",stage="partition"}', values: '120x20'}
      - {series: 'likes_watermark_age_seconds{cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n",stage="count"}', values: '300x20'}
      - {series: 'likes_watermark_age_seconds{env="staging",stage="count"}', values: '300x20'}
      - {series: 'likes_held_up_tasks{cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n"}', values: '1x20'}
      - {series: 'likes_held_up_tasks{env="staging"}', values: '1x20'}
    promql_expr_test:
      - expr: 'group by (alertname, cluster, env, environment, fleet, job, namespace) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="LikesHeldUp",cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n"}', value: 1}
          - {labels: '{alertname="LikesHeldUp",env="staging"}', value: 1}
          - {labels: '{alertname="LikesNotSummed",cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n"}', value: 1}
          - {labels: '{alertname="LikesNotSummed",env="staging"}', value: 1}
          - {labels: '{alertname="WindowsStayOpen",cluster="c",env="e",environment="v",fleet="f",job="j",namespace="n"}', value: 1}
          - {labels: '{alertname="WindowsStayOpen",env="staging"}', value: 1}
  - name: a rollout replaces a pod, with all labels of its own
    interval: 1m
    input_series:
      - {series: 'likes_watermark_age_seconds{namespace="n",instance="a",pod="a",revision="1",stage="partition"}', values: '1x5 stale'}
      - {series: 'likes_watermark_age_seconds{namespace="n",instance="b",pod="b",revision="2",stage="partition"}', values: '_x5 1x15'}
    promql_expr_test: *never
  - name: no processor has ever run
    interval: 1m
    input_series:
      - {series: 'likes_api_in_flight{instance="a"}', values: '0x20'}
    promql_expr_test:
      - expr: 'group by (alertname, stage) (ALERTS{alertstate="firing"})'
        eval_time: 20m
        exp_samples:
          - {labels: '{alertname="NoProcessor",stage="partition"}', value: 1}
  - name: the history lags after each large window but catches up, and the folder refuses writes for a moment
    interval: 1m
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x30'}
      - {series: 'likes_gateway_staleness_seconds{instance="g"}', values: '2x30'}
      - {series: 'likes_gateway_history_staleness_seconds{instance="g"}', values: '2 62+60x7 2 2 62+60x7 2 2 62+60x7 2 2'}
      - {series: 'likes_gateway_folder_failing{instance="g"}', values: '0x9 1 1 0x18'}
    promql_expr_test:
      - {expr: 'count_over_time(ALERTS{alertstate="firing"}[30m])', eval_time: 30m, exp_samples: []}
  - name: a history that lags for a cause with an alert of its own raises only that alert
    interval: 1m
    input_series:
      - {series: 'likes_watermark_age_seconds{instance="p",stage="partition",partition="0"}', values: '1x30'}
      - {series: 'likes_gateway_staleness_seconds{instance="stale"}', values: '2+60x30'}
      - {series: 'likes_gateway_history_staleness_seconds{instance="stale"}', values: '2+60x30'}
      - {series: 'likes_gateway_folder_failing{instance="stale"}', values: '0x30'}
      - {series: 'likes_gateway_staleness_seconds{instance="full"}', values: '2x30'}
      - {series: 'likes_gateway_history_staleness_seconds{instance="full"}', values: '2+60x30'}
      - {series: 'likes_gateway_folder_failing{instance="full"}', values: '1x30'}
    promql_expr_test:
      - expr: 'group by (alertname, instance) (ALERTS{alertstate="firing"})'
        eval_time: 30m
        exp_samples:
          - {labels: '{alertname="GatewayFolderFailing",instance="full"}', value: 1}
          - {labels: '{alertname="GatewayStale",instance="stale"}', value: 1}
  - name: an alert links to its remedy
    external_labels: {likes_repository: 'https://git.example.com/likes/blob/main/'}
    interval: 1m
    input_series: &away
      - {series: 'likes_gateway_kafka_up{instance="g"}', values: '0x5'}
    alert_rule_test:
      - alertname: GatewayWithoutKafka
        eval_time: 5m
        exp_alerts:
          - exp_labels: {instance: g, severity: page}
            exp_annotations:
              summary: 'g cannot reach Kafka, and shows old counts'
              remedy: 'Run counter status on the same machine: are the brokers down, or is the network to them broken?'
              runbook_url: 'https://git.example.com/likes/blob/main/docs/troubleshooting.md#a-gateway-cannot-reach-kafka'
  - name: without the address of the repository, the link is a path
    interval: 1m
    input_series: *away
    alert_rule_test:
      - alertname: GatewayWithoutKafka
        eval_time: 5m
        exp_alerts:
          - exp_labels: {instance: g, severity: page}
            exp_annotations:
              summary: 'g cannot reach Kafka, and shows old counts'
              remedy: 'Run counter status on the same machine: are the brokers down, or is the network to them broken?'
              runbook_url: 'docs/troubleshooting.md#a-gateway-cannot-reach-kafka'
