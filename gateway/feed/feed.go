package feed

import (
	"context"
	"errors"
	"fmt"
	"hash/maphash"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/kv"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/trace"
	"distributed-counter/internal/wait"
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
	// and viewers would get no counts instead of old counts.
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
}

// Feed holds the newest counts of all videos. Run keeps them up to date. All other
// methods may be called at any time and from any goroutine.
type Feed struct {
	cfg      Config
	metrics  *metrics
	values   *table
	boards   [len(likes.Windows)]board
	allTime  allTime
	history  *history.History
	erasures erasures

	created time.Time
	ready   chan struct{} // closed when the feed has caught up for the first time

	filling   atomic.Bool // the past is being read
	unsavable atomic.Bool // saving.failed, for the metrics

	mu        sync.Mutex // guards the fields freshness, receipts, failure and next
	freshness freshness
	receipts  receipts
	failure   error   // why Kafka did not answer
	next      offsets // the next record to read of each partition; written by Run alone

	// Only Run uses the rest.
	layout   layout              // the topics from which the counts in f.values were read
	epochs   map[partition]int32 // the leader epoch of the last record read of each partition
	caughtUp bool                // written with mu held, so that others may read it too
	progress progress
	changes  changes
	past     past
	saving   saving
	decoder  likes.Decoder
}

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
	if cfg.Health == nil {
		cfg.Health = noHealth{}
	}
	f := &Feed{cfg: cfg, values: newTable(cfg.Store), created: time.Now(), ready: make(chan struct{}),
		next: make(offsets), freshness: freshness{pace: pace(cfg.CommitInterval)},
		history: history.New(cfg.HistoryBytes, cfg.Pane, kv.DiskOf(cfg.Store), cfg.Log)}
	f.erasures.seed = maphash.MakeSeed()
	m, err := newMetrics(cfg.Metrics, f)
	if err != nil {
		return nil, err
	}
	f.metrics = m
	return f, nil
}

type noHealth struct{}

func (noHealth) Ready()          {}
func (noHealth) NotReady(string) {}

const (
	restartPause = time.Second // the wait before a failed Kafka client is replaced
	// A repeated error is logged again only if the attempt to read ran at least this long before it failed.
	logAgain = time.Minute
)

// Run reads until ctx is done, and then returns nil. After an error of Kafka, Run waits,
// and continues where it stopped. If the topics have been replaced by new ones, Run
// discards all counts and reads the new topics. The package's documentation says when the history is kept.
func (f *Feed) Run(ctx context.Context) error {
	var watching sync.WaitGroup
	defer watching.Wait()
	watching.Go(func() { f.watchState(ctx) })
	defer f.save()
	logged := "" // the last failure that was logged; it is not logged again while it persists
	for ctx.Err() == nil {
		began := time.Now()
		err := f.session(ctx)
		if err == nil || ctx.Err() != nil {
			continue
		}
		if time.Since(began) >= logAgain {
			logged = ""
		}
		if what := sameFailure(err); what != logged && !errors.Is(err, errBeginAgain) {
			logged = what
			f.cfg.Log.Warn("cannot read counts; trying again", "err", err)
		}
		wait.Sleep(ctx, restartPause)
	}
	return nil
}

// sameFailure returns a text that is equal for failures of the same kind. For an error from
// Kafka, the text is only Kafka's message. The partition is left out, since it may differ from
// one attempt to the next. For any other error, sameFailure returns the error's whole text.
func sameFailure(err error) string {
	if answer := (*kerr.Error)(nil); errors.As(err, &answer) {
		return answer.Message
	}
	return err.Error()
}

// Ready returns a channel that is closed once every partition has been read up to the end offset
// that it had when the feed started. The channel is closed before [Audience.CaughtUp] is called.
func (f *Feed) Ready() <-chan struct{} { return f.ready }

// View calls the function 'use' with the counts of a video. Until that function returns, the counts
// do not change and the audience is not called for this video. The function must not block, and
// must not call the feed. If the store fails, View returns the error without calling the function.
func (f *Feed) View(id likes.VideoID, use func(Video)) error {
	return f.values.view(id, func(v *values) { use(v.video(id)) })
}

// Video returns the counts of a video, or the zero Video if it has none. It returns any error from the store.
func (f *Feed) Video(id likes.VideoID) (Video, error) {
	var v Video
	err := f.View(id, func(current Video) { v = current })
	return v, err
}

// Total returns [Video.Total] of a video, or any error from the store.
func (f *Feed) Total(id likes.VideoID) (total int64, err error) {
	err = f.values.view(id, func(v *values) {
		if total = v.total; !v.live {
			video := v.video(id)
			total = video.Total()
		}
	})
	return total, err
}

// Videos returns the number of videos that have counts. With a store, this number is a few seconds old.
func (f *Feed) Videos() int { return f.values.len() }
