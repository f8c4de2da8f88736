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
	rows = append(rows, viewerRows()...)
	rows = append(rows, gatewayRows()...)
	rows = append(rows, traceRows()...)
	return append(rows, originalRows()...)
}

// later returns an empty default. It is for settings whose default the program computes itself when it starts.
func later(*Settings) string { return "" }

func processRows() []Setting {
	return []Setting{
		row("MODE", "prod", servers, "dev is for trying things out: a processor generates likes, the page has a control that generates likes, and the API accepts requests from any origin. Without server keys or tokens, it is a trial, which allows its own machine everything (see access.md)",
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
		row("COUNTER_LOCALHOST_BROKERS", "", kafkaClients, "the brokers to use instead if KAFKA_BROKERS names only localhost, which in a container is the container itself; Docker Compose sets it to its own Kafka",
			brokers(localBrokers)),
		row("COUNTER_REPLICATION", "auto", processor, "the replication factor of topics that a processor creates; auto is the number of brokers, up to 3. With 3 or more, a record is acknowledged once two brokers have it",
			orAuto(integer(func(s *Settings) *int { return &s.Replication }, 1, 16))),
		row("KAFKA_GROUP_ID_FOR_WORKER", defaultGroup, "processor, gateway", "the consumer group of the processors; the default is spelled as in the original counter, so that users of the original keep their offsets",
			text(func(s *Settings) *string { return &s.Group }, longestGroup)).
			also("KAFKA_GROUP_ID_FOR_WORKDER"),
		row("COUNTER_API_ADDR", "", api, "the address at which the API listens, outside of Lambda",
			address(func(s *Settings) *string { return &s.APIAddr })).
			follows(":"+apiPort+", or localhost:"+apiPort+" in a trial (see access.md)", later),
		row("COUNTER_GATEWAY_ADDR", "", gateway, "the address at which the gateway listens",
			address(func(s *Settings) *string { return &s.GatewayAddr })).
			follows(":"+gatewayPort+", or localhost:"+gatewayPort+" in a trial", later),
		row("COUNTER_ADMIN_ADDR", "localhost:0", servers+", eraser, counter-sql", "the address of /livez, /readyz and /metrics; with port 0, a free port is chosen and logged",
			address(func(s *Settings) *string { return &s.AdminAddr })),
		row("COUNTER_PEER_ADDR", ":0", processor, "the address at which other processors connect to this one, so that they notice at once if this processor dies; with off, they notice its death only after COUNTER_SESSION_TIMEOUT. If the value names no host, this processor uses the IP address from which it reaches Kafka. With port 0, a free port is chosen",
			orOff(address(func(s *Settings) *string { return &s.PeerAddr }), func(s *Settings) { s.PeerAddr = "off" })),
		row("COUNTER_STANDBYS", "1", processor, "how many other processors keep a copy of each partition's state up to date, so that one of them can take over at once; with 0, a processor that takes over a partition first reads the missing state from Kafka",
			integer(func(s *Settings) *int { return &s.Standbys }, 0, 16)),
		row("COUNTER_DRAIN", "0s", servers, "how long a process still takes requests after SIGTERM, while /readyz answers 503 so that balancers stop sending requests to the process",
			duration(func(s *Settings) *time.Duration { return &s.Drain }, 0, 10*time.Minute)),
		row("COUNTER_DATA_DIR", "data", "processor, gateway", "the folder for local state, and by default for the gateway's history; only one processor and one gateway at a time can use it. With /* at the end, each process takes a subfolder of its own. The subfolders are named 1, 2, 3 and so on, and a process takes the first one that is not in use",
			text(func(s *Settings) *string { return &s.DataDir }, 4096)),
		row("COUNTER_STORE", "auto", processor, "where state is kept: with rocksdb, in the data directory; with memory, it is rebuilt from Kafka at each start; auto is rocksdb, or memory if the program was built without RocksDB. On Windows, standalone needs memory, and loses all likes when it stops",
			oneOf(func(s *Settings, v string) { s.Store = v }, "auto", "rocksdb", "memory")),
		row("COUNTER_MEMORY_MIB", "", processor, "the most memory that a processor may use; it is divided among buffers, caches and open windows. When one of these has used up its share, the processor waits or works in several passes",
			mebibytes(func(s *Settings) *int { return &s.MemoryMiB }, 256, 1<<20)).
			follows("the memory limit of its container, or 512 where there is none", later),
		row("COUNTER_STORE_CACHE_MIB", "", processor, "the size of RocksDB's cache, which all stores of a processor share; it fills over hours and stays full",
			mebibytes(func(s *Settings) *int { return &s.StoreCacheMiB }, 1, 1<<16)).
			follows("an eighth of COUNTER_MEMORY_MIB", later),
		row("COUNTER_STORE_WRITE_BUFFER_MIB", "", processor, "the size of RocksDB's write buffer, for the store of each repartition partition; while one buffer is written to disk, a second one fills",
			mebibytes(func(s *Settings) *int { return &s.StoreWriteBufferMiB }, 1, 1<<10)).
			follows("an eighth of COUNTER_MEMORY_MIB, divided among all write buffers; at most 8 MiB per buffer", later),
		row("COUNTER_DISK_RESERVE_MIB", "128", "processor, gateway", "the space that must stay free on the disk of COUNTER_DATA_DIR and on that of COUNTER_GATEWAY_DIR: if less is free, nothing is written to that disk. A processor then waits until there is space again, and a gateway keeps changed counts in memory, while its history may stop growing",
			mebibytes(func(s *Settings) *int { return &s.DiskReserveMiB }, 1, 1<<20)),
	}
}

func topicRows() []Setting {
	return []Setting{
		row("COUNTER_PREFIX", "", all, "separates environments that share a Kafka cluster: a text such as staging. (with the dot) that goes before the names of all topics, consumer groups and transactional ids. It also goes before the names that other settings give, so write those without it. With another prefix, counting starts from zero, and needs data folders of its own",
			namePrefix(func(s *Settings) *string { return &s.Prefix }, 64)),
		row("COUNTER_NEW_NAMES", "", processor, "the names of topics that you have changed on purpose, in full and with commas between them. Without this setting, a processor refuses to start if one of its names differs from those that the fleet has used. Keep it for a week",
			kind{"a list of names", setNewNames}),
		row("COUNTER_COMPRESSION", "none", processor,
			"how processors compress final counts, running counts and the likes of viewers; "+
				"choose lz4 only if every program that reads these topics can decode it",
			oneOf(func(s *Settings, v string) { s.PublicLZ4 = v == "lz4" }, "none", "lz4")),
		row("VIDEO_EVENTS_INGESTION_TOPIC_NAME", "video_clicks_ingestion", servers, "the ingestion topic; each record stands for one like, or for several likes of the same video; the topic <name>-positions stores how far the processors have read",
			topic(func(s *Settings) *string { return &s.Topics.Ingestion }, longestSuffixed)),
		row("VIDEO_EVENTS_INGESTION_TOPIC_PARTITIONS", "3", processor, "the number of partitions of the ingestion topic; before you raise this number for an existing topic, add the partitions with kafka-topics.sh --alter",
			integer(func(s *Settings) *int { return &s.IngestionPartitions }, 1, 1000)),
		row("VIDEO_EVENTS_REPARTITIONED_TOPIC_NAME", "video_clicks_partitioned", processor, "the repartition topic, with sums of likes by video; the published state is kept in <name>-changelog",
			topic(func(s *Settings) *string { return &s.Topics.Repartition }, longestSuffixed)),
		row("VIDEO_EVENTS_REPARTITIONED_TOPIC_PARTITIONS", "3", processor, "the number of partitions of the repartition topic; once the topic has data, use `counter resize` to change this number",
			integer(func(s *Settings) *int { return &s.RepartitionPartitions }, 1, 1000)),
		row("LIKES_1_MIN_AGGREGATION_TOPIC_NAME", "video_aggregations_1", "processor, gateway", "the topic of final counts of windows of one pane",
			topic(func(s *Settings) *string { return &s.Topics.Aggregations[0] }, longestTopic)),
		row("LIKES_1_MIN_AGGREGATION_TOPIC_PARTITIONS", "1", processor, "the number of partitions of the topic for windows of one pane",
			integer(func(s *Settings) *int { return &s.OutputPartitions[0] }, 1, 1000)),
		row("LIKES_5_MIN_AGGREGATION_TOPIC_NAME", "video_aggregations_5", "processor, gateway", "the topic of final counts of windows of five panes",
			topic(func(s *Settings) *string { return &s.Topics.Aggregations[1] }, longestTopic)),
		row("LIKES_5_MIN_AGGREGATION_TOPIC_PARTITIONS", "1", processor, "the number of partitions of the topic for windows of five panes",
			integer(func(s *Settings) *int { return &s.OutputPartitions[1] }, 1, 1000)),
		row("LIKES_10_MIN_AGGREGATION_TOPIC_NAME", "video_aggregations_10", "processor, gateway", "the topic of final counts of windows of ten panes",
			topic(func(s *Settings) *string { return &s.Topics.Aggregations[2] }, longestTopic)),
		row("LIKES_10_MIN_AGGREGATION_TOPIC_PARTITIONS", "1", processor, "the number of partitions of the topic for windows of ten panes",
			integer(func(s *Settings) *int { return &s.OutputPartitions[2] }, 1, 1000)),
		row("VIDEO_LIKES_LIVE_TOPIC_NAME", "video_likes_live", "processor, gateway", "the topic of running counts; it has as many partitions as the repartition topic",
			topic(func(s *Settings) *string { return &s.Topics.Live }, longestTopic)),
		row("VIDEO_CLICKS_DEAD_TOPIC_NAME", "video_clicks_dead", processor, "the dead-letter topic; it gets the records of the ingestion topic that are not likes, and as much of each unreadable record batch as could be fetched",
			topic(func(s *Settings) *string { return &s.Topics.Dead }, longestTopic)),
		row("ONE_MINUTE_AGGREGATIONS_EVENT_NAME", "live_aggregations_1", gateway, "the Socket.IO event with final counts of windows of one pane",
			text(func(s *Settings) *string { return &s.Gateway.EventNames[0] }, 100)),
		row("FIVE_MINUTE_AGGREGATIONS_EVENT_NAME", "live_aggregations_5", gateway, "the Socket.IO event with final counts of windows of five panes",
			text(func(s *Settings) *string { return &s.Gateway.EventNames[1] }, 100)),
		row("TEN_MINUTE_AGGREGATIONS_EVENT_NAME", "live_aggregations_10", gateway, "the Socket.IO event with final counts of windows of ten panes",
			text(func(s *Settings) *string { return &s.Gateway.EventNames[2] }, 100)),
	}
}

func setNewNames(s *Settings, v string) error {
	s.NewNames = strings.FieldsFunc(v, func(r rune) bool { return r == ',' || r == ' ' })
	return nil
}
