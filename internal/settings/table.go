package settings

import (
	"log/slog"
	"strings"
	"time"
)

// Setting is a row of the table of all settings. It describes one setting and how its value is read.
type Setting struct {
	Name    string   // of the variable
	Aliases []string // other names; Name takes precedence over them, and earlier aliases over later ones
	Meaning string
	Default string // the default value, or a description if the default depends on other settings
	Accepts string // the accepted values, in words
	UsedBy  string // the programs that read the setting

	secret  bool                          // the value must not be logged
	set     func(*Settings, string) error // nil if the setting is accepted but ignored
	derived func(*Settings) string        // computes a default that depends on earlier rows of the table
}

// Programs that read a setting.
const (
	all          = "all"
	api          = "api"
	processor    = "processor"
	gateway      = "gateway"
	standalone   = "standalone"
	nobody       = "none, it is ignored"
	servers      = "processor, gateway, api"
	kafkaClients = "api, processor, gateway, counter, counter-sql"
)

// Table returns all settings, in the order in which -h prints them.
func Table() []Setting {
	rows := processRows()
	rows = append(rows, kafkaRows()...)
	rows = append(rows, topicRows()...)
	rows = append(rows, timeRows()...)
	rows = append(rows, apiRows()...)
	rows = append(rows, accessRows()...)
	rows = append(rows, trialRows()...)
	rows = append(rows, viewerRows()...)
	rows = append(rows, gatewayRows()...)
	rows = append(rows, traceRows()...)
	return append(rows, originalRows()...)
}

// later returns an empty default. It is for settings whose default the program computes itself when it starts.
func later(*Settings) string { return "" }

