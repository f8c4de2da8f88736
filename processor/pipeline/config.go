package pipeline

import (
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/trace"
	"distributed-counter/likes"
	"distributed-counter/processor/group"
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

	Topics                likes.Topics
	IngestionPartitions   int                     // of a new ingestion topic; an existing topic may have more
	RepartitionPartitions int                     // of the repartition topic; changed only by "counter resize"
	OutputPartitions      [len(likes.Windows)]int // partitions of each aggregation topic
	Replication           int                     // replicas of each topic; with 3 or more, min.insync.replicas is 2
	IngestionRetention    time.Duration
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

	// SessionTimeout is the time without a heartbeat after which the group gives a
	// member's partitions to others, and TransactionTimeout is the time after which a
	// broker aborts an open transaction. A field that is 0 means the default: 6 s
	// for the session, 10 s for the transaction. Brokers have bounds for both timeouts.
	// If the brokers refuse a default, the processor adopts a timeout that they allow.
	SessionTimeout, TransactionTimeout time.Duration

	// Keys bounds how many idempotency keys each ingestion partition remembers,
	// and for how long.
	Keys window.KeyConfig

	// Compress makes tasks compress the repartition topic and the changelog. It is not
	// a setting: it is always true, except in tests, where franz-go's zstd fails under fake time.
	Compress bool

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

	adopted  *adoptedTimeouts
	throttle *throttle // a hook of all clients
	lifetime kgo.Opt   // gives all clients one context; canceling that context makes their requests fail at once

	// DataDir is the folder of the stores, or "" if the stores are in memory. The processor
	// notes in this folder from which cluster and how many repartition partitions the stores were filled.
	DataDir string
	// SetAside moves the closed store of a partition to a folder that no processor uses, and returns
	// that folder. It is called for a store of another changelog. If it is nil, such a store is deleted.
	SetAside func(partition int) (folder string, err error)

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
	for _, bad := range []struct {
		wrong bool
		what  string
	}{
		{len(c.Brokers) == 0, "no brokers"},
		{c.Group == "", "no group"},
		{c.IngestionPartitions < 1, "no ingestion partitions"},
		{c.RepartitionPartitions < 1, "no repartition partitions"},
		{c.Replication < 1, "replication below 1"},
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
		{c.PartRecords < 0 || c.PartRecords > partRecords,
			fmt.Sprintf("PartRecords is %d, expected 0 to %d", c.PartRecords, partRecords)},
		{c.Dev && c.DevInterval <= 0, "Dev is set, but DevInterval is not positive"},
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

// These bounds need no setting. [Config] can override transactionTimeout and
// sessionTimeout.
const (
	// transactionTimeout matters only for a transaction whose owner is gone and
	// has not been fenced.
	transactionTimeout = 10 * time.Second
	// commitTimeout bounds a transaction from its first record to its end. If it
	// has not ended by then, its outcome is unknown.
	commitTimeout = transactionTimeout
	// requestTimeout bounds the initialization of a producer id, and every other
	// single request that has no limit of its own.
	requestTimeout = 10 * time.Second
	// fetchWait is how long a broker may wait for records before it answers a
	// fetch with none. A new task may have to wait that long for its first records,
	// since a fetch that is already under way does not include the task's partition.
	fetchWait = 200 * time.Millisecond
	// handOverTimeout bounds how long a task goes on working after SIGTERM, or after the
	// group has given its partition to another process. The task stops earlier if its
	// successor fences it. It stops at once if there is no other process that could take over.
	handOverTimeout = time.Second
	// stopTimeout bounds a clean stop.
	stopTimeout = 10 * time.Second
	// abandonAfter is how long a clean stop waits for Kafka. Then all requests fail, so
	// that tasks have time to close their stores, even if brokers hang.
	abandonAfter = stopTimeout - handOverTimeout
	// lastCommitTimeout takes the place of commitTimeout during a hand-over. With the longer
	// commitTimeout, a task could still be waiting for its last transaction when stopTimeout expires.
	lastCommitTimeout = stopTimeout - 2*handOverTimeout
	// sessionTimeout is the shortest session timeout that brokers accept by default.
	sessionTimeout    = 6 * time.Second
	heartbeatInterval = time.Second
	// rebalanceTimeout bounds how long a rebalance waits for a member that does
	// not join it. Nothing slow runs in a group callback, so a live member joins
	// at its next heartbeat. rebalanceTimeout also bounds how long a join that is
	// under way can delay the end of a process.
	rebalanceTimeout = sessionTimeout
	// metadataMaxAge bounds how long a new partition goes unnoticed.
	metadataMaxAge = 10 * time.Second
	// partRecords is the approximate limit on the records in one transaction of a
	// publication, unless Config.PartRecords sets a lower limit.
	partRecords = 25_000
	// keepSums is how long the repartition topic keeps a record, at least, unless
	// Config.KeepSums is set. It is longer than unusedStoreAfter, the time after which a running
	// processor deletes an unused store. So if a task begins with a store that is not yet deleted,
	// the topic still has all records that the task needs to replay.
	keepSums = time.Hour
	// maxDuePanes is the number of due panes at which COUNT stops folding until it has
	// published some of them. So a backlog of hours waits in Kafka, not in memory.
	//
	// The limit also matters at a takeover. A partition's new leader publishes nothing until it has
	// folded everything that its predecessor may have folded. Otherwise the new leader's running
	// counts could be lower than those of its predecessor. Once maxDuePanes
	// panes are due, the new leader has folded enough and may publish: its predecessor obeyed the
	// same limit, and so cannot have folded beyond that point.
	maxDuePanes = 3
	// againInterval is the least time between two restarts of a task after interruptions. Each attempt fences
	// and restores, which costs the brokers work.
	againInterval = 2 * time.Second
	// minBackoff and maxBackoff bound the pause before a failed request is sent again.
	minBackoff = 50 * time.Millisecond
	maxBackoff = 2 * time.Second
	// endsInterval is the time between two requests for the end offsets of the
	// partitions that tasks read.
	endsInterval = time.Second
	// topicsInterval is the time between two checks of the settings of the topics.
	topicsInterval = time.Minute
	// offsetsInterval is the time between two commits of the group's offsets while
	// the offsets change. Tools that measure lag read the offsets, and gateways use them to decide
	// whether counts are fresh. Unchanged offsets are committed again after offsetsAgain, in
	// case they were reset.
	offsetsInterval = 500 * time.Millisecond
	offsetsAgain    = 5 * time.Second
	// unusedStoreAfter is how long a store without a task is kept.
	unusedStoreAfter = 10 * time.Minute
)
