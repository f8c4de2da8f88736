package feed

import (
	"log/slog"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/trace"
	"distributed-counter/likes"
)

// Audience receives the changes, one call at a time. If several changes of a video were read at once, the outdated
// ones are left out, so that a slow audience catches up. The audience then receives the newest running counts,
// every recent final count (see [Feed.Recent]), and the newest of the older final counts for each window length.
//
// While Running or Final is called for a video, the counts of this video do not change, and no
// [Feed.View] of it runs. So the audience can safely send counts to a client from within [Feed.View]: these
// counts are never older than any counts that Running or Final has already sent.
// Running and Final must not block, and must not call the feed for this video.
type Audience interface {
	// Running receives the running counts and the total of a video. It returns the number of clients to which it
	// sends these counts.
	Running(likes.RunningCounts) (clients int)
	// Final receives a final count; window is an index of likes.Windows.
	Final(window int, f likes.Final)
	// CaughtUp is called when the feed has read everything that was published before its
	// start. Calls of Running and Final follow. CaughtUp is called again after the topics
	// have been replaced by new ones. CaughtUp may call [Feed.View] for any video.
	CaughtUp()
}

// Health receives the readiness of the feed. *admin.Check implements it.
type Health interface {
	Ready()
	NotReady(reason string)
}

// Config configures a Feed. Audience and Pane are required.
type Config struct {
	// Brokers are the Kafka brokers to connect to first, host:port each.
	Brokers []string
	Topics  likes.Topics
	// Pane is the length of the shortest window, in whole milliseconds.
	Pane     time.Duration
	Audience Audience
	// Health may be nil. Once the feed is ready, it stays ready even while Kafka is
	// unreachable. Otherwise all gateways would become unready at the same time,
	// and clients would get no counts instead of old counts.
	Health Health
	// Changed, if not nil, is called when the field Stale or Reason of [Feed.State] has changed. It must not block.
	Changed func()
	// Group is the consumer group of the processors, whose committed offsets show whether the processors
	// keep up. If Group is empty, counts are not marked as stale when processors fall behind.
	Group string
	// CommitInterval is that of the processors. It may be 0 if they commit twice a second or more often.
	CommitInterval time.Duration
	// Viewers names the topic and the group of VIEWER. If it is on, intents that wait make the counts stale.
	Viewers pairs.Config
	// Log receives lines for operators, for example when the feed waits for Kafka, when it
	// is ready, and when counts become stale. The feed never logs a line per record.
	Log     *slog.Logger
	Metrics prometheus.Registerer // nil: not registered
	Tracer  *trace.Tracer         // records traces of likes; may be nil
	// Kafka holds more options for the client: a dialer, TLS, SASL, hooks.
	Kafka []kgo.Opt
	// HistoryBytes bounds the size of the history, in memory or in the store; if it is 0, there is no history.
	// A gateway's folder may grant more.
	HistoryBytes int
	// Store keeps all counts that have not changed in the last seconds. If Store is
	// nil, all counts stay in memory.
	Store kv.Store
	// BackfillDir is where the feed looks for the file of "counter backfill". It is the Store's folder, or empty.
	BackfillDir string
}

// env is what all parts of a feed share.
type env struct {
	Config

	status  *status.Publisher
	metrics *metrics
}

func (c *Config) topics() []string {
	return append([]string{c.Topics.Live}, c.Topics.Aggregations[:]...)
}

// window returns the index in likes.Windows of a partition's final counts, or -1 for running counts.
func (c *Config) window(at kclient.Partition) int {
	return slices.Index(c.Topics.Aggregations[:], at.Topic)
}
