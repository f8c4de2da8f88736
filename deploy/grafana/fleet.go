package main

import (
	"fmt"
	"strings"
)

// fleet is the dashboard for operators. From top to bottom, it shows whether anything is wrong, when the problem
// began, and where it is.
var fleet = dashboard{
	uid: "likes-fleet", title: "Likes: the fleet", last: "1h",
	text: "Is every like counted, and in time? Problems are shown in red; the command 'counter status' names the cause and what to do.",
	rows: []row{
		{height: 4, panels: []panel{
			{title: "Tasks held up", width: 3, kind: number, unit: "short", alarm: 1,
				text:  "Tasks that cannot count. Normal is 0. `counter status` names the cause and what to do. Likes wait in Kafka meanwhile.",
				lines: []line{{query: `sum(likes_held_up_tasks)`}}},
			{title: "Oldest window", width: 3, kind: number, unit: "s", warn: 120, alarm: 180,
				text:  "How long ago the oldest window without final counts began. Up to 70 s is normal. If this time keeps growing, windows are not closing: `counter status` names the cause.",
				lines: []line{{query: `max(likes_watermark_age_seconds{stage="count"})`}}},
			{title: "Backlog", width: 3, kind: number, unit: "short",
				text:  "Records that processors still have to read. If it grows for minutes, add processors, up to the number of partitions.",
				lines: []line{{query: `sum(likes_lag_records)`}}},
			{title: "Answered 503", width: 3, kind: number, unit: "reqps", alarm: 0.001,
				text:  "Requests per second whose likes Kafka did not confirm in time. Normal is 0. `counter status` names the topics with missing copies: follow its advice to bring their brokers back.",
				lines: []line{{query: `sum(rate(likes_api_requests_total{code="503"}[5m])) or vector(0)`}}},
			{title: "Age of counts", width: 3, kind: number, unit: "s", warn: 5, alarm: 30,
				text:  "The age of the counts at the gateway that is furthest behind. Two or three seconds are normal, and up to four with a commit interval of a second. If the age is higher, `counter status` shows whether brokers or processors are down, or a backlog is being counted.",
				lines: []line{{query: `max(likes_gateway_staleness_seconds)`}}},
			{title: "Free disk", width: 3, kind: number, unit: "bytes", warn: 5 << 30, alarm: 1 << 30,
				text:  "The free space of the processor that has the least. Delete what is not needed before the disk is full. Counting pauses while less than `COUNTER_DISK_RESERVE_MIB` is free.",
				lines: []line{{query: `min(likes_disk_free_bytes)`}}},
			{title: "Running", width: 6, kind: numbers, unit: "short", warn: 1, alarm: 0.5,
				text: "Programs that Prometheus reaches. If one is missing, start it again. Accepted likes wait in Kafka meanwhile.",
				lines: []line{
					{name: "processors", query: `count(likes_connected_peers) or vector(0)`},
					{name: "APIs", query: `count(likes_api_in_flight) or vector(0)`},
					{name: "gateways", query: `count(likes_gateway_kafka_up) or vector(0)`}}},
		}},
		{height: 4, panels: []panel{
			{title: "What should not happen, in the time shown", width: 24, kind: numbers, unit: "locale", warn: 1,
				text: "docs/monitoring.md explains each of these numbers. After an outage, it is normal that likes are late and that tasks begin again.",
				lines: []line{
					{name: "likes deleted unread", query: happened(`likes_deleted_unread_total`)},
					{name: "likes lost by Kafka", query: happened(`likes_truncated_records_total`)},
					{name: "dead letters", query: happened(`likes_dead_letters_total`)},
					{name: "data passed over", query: happened(`likes_passed_over_total`)},
					{name: "damaged changelogs", query: `sum(max_over_time(likes_damaged_changelogs[$__range]))`},
					{name: "late likes", query: happened(`likes_late_total`)},
					{name: "tasks began again", query: happened(`likes_tasks_interrupted_total`) + ` or vector(0)`},
					{name: "processors removed", query: happened(`likes_removed_peers_total`)}}},
		}},
		{heading: "Is counting held up?", height: 7, panels: []panel{
			{title: "Tasks held up, by cause", width: 8, kind: areaChart, unit: "short", empty: "Nothing is held up",
				text:  "\"What holds counting up\" in docs/troubleshooting.md has a remedy for each cause. Counting goes on by itself when the cause ends.",
				lines: []line{{name: "{{cause}}", color: "red", query: `sum by (cause) (likes_held_up_tasks) > 0`}}},
			{title: "Watermark age", width: 8, unit: "s", alarm: 60,
				text:  "For each ingestion partition, how far the summing of likes has fallen behind. Less than five seconds are normal. No window can close until the oldest watermark advances: `counter status` shows which processor has that partition.",
				lines: []line{{name: "ingestion partition {{partition}}", query: `max by (partition) (likes_watermark_age_seconds{stage="partition"})`}}},
			{title: "Oldest window", width: 8, unit: "s", alarm: 180,
				text:  "For each repartition partition, how long ago its oldest open window began. A sawtooth between 10 and 70 seconds is normal. If a line keeps rising, open `/readyz` of that partition's processor: the check `count` names the ingestion partition that the task waits for.",
				lines: []line{{name: "partition {{partition}}", query: `max by (partition) (likes_watermark_age_seconds{stage="count"})`}}},
		}},
		{heading: "Likes", height: 7, panels: []panel{
			{title: "Likes per second", width: 5, unit: "short",
				text: "Likes that the API sent to Kafka, and likes that processors summed. The two lines should coincide. Likes that other programs write into the topic appear only in the line 'summed'. A record with a `count` header counts as one like here.",
				lines: []line{
					{name: "accepted", color: "blue",
						query: `sum(rate(likes_kafka_produce_records_total{topic=~".*video_clicks_ingestion"}[$__rate_interval]))`},
					{name: "summed", color: "orange", query: `sum(rate(likes_read_total[$__rate_interval]))`}}},
			{title: "Backlog", width: 5, unit: "short",
				text: "Records that each stage still has to read. The orange line shows the records that are hidden by an open transaction. If a transaction stays open for minutes, `counter transactions` shows its producer, and `--abort` ends it.",
				lines: []line{
					{name: "likes to sum", color: "blue", query: `sum(likes_lag_records{stage="partition"})`},
					{name: "sums to count", color: "purple", query: `sum(likes_lag_records{stage="count"})`},
					{name: "behind a transaction", color: "orange", query: `sum(likes_unstable_records)`}}},
			{title: "Commit interval", width: 5, unit: "s",
				text: "The longest interval at which tasks commit, by its reason. 'short' and 'configured' are normal. " +
					"'heavy' means many running counts, 'crowded' that transactions wait for each other, " +
					"and 'backlog' that PARTITION is over a minute behind. If 'crowded' lasts, give the brokers more CPU.",
				lines: []line{{name: "{{reason}}", query: `max by (reason) (likes_commit_interval_seconds)`}}},
			{title: "Wait of running counts", width: 4, unit: "s", alarm: 5,
				text:  "How long the oldest running counts of each processor have waited for their turn. Less than a second is normal. If it grows, pages show old totals: raise `COUNTER_LIVE_BUDGET`.",
				lines: []line{{name: "{{instance}}", query: `max by (instance) (likes_running_wait_seconds)`}}},
			{title: "Delay of final counts", width: 5, unit: "s", alarm: 60,
				text: "The time from the end of a window until its counts are final. Ten seconds or less are normal. `counter status --watch` shows whether a backlog is being counted. If there is no backlog, Kafka is slow or is throttling the processors.",
				lines: []line{
					{name: "mean", color: "blue", query: `sum(rate(likes_final_count_delay_seconds_sum[5m])) / sum(rate(likes_final_count_delay_seconds_count[5m]))`},
					{name: "99 of 100 are faster than", color: "purple", query: quantile(0.99, `likes_final_count_delay_seconds`, `5m`)}}},
		}},
		{heading: "One like per viewer", height: 7, panels: []panel{
			{title: "Viewers' requests per second", width: 6, kind: areaChart, unit: "short", empty: "No requests",
				text: "Viewers' requests, by result. 'limited' are over `COUNTER_VIEWER_LIKES_PER_HOUR`, " +
					"and 'full' over the most likes that a viewer can have.",
				lines: []line{{name: "{{result}}",
					query: `sum by (result) (rate(likes_viewer_intents_total[$__rate_interval])) > 0`}}},
			{title: "Viewers' requests waiting", width: 6, kind: areaChart, unit: "short", empty: "Nothing waits",
				text: "Requests that the stage VIEWER still has to handle. If they grow, `counter status` names the cause.",
				lines: []line{{name: "partition {{partition}}",
					query: `max by (partition) (likes_lag_records{stage=~"viewer"}) > 0`}}},
			{title: "Reads per second", width: 6, kind: areaChart, unit: "short", empty: "No reads",
				text: "Reads of viewers' likes at the gateways, by status. " +
					"503 means that the viewer's processor is restoring, behind or out of reach.",
				lines: []line{{name: "{{code}}",
					query: `sum by (code) (rate(likes_gateway_requests_total{resource=~"viewer.*"}[$__rate_interval])) > 0`}}},
			{title: "Viewers' likes", width: 6, unit: "short", empty: "No likes",
				text:  "The stored likes of viewers. A partition is missing while no processor leads it.",
				lines: []line{{name: "likes", color: "blue", query: `sum(max by (partition) (likes_viewer_pairs)) > 0`}}},
		}},
		{heading: "Processors", height: 7, panels: []panel{
			{title: "Left to restore", width: 8, kind: areaChart, unit: "short",
				text:  "Records that tasks have to read before they can start, after a restart or a takeover. The number should fall to 0 within seconds, or within minutes if a store was lost.",
				lines: []line{{name: "{{instance}}", query: `sum by (instance) (likes_restore_remaining_records)`}}},
			{title: "Time lost to Kafka's quotas", width: 8, unit: "percentunit",
				text:  "The share of time for which brokers make a processor wait. Normal is 0. Otherwise, raise the quota of the processor's Kafka user or client ids.",
				lines: []line{{name: "{{instance}}", query: `sum by (instance) (rate(likes_throttled_seconds_total[$__rate_interval]))`}}},
			{title: "Length of transactions", width: 8, unit: "s",
				text: "The 99th percentile. Half a second or less is normal. If it grows, the brokers are slow: look at their disks and CPU.",
				lines: []line{
					{name: "sums", color: "blue", query: quantile(0.99, `likes_transaction_duration_seconds`, `$__rate_interval`, `stage="partition"`)},
					{name: "counts", color: "purple", query: quantile(0.99, `likes_transaction_duration_seconds`, `$__rate_interval`, `stage="count"`)}}},
		}},
		{heading: "Stores", height: 7, panels: []panel{
			{title: "Time in the store", width: 8, unit: "percentunit",
				text: "The share of time that a processor's tasks spend on look-ups, added up over a stage's tasks. " +
					"Near 100 % for each task, the store limits how fast likes are counted.",
				lines: []line{{name: "{{instance}} {{stage}}", query: lookUpSeconds}}},
			{title: "Time per look-up", width: 8, unit: "s", alarm: 0.001,
				text: "Up to 100 µs are normal. Much more means that look-ups wait for the disk or for a core: " +
					"leave the machine more free memory, or use a faster disk.",
				lines: []line{{name: "{{instance}} {{stage}}", query: lookUpSeconds + ` / (` + lookUps + ` > 0)`}}},
			{title: "Look-ups per second", width: 8, unit: "short",
				text:  "COUNT looks up videos for their running and final counts, and VIEWER the likes of viewers.",
				lines: []line{{name: "{{instance}} {{stage}}", query: lookUps}}},
		}},
		{heading: "Gateways", height: 7, panels: []panel{
			{title: "Age of counts", width: 8, unit: "s", alarm: 5,
				text:  "Two or three seconds are normal, and up to four with a commit interval of a second. If the age rises at all gateways, processors or brokers are down, or a backlog is being counted. If it rises at only one gateway, that gateway cannot reach Kafka.",
				lines: []line{{name: "{{instance}}", query: `max by (instance) (likes_gateway_staleness_seconds)`}}},
			{title: "Clients", width: 8, kind: areaChart, unit: "short",
				text:  "Clients that follow counts, by Socket.IO or server-sent events. If their number drops at one gateway, read that gateway's log.",
				lines: []line{{name: "{{instance}}", query: `sum by (instance) (likes_gateway_clients)`}}},
			{title: "From Kafka to clients", width: 8, unit: "s",
				text: "How old a count is when the gateway passes it on. Less than half a second is normal. If it grows, the gateway needs more CPU, or there should be more gateways.",
				lines: []line{
					{name: "median", color: "blue", query: quantile(0.5, `likes_gateway_record_age_seconds`, `$__rate_interval`)},
					{name: "99 of 100 are faster than", color: "purple", query: quantile(0.99, `likes_gateway_record_age_seconds`, `$__rate_interval`)}}},
		}},
		{heading: "History", height: 7, panels: []panel{
			{title: "Age of the history", width: 6, unit: "s",
				text: "After a window with many videos, the history may lag by a minute. If it has not caught up " +
					"when the next ten-minute window ends, the gateway needs more CPU or a faster disk.",
				lines: []line{{name: "{{instance}}",
					query: `max by (instance) (likes_gateway_history_staleness_seconds)`}}},
			{title: "Room that days take", width: 6, unit: "percentunit", alarm: 0.8,
				text: "At 100 %, the oldest days are dropped, so raise `COUNTER_GATEWAY_HISTORY_MIB` before. " +
					"A gateway with a folder and without that setting keeps all days, and shows 0.",
				lines: []line{{name: "{{instance}}", query: `max by (instance) (likes_gateway_history_fill_ratio)`}}},
			{title: "Folders that refuse writes", width: 6, unit: "short", empty: "No folder refuses writes",
				text: "The gateway's log gives the cause, which is usually a full disk. Totals go on. " +
					"Make room within a week, while Kafka has the final counts.",
				lines: []line{{name: "{{instance}}", query: `max by (instance) (likes_gateway_folder_failing) > 0`}}},
			{title: "Quarantined histories", width: 6, unit: "short", empty: "No history is missing",
				text:  "The charts of these gateways lack their older days. The gateway's log names the way back.",
				lines: []line{{name: "{{instance}}", query: `max by (instance) (likes_gateway_history_set_aside) > 0`}}},
		}},
		{heading: "API", height: 7, panels: []panel{
			{title: "Requests per second", width: 8, kind: areaChart, unit: "short",
				text:  "Answered requests, by resource: a request to `likes` has one like, and a request to `batch` has up to 500.",
				lines: []line{{name: "{{resource}}", query: `sum by (resource) (rate(likes_api_requests_total[$__rate_interval]))`}}},
			{title: "Refused per second", width: 8, kind: areaChart, unit: "short", empty: "Nothing is refused",
				text: "503: Kafka does not confirm likes, see `counter status`. 429: more likes are waiting than `COUNTER_API_IN_FLIGHT` allows, so add APIs. Connections: one client, or all clients together, had too many connections open. Mistakes: all other 4xx answers, which the clients have caused.",
				lines: []line{
					{name: "503", color: "red",
						query: `sum(rate(likes_api_requests_total{code="503"}[$__rate_interval])) > 0`},
					{name: "429", color: "orange",
						query: `sum(rate(likes_api_requests_total{code="429"}[$__rate_interval])) > 0`},
					{name: "connections", color: "purple", query: `sum(rate(likes_api_connections_refused_total[$__rate_interval])) > 0`},
					{name: "mistakes", color: "blue",
						query: `sum(rate(likes_api_requests_total{code=~"4..",code!="429"}[$__rate_interval])) > 0`}}},
			{title: "Time to answer a like", width: 8, unit: "s",
				text: "Nearly all of this time is spent in Kafka, which waits until all in-sync replicas have the like. If the time grows, look at the brokers.",
				lines: []line{
					{name: "median", color: "blue", query: quantile(0.5, `likes_api_request_duration_seconds`, `$__rate_interval`, `resource=~"likes|batch"`)},
					{name: "99 of 100 are faster than", color: "purple", query: quantile(0.99, `likes_api_request_duration_seconds`, `$__rate_interval`, `resource=~"likes|batch"`)}}},
		}},
		{heading: "SQL", height: 7, panels: []panel{
			{title: "Lag of counter-sql", width: 24, unit: "s", alarm: 60, empty: "No counter-sql reports metrics",
				text:  "How far the SQL tables are behind. A few seconds are normal. If it grows, the log and `/readyz` of `counter-sql` name the table and the cause.",
				lines: []line{{name: "{{instance}}", query: `likes_sql_lag_seconds`}}},
		}},
		{heading: "Machines", height: 7, panels: []panel{
			{title: "Memory", width: 8, unit: "bytes",
				text:  "Resident memory of each program. A processor stays below `COUNTER_MEMORY_MIB`, unless it keeps its state in memory.",
				lines: []line{{name: "{{instance}}", query: `process_resident_memory_bytes` + ours}}},
			{title: "CPU", width: 8, unit: "short",
				text:  "Cores that each program uses. If a processor reaches its CPU limit, add processors.",
				lines: []line{{name: "{{instance}}", query: `rate(process_cpu_seconds_total[$__rate_interval])` + ours}}},
			{title: "Free disk", width: 8, unit: "bytes", warn: 5 << 30, alarm: 1 << 30,
				text:  "Free space in the folders in which processors keep their state.",
				lines: []line{{name: "{{instance}}", query: `likes_disk_free_bytes`}}},
		}},
	},
}

// These are the look-ups that each stage of a processor makes in a second, and the time that they take.
const (
	lookUps       = `sum by (instance, stage) (rate(likes_store_lookups_total[$__rate_interval]))`
	lookUpSeconds = `sum by (instance, stage) (rate(likes_store_lookup_seconds_total[$__rate_interval]))`
)

// ours is a suffix for queries of metrics that every Go program exports. It selects only this project's programs.
const ours = ` and on (instance, job) likes_build_info`

// happened returns a query for how much a Prometheus counter has grown in the time shown. The
// result includes the value that the metric already had at its first scrape, if that scrape
// was in the time shown. PromQL's increase() alone would miss that value.
func happened(metric string) string {
	return `sum((` + metric + ` unless ` + metric + ` offset $__range) or increase(` + metric + `[$__range]))`
}

// quantile returns a query for a quantile of a histogram, over all processes.
func quantile(q float64, metric, over string, labels ...string) string {
	return fmt.Sprintf(`histogram_quantile(%g, sum by (le) (rate(%s_bucket{%s}[%s])))`, q, metric,
		strings.Join(labels, ","), over)
}
