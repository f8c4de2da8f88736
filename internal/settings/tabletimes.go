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
		row("COUNTER_PANE", "1m", "processor, gateway", "the length of the shortest window; the others are 5 and 10 times as long; a processor does not start on data that was counted with another length",
			duration(func(s *Settings) *time.Duration { return &s.Pane }, 100*time.Millisecond, time.Hour)),
		row("COUNTER_GRACE", "5s", "processor, api", "how long a window stays open after its end, for likes that are on their way; the API only compares it with COUNTER_API_DEADLINE",
			duration(func(s *Settings) *time.Duration { return &s.Grace }, 0, time.Hour)),
		row("COUNTER_ERASER_INTERVAL", "3m", "eraser", "how long the eraser rests after a round of requests of POST /erasures, unless the round was full; each round makes counts pause for a moment",
			duration(func(s *Settings) *time.Duration { return &s.EraserInterval }, time.Second, 24*time.Hour)),
		row("COUNTER_IDLE_AFTER", "2s", processor, "how far the watermark of an idle ingestion partition stays behind the clock",
			duration(func(s *Settings) *time.Duration { return &s.IdleAfter }, 100*time.Millisecond, 10*time.Minute)),
		row("COUNTER_COMMIT_INTERVAL", "100ms", "processor, gateway", "the time between two transactions that move likes towards their counts, unless COUNTER_SHORT_INTERVAL applies; a like that follows a whole interval without likes is committed at once. In a backlog, the interval is at least a second. If all three intervals have their defaults, it doubles while many running counts overload the brokers. Gateways judge by it whether counts are stale, so give them the same value. With COUNTER_PEER_ADDR=off, a longer interval also makes a processor ask Kafka less often whether anything has happened",
			duration(func(s *Settings) *time.Duration { return &s.CommitInterval }, 10*time.Millisecond,
				5*time.Second)),
		row("COUNTER_LIVE_INTERVAL", "100ms", processor, "the time between two running counts of a video that is liked all the time, unless COUNTER_SHORT_INTERVAL applies; running counts have the least delay if this does not exceed COUNTER_COMMIT_INTERVAL",
			duration(func(s *Settings) *time.Duration { return &s.LiveInterval }, 10*time.Millisecond, time.Minute)),
		row("COUNTER_SHORT_INTERVAL", "", processor, "the interval that replaces COUNTER_COMMIT_INTERVAL and COUNTER_LIVE_INTERVAL as long as a transaction takes less than half of this interval. Counts then arrive sooner, but brokers get more transactions, and clients of busy videos get more events. If all three have their defaults, it applies only below about 45000 running counts a second; 0s switches the short interval off; with the embedded broker, it is always off",
			duration(func(s *Settings) *time.Duration { return &s.ShortInterval }, 0, 5*time.Second)).
			follows("50ms; 0s if COUNTER_COMMIT_INTERVAL or COUNTER_LIVE_INTERVAL is not 100ms, or if the ingestion topic and the repartition topic are set to more than 24 partitions together", shortInterval),
		row("COUNTER_LIVE_BUDGET", "", processor, "the maximum number of running counts that are published per second for each repartition partition. If more videos change, they take turns. After a burst, the busiest videos and the latest likes get up to three quarters of the budget. Unless you set it, a partition that is more than a minute behind publishes at most 5000",
			integer(func(s *Settings) *int { return &s.LiveBudget }, 1, 1_000_000)).
			follows("105000 divided by the number of repartition partitions, but at least 5000", liveBudget),
		row("COUNTER_EVENT_TIME", "append", processor, "the kind of timestamp that likes get, if a processor creates the ingestion topic. With 'append', the broker sets the time when it stores a like. With 'create', the producer sets the time, which may be up to 19 years in the past; this is for backfills by trusted producers",
			oneOf(func(s *Settings, v string) { s.CreateTime = v == "create" }, "append", "create")),
		row("COUNTER_INGESTION_RETENTION", "24h", processor, "how long likes and viewers' requests stay in Kafka after they were counted, whatever their timestamps. Those that are not counted yet stay, however long that takes. Give all processors the same value",
			duration(func(s *Settings) *time.Duration { return &s.IngestionRetention }, time.Minute, 366*24*time.Hour)),
		row("COUNTER_SESSION_TIMEOUT", "", processor, "how long a processor may be silent before others take its partitions over; the value must be at least the brokers' group.min.session.timeout.ms",
			duration(func(s *Settings) *time.Duration { return &s.SessionTimeout }, 100*time.Millisecond,
				30*time.Minute)).
			follows("6s, or what the brokers allow", later),
		row("COUNTER_TRANSACTION_TIMEOUT", "", processor, "how long a transaction may be open before a broker aborts it; the value must be at most the brokers' transaction.max.timeout.ms",
			duration(func(s *Settings) *time.Duration { return &s.TransactionTimeout }, 100*time.Millisecond,
				15*time.Minute)).
			follows("10s, or less if the brokers require it", later),
		row("COUNTER_DEDUPE_WINDOW", "10m", processor, "how long the idempotency key of a like is remembered: a like that is sent again within this time counts once. The value must not exceed COUNTER_INGESTION_RETENTION, since each processor reads the keys again from the ingestion topic when it starts",
			duration(func(s *Settings) *time.Duration { return &s.DedupeWindow }, 100*time.Millisecond, 24*time.Hour)),
		row("COUNTER_DEDUPE_MIB", "", processor, "the most memory for the idempotency keys of one ingestion partition, at 32 bytes per key; further keys go to the disk of COUNTER_DATA_DIR. If state is kept in memory, the oldest keys are forgotten instead, so give all processors the same value",
			mebibytes(func(s *Settings) *int { return &s.DedupeMiB }, 1, 1<<16)).
			follows("an eighth of COUNTER_MEMORY_MIB for all partitions", later),
		row("COUNTER_DEV_INTERVAL", "20s", processor, "the time between two likes that a processor generates with MODE=dev",
			duration(func(s *Settings) *time.Duration { return &s.DevInterval }, 10*time.Millisecond, 24*time.Hour)),
	}
}