func processRows() []Setting {
	return []Setting{
		row("MODE", "prod", servers, "dev is for trying things out: it turns COUNTER_TRIAL on, a processor generates likes, and the API accepts any origin",
			oneOf(func(s *Settings, v string) { s.Dev = v == "dev" }, "prod", "dev")),
		row("LOG_LEVEL", "info", all, "the lowest level that is logged",
			level(func(s *Settings) *slog.Level { return &s.LogLevel })),
		row("COUNTER_LOG_FORMAT", "auto", all, "the format of the log; auto is text on a terminal and JSON elsewhere",
			oneOf(func(s *Settings, v string) { s.LogFormat = v }, "auto", "text", "json")),
		row("COUNTER_KAFKA_ADDR", "localhost:9094", standalone, "the address at which the embedded broker listens",
			address(func(s *Settings) *string { return &s.KafkaAddr })),
		row("KAFKA_BROKERS", "", kafkaClients, "the Kafka brokers to connect to first",
			brokers(func(s *Settings) *[]string { return &s.Brokers })).
			also("KAFKA_BROKER_URL").
			follows("COUNTER_KAFKA_ADDR", embeddedBroker),
		row("COUNTER_LOCALHOST_BROKERS", "", kafkaClients, "the brokers to use if KAFKA_BROKERS names only localhost; Docker Compose sets it to its own Kafka",
			brokers(localBrokers)),
		row("COUNTER_REPLICATION", "auto", processor, "the replication factor of new topics; auto is the number of brokers, up to 3. With 3 or more, two brokers must acknowledge a record",
			orAuto(integer(func(s *Settings) *int { return &s.Replication }, 1, 16))),
		row("KAFKA_GROUP_ID_FOR_WORKER", defaultGroup, "processor, gateway", "the processors' consumer group; the default keeps the original counter's spelling, and so its offsets",
			text(func(s *Settings) *string { return &s.Group }, longestGroup)).
			also("KAFKA_GROUP_ID_FOR_WORKDER"),
		row("COUNTER_API_ADDR", "", api, "the address at which the API listens, outside of Lambda",
			address(func(s *Settings) *string { return &s.APIAddr })).
			follows(":"+apiPort+", or localhost:"+apiPort+" with COUNTER_TRIAL, and in a standalone without keys or tokens", later),
		row("COUNTER_GATEWAY_ADDR", "", gateway, "the address at which the gateway listens",
			address(func(s *Settings) *string { return &s.GatewayAddr })).
			follows(":"+gatewayPort+", or localhost:"+gatewayPort+" likewise", later),
		row("COUNTER_ADMIN_ADDR", "localhost:0", servers+", eraser, counter-sql", "the address of /livez, /readyz and /metrics; with port 0, a free port is chosen and logged",
			address(func(s *Settings) *string { return &s.AdminAddr })),
		row("COUNTER_PEER_ADDR", ":0", processor, "where other processors connect, to notice at once if this one dies; with off, that takes COUNTER_SESSION_TIMEOUT. Without a host, it is the IP address that reaches Kafka",
			orOff(address(func(s *Settings) *string { return &s.PeerAddr }), func(s *Settings) { s.PeerAddr = "off" })),
		row("COUNTER_STANDBYS", "1", processor, "how many other processors keep a copy of each partition's state, to take over at once; with 0, the new owner first reads it from Kafka",
			integer(func(s *Settings) *int { return &s.Standbys }, 0, 16)),
		row("COUNTER_DRAIN", "0s", servers, "how long a process still takes requests after SIGTERM, while /readyz answers 503",
			duration(func(s *Settings) *time.Duration { return &s.Drain }, 0, 10*time.Minute)),
		row("COUNTER_DATA_DIR", "data", "processor, gateway", "the folder for the state of one processor and one gateway. With /* at the end, each process takes the first free subfolder of 1, 2, 3 and so on",
			text(func(s *Settings) *string { return &s.DataDir }, 4096)),
		row("COUNTER_STORE", "auto", processor, "where state is kept; in memory, it is rebuilt from Kafka at each start; auto is rocksdb if the program was built with it",
			oneOf(func(s *Settings, v string) { s.Store = v }, "auto", "rocksdb", "memory")),
		row("COUNTER_MEMORY_MIB", "", processor, "the most memory that a processor may use; when it runs short, it waits or works in several passes",
			mebibytes(func(s *Settings) *int { return &s.MemoryMiB }, 256, 1<<20)).
			follows("the memory limit of its container, or 512 where there is none", later),
		row("COUNTER_STORE_CACHE_MIB", "", processor, "the size of RocksDB's cache, which all stores of a processor share; it fills over hours and stays full",
			mebibytes(func(s *Settings) *int { return &s.StoreCacheMiB }, 1, 1<<16)).
			follows("an eighth of COUNTER_MEMORY_MIB", later),
		row("COUNTER_STORE_WRITE_BUFFER_MIB", "", processor, "the size of each of RocksDB's two write buffers for a repartition partition",
			mebibytes(func(s *Settings) *int { return &s.StoreWriteBufferMiB }, 1, 1<<10)).
			follows("an eighth of COUNTER_MEMORY_MIB, divided among all write buffers; at most 8 MiB per buffer", later),
		row("COUNTER_DISK_RESERVE_MIB", "128", "processor, gateway", "the disk space that must stay free. With less, a processor waits, and a gateway keeps changed counts in memory, while its history may stop growing",
			mebibytes(func(s *Settings) *int { return &s.DiskReserveMiB }, 1, 1<<20)),
	}
}

