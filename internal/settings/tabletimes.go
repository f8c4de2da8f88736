package settings

import (
	"strconv"
	"time"
)

// shortInterval returns the default of COUNTER_SHORT_INTERVAL. The default is 0s, which means off, in two cases. If an
// operator has changed the commit interval or the live interval, the operator's values must apply. And with many
// partitions, a short interval would burden the brokers, because it doubles the number of transactions.
func shortInterval(s *Settings) string {
	const usual, mostPartitions = 100 * time.Millisecond, 24
	chosen := s.CommitInterval != usual || s.LiveInterval != usual
	if chosen || s.IngestionPartitions+s.RepartitionPartitions > mostPartitions {
		return "0s"
	}
	return "50ms"
}

// liveBudget returns the default of COUNTER_LIVE_BUDGET. Each gateway reads all partitions, so they share a budget
// that a gateway can read. Only this default is lowered in a backlog: an operator's value always applies.
func liveBudget(s *Settings) string {
	const fleet, least = 105_000, 5000
	s.BacklogBudget = least
	return strconv.Itoa(max(fleet/max(s.RepartitionPartitions, 1), least))
}

func timeRows() []Setting {
	return []Setting{
		row("COUNTER_PANE", "1m", "processor, gateway", "the length of the shortest window; the others are 5 and 10 times as long. A processor refuses data with another length",
			duration(func(s *Settings) *time.Duration { return &s.Pane }, 100*time.Millisecond, time.Hour)),
		row("COUNTER_GRACE", "5s", "processor, api", "how long a window stays open after its end, for likes that are on their way",
			duration(func(s *Settings) *time.Duration { return &s.Grace }, 0, time.Hour)),
		row("COUNTER_ERASER_INTERVAL", "3m", "eraser", "how long the eraser rests after a round that was not full; each round makes counts pause briefly",
			duration(func(s *Settings) *time.Duration { return &s.EraserInterval }, time.Second, 24*time.Hour)),
		row("COUNTER_IDLE_AFTER", "2s", processor, "how far the event time of an idle ingestion partition stays behind the clock; its watermark is COUNTER_GRACE further behind",
			duration(func(s *Settings) *time.Duration { return &s.IdleAfter }, 100*time.Millisecond, 10*time.Minute)),
		row("COUNTER_COMMIT_INTERVAL", "100ms", "processor, gateway", "the time between two transactions; a like after a quiet interval is committed at once. It is at least a second in a backlog, and with default intervals, it doubles while the brokers are overloaded. Gateways need the same value, to tell whether counts are stale",
			duration(func(s *Settings) *time.Duration { return &s.CommitInterval }, 10*time.Millisecond,
				5*time.Second)),
		row("COUNTER_LIVE_INTERVAL", "100ms", processor, "the time between two running counts of a busy video; their delay is least if this does not exceed COUNTER_COMMIT_INTERVAL",
			duration(func(s *Settings) *time.Duration { return &s.LiveInterval }, 10*time.Millisecond, time.Minute)),
		row("COUNTER_SHORT_INTERVAL", "", processor, "replaces COUNTER_COMMIT_INTERVAL and COUNTER_LIVE_INTERVAL while a transaction takes less than half of it. Counts arrive sooner, but brokers and clients get more work. With default intervals, it applies below about 45000 running counts a second. It is off with 0s, and with the embedded broker",
			duration(func(s *Settings) *time.Duration { return &s.ShortInterval }, 0, 5*time.Second)).
			follows("50ms; 0s if COUNTER_COMMIT_INTERVAL or COUNTER_LIVE_INTERVAL is not 100ms, or if the ingestion topic and the repartition topic are set to more than 24 partitions together", shortInterval),
		row("COUNTER_LIVE_BUDGET", "", processor, "the most running counts a second for each repartition partition; if more videos change, they take turns. Unless you set it, a partition that is over a minute behind publishes at most 5000",
			integer(func(s *Settings) *int { return &s.LiveBudget }, 1, 1_000_000)).
			follows("105000 divided by the number of repartition partitions, but at least 5000", liveBudget),
		row("COUNTER_EVENT_TIME", "append", processor, "who sets a like's timestamp in a new ingestion topic: with append, the broker; with create, the producer, up to 19 years back, which is for backfills by trusted producers",
			oneOf(func(s *Settings, v string) { s.CreateTime = v == "create" }, "append", "create")),
		row("COUNTER_INGESTION_RETENTION", "24h", processor, "how long likes and viewers' requests stay in Kafka after they were counted; uncounted ones always stay. Give all processors the same value",
			duration(func(s *Settings) *time.Duration { return &s.IngestionRetention }, time.Minute, 366*24*time.Hour)),
		row("COUNTER_SESSION_TIMEOUT", "", processor, "how long a processor may be silent before others take over; at least the brokers' group.min.session.timeout.ms",
			duration(func(s *Settings) *time.Duration { return &s.SessionTimeout }, 100*time.Millisecond,
				30*time.Minute)).
			follows("6s, or what the brokers allow", later),
		row("COUNTER_TRANSACTION_TIMEOUT", "", processor, "how long a transaction may stay open; at most the brokers' transaction.max.timeout.ms",
			duration(func(s *Settings) *time.Duration { return &s.TransactionTimeout }, 100*time.Millisecond,
				15*time.Minute)).
			follows("10s, or less if the brokers require it", later),
		row("COUNTER_DEDUPE_WINDOW", "10m", processor, "how long a like's idempotency key is remembered; at most COUNTER_INGESTION_RETENTION, since a starting processor reads the keys from Kafka",
			duration(func(s *Settings) *time.Duration { return &s.DedupeWindow }, 100*time.Millisecond, 24*time.Hour)),
		row("COUNTER_DEDUPE_MIB", "", processor, "the memory for one ingestion partition's idempotency keys, at 32 bytes each; further keys go to disk. With COUNTER_STORE=memory, the oldest are forgotten instead, so give all processors the same value",
			mebibytes(func(s *Settings) *int { return &s.DedupeMiB }, 1, 1<<16)).
			follows("an eighth of COUNTER_MEMORY_MIB for all partitions", later),
		row("COUNTER_DEV_INTERVAL", "20s", processor, "the time between two likes that a processor generates with MODE=dev",
			duration(func(s *Settings) *time.Duration { return &s.DevInterval }, 10*time.Millisecond, 24*time.Hour)),
	}
}