func apiRows() []Setting {
	return []Setting{
		row("COUNTER_API_DEADLINE", "4s", api, "a like that Kafka has not confirmed within this time is answered 503. With 25s, likes outlast the failure of one of three brokers. While no broker answers at all, a like waits at most 4s, unless COUNTER_GRACE is longer than this deadline",
			duration(func(s *Settings) *time.Duration { return &s.API.Deadline }, 10*time.Millisecond, 29*time.Second)),
		row("COUNTER_API_ORIGINS", "", api, "the origins whose pages may use the API from a browser (CORS); a write from another origin gets status 403. Pages on the API's own host are always allowed, whatever their port. The API reads no cookies",
			origins(func(s *Settings) *[]string { return &s.API.Origins })).
			follows("* with MODE=dev, otherwise the page at the gateway's default address", func(s *Settings) string {
				if s.Dev {
					return "*"
				}
				return "http://localhost:8000,http://127.0.0.1:8000"
			}),
		row("COUNTER_API_STAGES", "dev,prod", "api, gateway", "optional path prefixes: /dev/videos/… is the same as /videos/…; a gateway tells its page and its button to use the first one",
			stages(func(s *Settings) *[]string { return &s.API.Stages })),
		row("COUNTER_API_IN_FLIGHT", "4096", api, "how many likes may wait for Kafka in one process; further likes get status 429",
			integer(func(s *Settings) *int { return &s.API.InFlight }, 1, 100_000)),
		row("COUNTER_API_CONNECTIONS", "20000", api, "how many connections one API process keeps open at most; further connections are closed at once",
			integer(func(s *Settings) *int { return &s.API.Connections }, 1, 1_000_000)),
		row("COUNTER_API_CONNECTIONS_PER_ADDRESS", "2000", api, "how many connections may be open from one client address; further connections are closed at once; an IPv6 /64 network counts as one address; 0 sets no bound; an API behind a balancer or proxy may need the value 0, since all its clients then have the same address",
			integer(func(s *Settings) *int { return &s.API.ConnectionsPerAddress }, 0, 1_000_000)),
		row("COUNTER_VIDEOS_FILE", "", api, `the list of videos, a JSON file such as [{"unique_identifier":"…","title":"…"}] with up to 1,000,000 entries (see page.md), which is read again when it changes; without it, the list has three examples`,
			text(func(s *Settings) *string { return &s.VideosFile }, 4096)),
		row("COUNTER_LISTED_ONLY", "off", "api, gateway",
			"with on, a request with a like of a video that is not in the list of videos gets 404, and stores nothing. "+
				"A gateway uses it for the examples at /docs",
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
