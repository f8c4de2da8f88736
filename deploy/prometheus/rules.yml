# These are the alerts for Prometheus that docs/monitoring.md lists.
# Severity "page" means that likes are lost or about to be refused, or that counts do not reach clients. An alert of
# severity "ticket" can wait until morning.
# The thresholds assume that COUNTER_PANE is one minute, which is the default.
# Prometheus must scrape at least once a minute, as it does by default.
#
# One bad sample can keep a condition true for the whole of its range, such as [3m]. Where "for" is meant to hide a short
# problem, the range is therefore at least two minutes shorter than "for". The range of a rate must hold two scrapes.
#
# increase() misses the value that a counter already had at the first scrape. That value matters, because a processor
# may find and count some problems right at its start. The alerts for these problems therefore add
# "or (X > 0 unless X offset 1h)", which fires if the counter X is above 0 and did not exist an hour ago.
#
# One Prometheus may scrape several fleets. Every "by" and "on" therefore has the labels that tell fleets apart:
# cluster, env, environment, fleet, job, namespace. The opposite, "without (instance)", would take each pod for a fleet.
#
# "present_over_time(X[1d]) unless X" is true only for a day after a fleet's metric X has disappeared. So it pages
# nobody if X never existed. For example, an API that runs as a Lambda function has no metrics in Prometheus.
#
# Each runbook_url is a path in this repository. The external label likes_repository makes it a whole address: see
# docs/monitoring.md#alerts.
#
# To load the alerts, add this to the configuration of Prometheus:
#
#   rule_files: [rules.yml]
groups:
  - name: likes
    rules:
      - alert: LikesHeldUp
        expr: sum by (cluster, env, environment, fleet, job, namespace, instance, stage, cause) (likes_held_up_tasks) > 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.instance }} cannot count in the stage {{ $labels.stage }}: {{ $labels.cause }}'
          remedy: 'counter status names the cause and what to do.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#what-holds-counting-up'
      - alert: NoProcessor
        expr: group by (cluster, env, environment, fleet, job, namespace, stage) (present_over_time(likes_watermark_age_seconds{stage="partition"}[1d])) unless on (cluster, env, environment, fleet, job, namespace) likes_watermark_age_seconds{stage="partition"} or absent_over_time(likes_watermark_age_seconds{stage="partition"}[1d])
        for: 1m
        labels: {severity: page}
        annotations:
          summary: 'No processor reports metrics: likes are accepted, but not counted'
          remedy: 'Start the processors. If counter status shows that they are already running, then Prometheus cannot reach them.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#what-holds-counting-up'
      - alert: NoAPI
        expr: group by (cluster, env, environment, fleet, job, namespace) (present_over_time(likes_api_in_flight[1d])) unless on (cluster, env, environment, fleet, job, namespace) likes_api_in_flight
        for: 1m
        labels: {severity: page}
        annotations:
          summary: 'No API reports metrics: likes are not being accepted'
          remedy: 'Start the API. If the API is already running, then Prometheus cannot reach it.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#no-api-or-no-gateway-runs'
      - alert: NoGateway
        expr: group by (cluster, env, environment, fleet, job, namespace) (present_over_time(likes_gateway_kafka_up[1d])) unless on (cluster, env, environment, fleet, job, namespace) likes_gateway_kafka_up
        for: 1m
        labels: {severity: page}
        annotations:
          summary: 'No gateway reports metrics: nobody sees counts'
          remedy: 'Start the gateways. If they are already running, then Prometheus cannot reach them.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#no-api-or-no-gateway-runs'
      - alert: LikesNotStored
        expr: rate(likes_api_requests_total{code="503",resource!="erasures"}[3m]) > 0
        for: 5m # so that the restart of a broker pages nobody
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.instance }} answers likes with 503'
          remedy: 'Kafka does not confirm likes in time. counter status names the topics with missing copies: follow its advice to bring their brokers back.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#the-api-answers-503'
      - alert: APIWithoutKafka
        # LikesNotStored needs a steady flow of likes, which neither a quiet site nor an unready API has.
        expr: likes_api_kafka_up == 0
        for: 5m
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.instance }} cannot reach the brokers that store likes'
          remedy: 'Its /readyz gives the cause. Run counter status on the same machine: are brokers down, or is the network to them broken?'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#the-api-answers-503'
      - alert: LikesNotSummed
        expr: max by (cluster, env, environment, fleet, job, namespace) (likes_watermark_age_seconds{stage="partition"}) > 60
        for: 1m
        labels: {severity: page}
        annotations:
          summary: 'The likes of an ingestion partition have not been summed for {{ $value | humanizeDuration }}'
          remedy: 'No window can close until these likes are summed. counter status shows which partition it is, and why its processor is not ready.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#what-holds-counting-up'
      - alert: WindowsStayOpen
        expr: max by (cluster, env, environment, fleet, job, namespace) (likes_watermark_age_seconds{stage="count"}) > 180
        for: 1m
        labels: {severity: page}
        annotations:
          summary: 'A window that began {{ $value | humanizeDuration }} ago is still open'
          remedy: 'Run counter status. The check "count" in /readyz names the ingestion partition that a task waits for.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#what-holds-counting-up'
      - alert: FinalCountsLate
        expr: histogram_quantile(0.99, rate(likes_final_count_delay_seconds_bucket[3m])) > 60
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.instance }} publishes final counts {{ $value | humanizeDuration }} after their windows have ended'
          remedy: 'Run counter status --watch to see whether a backlog is being counted. If there is no backlog, Kafka is slow or is throttling the processors.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#counts-are-late'
      - alert: TransactionOpen
        # Behind one transaction, the number never falls. Behind many short ones, as of VIEWER, it may never be 0.
        expr: min_over_time(likes_unstable_records[2m]) > 0 and resets(likes_unstable_records[2m]) == 0
        for: 4m
        labels: {severity: page}
        annotations:
          summary: 'A transaction has been open for minutes, and hides the records after it'
          remedy: 'Run counter transactions to see its producer. If the transaction is stuck, add --finish. Otherwise, if the producer has stopped for good, add --abort, which discards the records of the transaction.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#a-stuck-transaction'
      - alert: LikesPileUp
        expr: deriv(likes_lag_records[5m]) > 0 and min_over_time(likes_lag_records[5m]) > 0
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: 'Likes come faster than {{ $labels.instance }} counts them'
          remedy: 'counter status shows how many likes are waiting. Add processors, up to the number of partitions, unless long transactions show that the brokers are slow.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#counts-are-late'
      - alert: TasksInterrupted
        expr: increase(likes_tasks_interrupted_total[1h]) > 20
        labels: {severity: ticket}
        annotations:
          summary: 'Tasks of {{ $labels.instance }} were restarted {{ $value | humanize }} times within an hour'
          remedy: 'Read the lines "task interrupted" in the log of that processor.'
      - alert: ProcessorRemoved
        expr: increase(likes_removed_peers_total[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: 'A processor did not answer, and other processors took over its partitions'
          remedy: 'No count is lost, unless Kafka has lost data too. Look for crashes, an overloaded machine or a bad network.'
      - alert: LikesLate
        expr: increase(likes_late_total[1h]) > 0
        labels: {severity: ticket}
        annotations:
          summary: '{{ $value | humanize }} likes were counted in a later minute than their own'
          remedy: 'This is normal after an outage. If there was no outage, raise COUNTER_GRACE.'
      - alert: LikesDeletedUnread
        expr: increase(likes_deleted_unread_total[1h]) > 0 or (likes_deleted_unread_total > 0 unless likes_deleted_unread_total offset 1h)
        labels: {severity: page}
        annotations:
          summary: 'Kafka deleted {{ $value | humanize }} likes before they were read: they are lost'
          remedy: 'The topic that the log names has a retention that lets Kafka delete waiting likes. Raise it at once, and remove what holds counting up. counter status names the period: repeat its erasures.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#likes-have-expired'
      - alert: LikesTruncated
        expr: increase(likes_truncated_records_total[1h]) > 0 or (likes_truncated_records_total > 0 unless likes_truncated_records_total offset 1h)
        labels: {severity: ticket}
        annotations:
          summary: 'Kafka has lost {{ $value | humanize }} likes that were counted already'
          remedy: 'A broker lost its disk, or an election was unclean. counter audit shows which counts differ from the likes that remain in Kafka.'
      - alert: DeadLetters
        expr: increase(likes_dead_letters_total[1h]) > 0 or (likes_dead_letters_total > 0 unless likes_dead_letters_total offset 1h)
        labels: {severity: ticket}
        annotations:
          summary: 'A program writes records that are not likes into the ingestion topic'
          remedy: 'The topic video_clicks_dead has these records, each with the reason why it was not counted.'
      - alert: DataPassedOver
        expr: increase(likes_passed_over_total[1h]) > 0 or (likes_passed_over_total > 0 unless likes_passed_over_total offset 1h)
        labels: {severity: ticket}
        annotations:
          summary: 'Data in {{ $labels.topic }} was skipped: it could not be read, or it was not written by a processor'
          remedy: 'The log of {{ $labels.instance }} gives the offset and the reason.'
      - alert: ChangelogDamaged
        expr: likes_damaged_changelogs > 0
        labels: {severity: ticket}
        annotations:
          summary: 'The changelog is damaged: the stores of {{ $labels.instance }} are the only copy of some counts'
          remedy: 'Keep the stores, and follow the advice in the line "a restore would fail" in the log of {{ $labels.instance }}.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#the-changelog-check'
      - alert: RunningCountsWait
        expr: max without (partition) (max_over_time(likes_running_wait_seconds[2m])) > 5
        for: 4m
        labels: {severity: ticket}
        annotations:
          summary: 'Running counts of {{ $labels.instance }} wait for up to {{ $value | humanizeDuration }}: pages show old totals'
          remedy: 'Raise COUNTER_LIVE_BUDGET. If that does not help, the processors or the brokers cannot keep up.'
      - alert: KeysForgotten
        expr: likes_shortened_key_window_seconds
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.instance }} remembers idempotency keys for only {{ $value | humanizeDuration }}'
          remedy: 'Likes that are sent again later count twice. Raise COUNTER_DEDUPE_MIB, or keep state in RocksDB.'
      - alert: ClockWrong
        expr: abs(likes_clock_skew_seconds) > 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: 'The clock of {{ $labels.instance }} differs from that of the brokers by {{ $value | humanizeDuration }}'
          remedy: 'Synchronize the clocks. Totals stay exact, but if the clock of a broker is wrong, likes count in the wrong windows.'
      - alert: DiskFillsUp
        expr: likes_disk_free_bytes < 1073741824
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $value | humanize1024 }}B are free on the disk of {{ $labels.instance }}'
          remedy: 'Delete files that are not needed. Counting pauses while less than COUNTER_DISK_RESERVE_MIB is free.'
      # This needs the metrics of Kubernetes' kubelets. The claims are those of the Strimzi cluster "likes".
      - alert: BrokerDiskFillsUp
        expr: kubelet_volume_stats_available_bytes{persistentvolumeclaim=~"data-([0-9]+-)?likes-.+"} / kubelet_volume_stats_capacity_bytes * 100 < 25
        for: 15m
        labels: {severity: page}
        annotations:
          summary: '{{ $value | humanize }} % are free on the Kafka volume {{ $labels.persistentvolumeclaim }}'
          remedy: 'If counter status shows that likes wait, get them counted. Otherwise raise the size of the volumes in the KafkaNodePool. A broker ends when its disk is full.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/reference/brokers.md#when-the-disks-fill-up'
      # kube-state-metrics lists the claims, also those whose space no kubelet reports.
      - alert: BrokerDiskUnwatched
        expr: kube_persistentvolumeclaim_info{persistentvolumeclaim=~"data-([0-9]+-)?likes-.+"} unless on (cluster, namespace, persistentvolumeclaim) kubelet_volume_stats_available_bytes
        for: 15m
        labels: {severity: ticket}
        annotations:
          summary: 'No kubelet reports the free space of the Kafka volume {{ $labels.persistentvolumeclaim }}, so BrokerDiskFillsUp cannot fire'
          remedy: 'Let Prometheus scrape the kubelets, or watch that disk in another way.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/reference/brokers.md#when-the-disks-fill-up'
      - alert: GatewayWithoutKafka
        expr: likes_gateway_kafka_up == 0
        for: 1m
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.instance }} cannot reach Kafka, and shows old counts'
          remedy: 'Run counter status on the same machine: are the brokers down, or is the network to them broken?'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#a-gateway-cannot-reach-kafka'
      - alert: GatewayStale
        expr: likes_gateway_staleness_seconds > 5
        for: 1m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.instance }} shows counts that are {{ $value | humanizeDuration }} old'
          remedy: 'counter status shows whether brokers or processors are down, or a backlog is being counted.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#counts-are-late'
      - alert: GatewayFolderFailing
        expr: likes_gateway_folder_failing == 1
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.instance }} cannot write to its folder: totals go on, but the history is not saved'
          remedy: 'Its log gives the cause. Usually, the disk of its folder is down to COUNTER_DISK_RESERVE_MIB. Make room within a week, while Kafka has the final counts.'
      - alert: ListRefused
        expr: likes_api_list_refused > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.instance }} cannot read the changed list of videos, so it serves an older one'
          remedy: 'Its log names the line to correct in COUNTER_VIDEOS_FILE. Do that before the API restarts, since it would not start.'
      - alert: HistorySetAside
        expr: likes_gateway_history_set_aside > 0
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: '{{ $labels.instance }} has quarantined its history, so its charts lack the older days'
          remedy: 'Its log names the file. Follow docs/reference/history.md#bring-back-a-history-that-was-set-aside within a week, or delete the file if you do not want that history.'
      - alert: HistoryBehind
        # Only the lag behind the totals counts, since GatewayStale reports the rest. A large window may cause such a
        # lag, but it must be gone when the next ten-minute window ends.
        expr: likes_gateway_history_staleness_seconds - likes_gateway_staleness_seconds > 60 unless likes_gateway_folder_failing == 1
        for: 10m
        labels: {severity: ticket}
        annotations:
          summary: 'The history of {{ $labels.instance }} is {{ $value | humanizeDuration }} behind its totals, and does not catch up'
          remedy: 'Give that gateway more CPU, or a faster disk for its folder. More gateways do not help, because each reads all final counts.'
      - alert: HistoryFillsUp
        expr: likes_gateway_history_fill_ratio >= 0.8
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: 'The days in the history of {{ $labels.instance }} take {{ $value | humanizePercentage }} of their room: when it is full, the oldest are dropped'
          remedy: 'Raise COUNTER_GATEWAY_HISTORY_MIB, or remove it. A gateway then drops no day, unless COUNTER_GATEWAY_DIR is off.'
      - alert: ViewerReadsFail
        expr: rate(likes_gateway_requests_total{resource=~"viewer.*",code="503"}[3m]) > 0
        for: 5m # so that the restart of a processor pages nobody
        labels: {severity: page}
        annotations:
          summary: '{{ $labels.instance }} cannot tell viewers what they like'
          remedy: 'counter status shows whether the stage VIEWER runs. If it does, check that gateways reach COUNTER_ADMIN_ADDR of the processors, and have the same COUNTER_VIEWERS_SECRET.'
          runbook_url: '{{ $externalLabels.likes_repository }}docs/troubleshooting.md#a-gateway-cannot-read-viewers-likes'
      - alert: ErasuresWait
        expr: likes_eraser_waiting_seconds > 3600
        labels: {severity: ticket}
        annotations:
          summary: 'Requests to erase videos have waited for {{ $value | humanizeDuration }} while no round has ended'
          remedy: 'counter status and the log of counter eraser name the cause. The request is kept meanwhile.'
      - alert: SQLBehind
        expr: max_over_time(likes_sql_lag_seconds[2m]) > 60
        for: 4m
        labels: {severity: ticket}
        annotations:
          summary: 'The tables that {{ $labels.instance }} writes are {{ $value | humanizeDuration }} behind'
          remedy: 'The log and /readyz of counter-sql name the table and the cause. If they name none, it is copying a backlog.'
      - alert: NoCounterSQL
        expr: group by (cluster, env, environment, fleet, job, namespace) (present_over_time(likes_sql_lag_seconds[1d])) unless on (cluster, env, environment, fleet, job, namespace) likes_sql_lag_seconds
        for: 5m
        labels: {severity: ticket}
        annotations:
          summary: 'No counter-sql reports metrics: the SQL tables are not being updated'
          remedy: 'Start counter-sql within a week, while Kafka has the final counts. If it is already running, then Prometheus cannot reach it.'