func topicRows() []Setting {
	return []Setting{
		row("COUNTER_PREFIX", "", all, "separates environments in one Kafka cluster. A text such as staging. goes before all topics, groups and transactional ids, also those that you name. Another prefix counts from zero, and needs its own data folders",
			namePrefix(func(s *Settings) *string { return &s.Prefix }, 64)),
		row("COUNTER_NEW_NAMES", "", processor, "the full names of topics that you have changed on purpose; without it, a processor refuses a changed name. Keep it for a week",
			kind{"a list of names", setNewNames}),
		row("COUNTER_COMPRESSION", "none", processor,
			"how processors compress counts and viewers' likes; choose lz4 only if all your readers can decode it",
			oneOf(func(s *Settings, v string) { s.PublicLZ4 = v == "lz4" }, "none", "lz4")),
		row("VIDEO_EVENTS_INGESTION_TOPIC_NAME", "video_clicks_ingestion", servers, "the ingestion topic, which has the likes; <name>-positions has the processors' checkpoints",
			topic(func(s *Settings) *string { return &s.Topics.Ingestion }, longestSuffixed)),
		row("VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS", "3", processor, "the ingestion topic's partitions; before you raise it, add them with kafka-topics.sh --alter",
			integer(func(s *Settings) *int { return &s.IngestionPartitions }, 1, 1000)),
		row("VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME", "video_clicks_partitioned", processor, "the repartition topic, with sums of likes by video; the published state is kept in <name>-changelog",
			topic(func(s *Settings) *string { return &s.Topics.Repartition }, longestSuffixed)),
		row("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS", "3", processor, "the repartition topic's partitions; once it has data, change them with `counter resize`",
			integer(func(s *Settings) *int { return &s.RepartitionPartitions }, 1, 1000)),
		row("LIKES_1_MIN_AGGREGATION_TOPIC_NAME", "video_aggregations_1", "processor, gateway", "the topic of 1-minute final counts",
			topic(func(s *Settings) *string { return &s.Topics.Aggregations[0] }, longestTopic)),
		row("LIKES_1_MIN_AGGREGATION_TOPIC_PARTITIONS", "1", processor, "the 1-minute topic's partitions",
			integer(func(s *Settings) *int { return &s.OutputPartitions[0] }, 1, 1000)),
		row("LIKES_5_MIN_AGGREGATION_TOPIC_NAME", "video_aggregations_5", "processor, gateway", "the topic of 5-minute final counts",
			topic(func(s *Settings) *string { return &s.Topics.Aggregations[1] }, longestTopic)),
		row("LIKES_5_MIN_AGGREGATION_TOPIC_PARTITIONS", "1", processor, "the 5-minute topic's partitions",
			integer(func(s *Settings) *int { return &s.OutputPartitions[1] }, 1, 1000)),
		row("LIKES_10_MIN_AGGREGATION_TOPIC_NAME", "video_aggregations_10", "processor, gateway", "the topic of 10-minute final counts",
			topic(func(s *Settings) *string { return &s.Topics.Aggregations[2] }, longestTopic)),
		row("LIKES_10_MIN_AGGREGATION_TOPIC_PARTITIONS", "1", processor, "the 10-minute topic's partitions",
			integer(func(s *Settings) *int { return &s.OutputPartitions[2] }, 1, 1000)),
		row("VIDEO_LIKES_LIVE_TOPIC_NAME", "video_likes_live", "processor, gateway", "the topic of running counts; it has as many partitions as the repartition topic",
			topic(func(s *Settings) *string { return &s.Topics.Live }, longestTopic)),
		row("VIDEO_CLICKS_DEAD_TOPIC_NAME", "video_clicks_dead", processor, "the dead-letter topic, for ingested records that are invalid or unreadable",
			topic(func(s *Settings) *string { return &s.Topics.Dead }, longestTopic)),
		row("ONE_MINUTE_AGGREGATIONS_EVENT_NAME", "live_aggregations_1", gateway, "the event with 1-minute final counts",
			text(func(s *Settings) *string { return &s.Gateway.EventNames[0] }, 100)),
		row("FIVE_MINUTE_AGGREGATIONS_EVENT_NAME", "live_aggregations_5", gateway, "the event with 5-minute final counts",
			text(func(s *Settings) *string { return &s.Gateway.EventNames[1] }, 100)),
		row("TEN_MINUTE_AGGREGATIONS_EVENT_NAME", "live_aggregations_10", gateway, "the event with 10-minute final counts",
			text(func(s *Settings) *string { return &s.Gateway.EventNames[2] }, 100)),
	}
}

func setNewNames(s *Settings, v string) error {
	s.NewNames = strings.FieldsFunc(v, func(r rune) bool { return r == ',' || r == ' ' })
	return nil
}
