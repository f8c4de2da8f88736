package settings

import (
	"time"

	"distributed-counter/likes"
)

// Each of these groups is embedded in [Settings], and in the Config of the programs that use it. So its fields reach
// a program without being copied.

// Shared holds the settings on which the programs of one fleet agree.
type Shared struct {
	Dev            bool          // true with MODE=dev, the mode for development
	Brokers        []string      // host:port each, at least one
	Group          string        // the consumer group of the stage PARTITION; the group of COUNT has the suffix "-count"
	Topics         likes.Topics  // the names of all topics, including the internal ones
	Pane           time.Duration // length of the shortest window, whole milliseconds
	CommitInterval time.Duration // time between two transactions of the stage PARTITION
}

// Processor holds the settings of a processor's stages.
type Processor struct {
	// PeerAddr is where other processors connect to this one, to notice at once when it dies. It may be "off".
	PeerAddr string
	Standbys int      // how many other processors follow each partition
	NewNames []string // names of topics and groups that an operator has changed on purpose

	// Topics are created with these numbers. Those of other topics follow from them.
	IngestionPartitions   int // an existing topic may have more
	RepartitionPartitions int // changed only by "counter resize"
	OutputPartitions      [len(likes.Windows)]int
	Replication           int // 0 is the number of brokers, up to 3

	IngestionRetention time.Duration // how long counted likes and intents stay in Kafka
	CreateTime         bool          // the ingestion topic keeps its producers' timestamps instead of the broker's
	PublicLZ4          bool          // final counts, running counts and viewers' likes are compressed

	Grace         time.Duration // how long after its end a window stays open
	IdleAfter     time.Duration // how far the watermark of an idle partition stays behind the clock
	LiveInterval  time.Duration // average time between two transactions with running counts
	ShortInterval time.Duration // replaces both intervals while transactions are quick; 0 means never
	LiveBudget    int           // the most running counts that a partition may send per second
	BacklogBudget int           // caps LiveBudget for a partition that is behind; 0 means no cap
	DevInterval   time.Duration // time between two likes that are generated with MODE=dev

	// With 0, a timeout has its default of 6 s or 10 s, or else a value that the brokers allow.
	SessionTimeout     time.Duration // a processor that is silent for this long loses its partitions
	TransactionTimeout time.Duration // a broker aborts a transaction that is open for this long
}
