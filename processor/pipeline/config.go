package pipeline

import (
	"cmp"
	"fmt"
	"log/slog"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/trace"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/count"
	"distributed-counter/processor/internal/group"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// Config configures a processor. Package settings holds its defaults and bounds. A field
// must be set unless its comment states otherwise; Standbys, Grace and IdleAfter may be 0.
type Config struct {
	// Brokers are the seed brokers, host:port.
	Brokers []string
	// Client holds extra options for every Kafka client, such as a dialer, TLS or SASL.
	// It may be empty.
	Client []kgo.Opt
	// Group is the consumer group of PARTITION; COUNT's is Group + "-count".
	Group string
	// Member names this process in logs and client ids. May be empty.
	Member string
	// AdminAddr is the address, host:port, at which this process reports its health to
	// the operators' command. May be empty.
	AdminAddr string
	// PeerAddr is where other processors connect to this one, host:port, as in
	// [group.Config]. Through these connections, they notice at once when this process
	// dies. The value "off" or "" switches the connections off.
	PeerAddr string
	// PeerNetwork replaces TCP between processors, in tests. May be nil.
	PeerNetwork group.Network
	// Standbys is how many other processors follow each partition, so that one of them
	// can take it over at once.
	Standbys int

	// NewNames lists the names of topics that an operator has changed on purpose. It may be empty.
	NewNames []string

	Topics                likes.Topics
	IngestionPartitions   int                     // of a new ingestion topic; an existing topic may have more
	RepartitionPartitions int                     // of the repartition topic; changed only by "counter resize"
	OutputPartitions      [len(likes.Windows)]int // partitions of each aggregation topic
	Replication           int                     // replicas of each topic; 0 is the number of brokers, up to 3
	IngestionRetention    time.Duration           // how long counted likes and intents stay
	// CreateTime lets the ingestion topic keep its producers' timestamps
	// instead of the broker's.
	CreateTime bool

	Pane           time.Duration // length of a pane, whole milliseconds
	Grace          time.Duration // how long after a pane's end its likes may come
	IdleAfter      time.Duration // how far a watermark trails the clock once its partition has been read to the end
	CommitInterval time.Duration // time between two transactions of PARTITION
	LiveInterval   time.Duration // average time between two transactions with running counts
	ShortInterval  time.Duration // replaces the two intervals above while transactions are quick; 0 means never
	LiveBudget     int           // the most running counts that a partition may send per second
	BacklogBudget  int           // caps LiveBudget for a partition that is behind; 0 means no cap

	// SessionTimeout is the time without a heartbeat after which the group gives a
	// member's partitions to others, and TransactionTimeout is the time after which a
	// broker aborts an open transaction. A field that is 0 means the default: 6 s
	// for the session, 10 s for the transaction. Brokers have bounds for both timeouts.
	// If the brokers refuse a default, the processor adopts a timeout that they allow.
	SessionTimeout, TransactionTimeout time.Duration

	// Keys bounds how many idempotency keys each ingestion partition remembers,
	// and for how long. Without Keys.Disk, the oldest keys are forgotten to make room, whatever Keys.Forget is.
	Keys window.KeyConfig

	// Compress makes tasks compress the repartition topic and the changelog. It is not
	// a setting: it is always true, except in tests, where franz-go's zstd fails under fake time.
	Compress bool

	// PublicLZ4 makes tasks compress final counts, running counts and the likes of viewers with lz4.
	PublicLZ4 bool

	// Memory bounds what the processor holds.
	Memory Memory

	// PartRecords is the approximate limit on the records in one transaction of a
	// publication; 0 means 25,000. It also bounds how many records a restore
	// applies at once. It is not a setting: tests use it to get small chunks, so
	// that a processor can crash between two of them.
	PartRecords int

	// KeepSums is how long the repartition topic keeps a record, at least; 0 means an
	// hour. It is not a setting: tests use it to have records deleted soon.
	KeepSums time.Duration

	// ClockWrong is how far this machine's clock is ahead of time.Now. It is not a
	// setting: tests use it to run processors of several machines in one process.
	ClockWrong time.Duration

	// Dev makes the PARTITION task of ingestion partition 0 create one like per
	// DevInterval. Without Dev, DevInterval may be 0.
	Dev         bool
	DevInterval time.Duration

	// Hold, if set, is called whenever a task starts or restarts, and before a task writes likes
	// or counts. The task waits as long as Hold returns an error that wraps state.ErrNoSpace.
	// Hold is needed only if a broker shares its disk with this process. In that case, a
	// full disk stops the writes to Kafka as well as the writes to the stores.
	Hold func() error

	// Tracer records traces of likes. May be nil.
	Tracer *trace.Tracer

	// DataDir is the folder of the stores, or "" if the stores are in memory. The processor
	// notes in this folder from which cluster and how many repartition partitions the stores were filled.
	DataDir string
	// SetAside moves the closed store of a partition to a folder that no processor uses, and returns
	// that folder. It is called for a store of another changelog. If it is nil, such a store is deleted.
	SetAside func(partition int) (folder string, err error)

	// Viewers switches the stage VIEWER on. It may be zero.
	Viewers pairs.Config
	// PairStores has the stores of VIEWER. If it is nil, they are kept in memory until Run returns.
	PairStores PairStores
	// Serve adds a handler to the server at AdminAddr. It is called once if viewers are on, and may be nil.
	Serve func(pattern string, h http.Handler)

	Stores  Stores
	Log     *slog.Logger
	Metrics prometheus.Registerer
	Health  Health
}

// Stores opens the stores of the repartition partitions. Several goroutines call
// its methods, but only one at a time for the same partition.
type Stores interface {
	// Open opens the store of a repartition partition, or creates it. For a
	// store that is damaged or of another version, the error wraps
	// state.ErrDamaged.
	Open(partition int) (state.Store, error)
	// Destroy deletes the store of a repartition partition, which must be
	// closed.
	Destroy(partition int) error
	// Partitions returns the partitions that have a store.
	Partitions() ([]int, error)
}

// PairStores has the stores of VIEWER's partitions.
type PairStores = pairstore.Stores

// NewMemoryPairStores returns stores in memory. Like a disk, they can serve one call of [Run] after another.
func NewMemoryPairStores() PairStores { return pairstore.NewMemory() }

// Health receives the health of the processor's components. Its methods are
// called by several goroutines.
type Health interface {
	// Set records the health of a component. A nil err means that the component is well.
	// Any other err is the reason why the component is not ready.
	Set(part string, err error)
	// Note records that a component is well, and attaches a remark to it.
	Note(part, note string)
}

func (c *Config) validate() error {
	v := &c.Viewers
	for _, bad := range []struct {
		wrong bool
		what  string
	}{
		{len(c.Brokers) == 0, "no brokers"},
		{c.Group == "", "no group"},
		{c.IngestionPartitions < 1, "no ingestion partitions"},
		{c.RepartitionPartitions < 1, "no repartition partitions"},
		{c.Replication < 0, "negative replication"},
		{c.Standbys < 0, "a negative number of standbys"},
		{c.Pane < time.Millisecond || c.Pane%time.Millisecond != 0,
			"Pane is not a positive whole number of milliseconds"},
		{c.Grace < 0, "a negative grace"},
		{c.IdleAfter < 0, "a negative IdleAfter"},
		{c.CommitInterval <= 0, "a commit interval that is not positive"},
		{c.LiveInterval <= 0, "an interval of running counts that is not positive"},
		{c.ShortInterval < 0, "a negative ShortInterval"},
		{c.LiveBudget < 1, "a LiveBudget below 1"},
		{c.SessionTimeout < 0, "a negative session timeout"},
		{c.TransactionTimeout < 0, "a negative transaction timeout"},
		{c.Keys.Window < time.Millisecond || c.Keys.Window > window.MaxKeyWindow,
			fmt.Sprintf("a window for idempotency keys that is not between a millisecond and %v", window.MaxKeyWindow)},
		{c.Keys.Most < 1, "Keys.Most, the limit on the number of idempotency keys, is below 1"},
		{c.PartRecords < 0 || c.PartRecords > count.PartRecords,
			fmt.Sprintf("PartRecords is %d, expected 0 to %d", c.PartRecords, count.PartRecords)},
		{c.Dev && c.DevInterval <= 0, "Dev is set, but DevInterval is not positive"},
		{v.On && (v.Intents == "" || v.Likes == "" || v.Group == "" || v.Partitions < 1),
			"viewers are on, but lack a topic, a group or partitions"},
		{v.On && c.Serve != nil && v.Secret == "" && !v.Trial,
			"COUNTER_VIEWERS is on, so set COUNTER_VIEWERS_SECRET, to the same long random text in all processors and gateways"},
		{c.Stores == nil, "no stores"},
		{c.Log == nil, "no log"},
		{c.Metrics == nil, "no metrics"},
		{c.Health == nil, "Health is nil"},
	} {
		if bad.wrong {
			return fmt.Errorf("processor configuration: %s", bad.what)
		}
	}
	return nil
}

// Memory bounds how much data a processor holds. Sizes are in bytes. If a field is zero, its default applies.
type Memory struct {
	// Fetches bounds the total size of the fetched records that wait for their tasks. Once this bound is reached,
	// records are fetched only for tasks that have nothing left to process. The default is 128 MiB.
	Fetches int64
	// Fetch bounds the compressed size of the records that one fetch returns for one partition. The default is 1 MiB.
	Fetch int32
	// KeyFetch bounds the compressed size of a fetch when a partition's idempotency keys
	// are read back from Kafka. The default is 1 MiB.
	KeyFetch int32
	// Transaction bounds the size of the keys and values that a task writes in one
	// transaction. The default is 32 MiB.
	Transaction int
	// Sums bounds the number of sums that a task of PARTITION holds between two
	// transactions. The default is [window.MaxSum].
	Sums int
	// Videos bounds the memory for videos with unpublished likes, in all tasks of
	// COUNT together. If the videos need more, they are counted in several parts. Zero means no limit.
	Videos int
	// Restore is the size of the changes that a task of COUNT collects from the changelog before it applies them
	// to its store. Large batches make a restore faster. Whatever this size is, a batch holds at least 10,000
	// records, or Config.PartRecords if that is less.
	Restore int
	// ViewerFetches and ViewerTransaction are Fetches and Transaction for VIEWER. The defaults are 32 and 2 MiB.
	ViewerFetches     int64
	ViewerTransaction int
}

func (m Memory) withDefaults() Memory {
	m.Fetches = cmp.Or(m.Fetches, 128<<20)
	m.Fetch = cmp.Or(m.Fetch, 1<<20)
	m.KeyFetch = cmp.Or(m.KeyFetch, 1<<20)
	m.Transaction = cmp.Or(m.Transaction, commit.MostTransaction)
	m.Sums = cmp.Or(m.Sums, window.MaxSum)
	m.ViewerFetches = cmp.Or(m.ViewerFetches, 32<<20)
	m.ViewerTransaction = cmp.Or(m.ViewerTransaction, 2<<20)
	return m
}

// schema describes the topics that this processor needs.
func (c *Config) schema() *schema.Config {
	return &schema.Config{
		Topics: c.Topics, IngestionPartitions: c.IngestionPartitions,
		RepartitionPartitions: c.RepartitionPartitions, OutputPartitions: c.OutputPartitions,
		Replication: c.Replication, IngestionRetention: c.IngestionRetention, CreateTime: c.CreateTime,
		Viewers: c.Viewers,
	}
}