func apiRows() []Setting {
	return []Setting{
		row("COUNTER_API_DEADLINE", "4s", api, "how long a like waits for Kafka before it gets 503. With 25s, likes outlast one broker's failure. While no broker answers, they wait at most 4s, unless COUNTER_GRACE exceeds this deadline",
			duration(func(s *Settings) *time.Duration { return &s.API.Deadline }, 10*time.Millisecond, 29*time.Second)),
		row("COUNTER_API_ORIGINS", "", api, "the origins whose pages may use the API (CORS), besides its own host on any port; other writes get 403",
			origins(func(s *Settings) *[]string { return &s.API.Origins })).
			follows("* with MODE=dev, otherwise the page at the gateway's default address", func(s *Settings) string {
				if s.Dev {
					return "*"
				}
				return "http://localhost:8000,http://127.0.0.1:8000"
			}),
		row("COUNTER_API_STAGES", "dev,prod", "api, gateway", "optional path prefixes, as in /dev/videos/…; the page and the button use the first",
			stages(func(s *Settings) *[]string { return &s.API.Stages })),
		row("COUNTER_API_IN_FLIGHT", "4096", api, "how many likes, and as many viewers' requests, may wait for Kafka in one process; further ones get 429",
			integer(func(s *Settings) *int { return &s.API.InFlight }, 1, 100_000)),
		row("COUNTER_API_CONNECTIONS", "20000", api, "the most open connections of one process; further ones are closed",
			integer(func(s *Settings) *int { return &s.API.Connections }, 1, 1_000_000)),
		row("COUNTER_API_CONNECTIONS_PER_ADDRESS", "2000", api, "the most connections from one address or IPv6 /64 network; 0 sets no bound, as an API behind a balancer may need",
			integer(func(s *Settings) *int { return &s.API.ConnectionsPerAddress }, 0, 1_000_000)),
		row("COUNTER_VIDEOS_FILE", "", api, `the JSON file with the list of videos (see page.md); without it, the list has three examples`,
			text(func(s *Settings) *string { return &s.VideosFile }, 4096)),
		row("COUNTER_LISTED_ONLY", "off", "api, gateway",
			"whether a like of a video that is not in the list gets 404",
			boolean(func(s *Settings) *bool { return &s.ListedOnly })),
	}
}

// originalRows returns settings that are accepted but have no effect. They come from the original
// counter, the project that this one reimplements.
func originalRows() []Setting {
	return []Setting{
		ignored("KAFKA_GROUP_ID_FOR_CONSUMER", "the consumer group of the original gateway; every gateway here reads all counts, without a group"),
		ignored("AGGREGATION_TABLE_NAME_1_MIN", "it named a table in the original counter"),
		ignored("AGGREGATION_TABLE_NAME_5_MIN", "it named a table in the original counter"),
		ignored("AGGREGATION_TABLE_NAME_10_MIN", "it named a table in the original counter"),
	}
}

func ignored(name, meaning string) Setting {
	return Setting{Name: name, Meaning: meaning, Accepts: "anything", UsedBy: nobody}
}
