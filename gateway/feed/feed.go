package feed

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/freshness"
	"distributed-counter/gateway/internal/ranker"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/gateway/internal/tail"
	"distributed-counter/internal/format/pairs"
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
	// HistoryBytes bounds the size of [Feed.History], in memory or in the store; if it is 0, there is no history.
	// A gateway's folder may grant more.
	HistoryBytes int
	// Store keeps all counts that have not changed in the last seconds. If Store is
	// nil, all counts stay in memory.
	Store Store
	// BackfillDir is where the feed looks for the file of "counter backfill". It is the Store's folder, or empty.
	BackfillDir string
}

// Feed holds the newest counts of all videos. Run keeps them up to date. All other
// methods may be called at any time and from any goroutine.
type Feed struct {
	rankable
	cfg    Config
	tail   *tail.Tail
	status *status.Publisher
}

// rankable makes a Feed a [ranker.Source].
type rankable = ranker.Handle

// New returns a Feed. It holds no counts until Run has read some.
func New(cfg Config) (*Feed, error) {
	if cfg.Audience == nil {
		return nil, errors.New("feed: Config.Audience must not be nil")
	}
	if cfg.Pane < time.Millisecond {
		return nil, fmt.Errorf("feed: Config.Pane is %v, expected a millisecond or more", cfg.Pane)
	}
	if cfg.Log == nil {
		cfg.Log = slog.New(slog.DiscardHandler)
	}
	f, m := &Feed{cfg: cfg}, newMetrics()
	f.status = status.NewPublisher(f.notify)
	f.tail = tail.New(tail.Config{
		Config: freshness.Config{
			Topics: cfg.Topics, Pane: cfg.Pane, Group: cfg.Group, CommitInterval: cfg.CommitInterval,
			Viewers: cfg.Viewers, Status: f.status, Log: cfg.Log,
		},
		Brokers: cfg.Brokers, Kafka: cfg.Kafka, Audience: cfg.Audience, HistoryBytes: cfg.HistoryBytes,
		Disk: kv.DiskOf(cfg.Store), Metrics: m.Metrics, Tracer: cfg.Tracer, BackfillDir: cfg.BackfillDir,
	})
	f.rankable = ranker.HandleOf(f.tail)
	if err := m.register(cfg.Metrics, f); err != nil {
		return nil, err
	}
	return f, nil
}

// Run reads until ctx is done, and then returns nil. After an error of Kafka, Run waits,
// and continues where it stopped. If the topics have been replaced by new ones, Run
// discards all counts and reads the new topics. The package's documentation says when the history is kept.
func (f *Feed) Run(ctx context.Context) error {
	f.tail.Run(ctx)
	return nil
}

// Ready returns a channel that is closed once every partition has been read up to the end offset
// that it had when the feed started. The channel is closed before [Audience.CaughtUp] is called.
func (f *Feed) Ready() <-chan struct{} { return f.tail.Ready() }

// Store keeps rows outside of memory, with the methods Get, Write and Clear. Its counts are a copy of what is
// in Kafka, but its history outlasts the retention of the topics.
type Store = kv.Store

// Scanner is a Store that can list its rows. With any other Store, [Feed.MostLiked] fails, [Feed.AllTime] may be
// too short, and rows of format 1 are cleared.
type Scanner = kv.Scanner

// Row is a Key and a Value in a Store. Writing a Row whose Value is nil deletes the row.
type Row = kv.Row
