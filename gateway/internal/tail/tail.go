// Package tail reads the topics of counts into a gateway's counts and history, and saves both with their offsets.
//
// One goroutine does all of that, so a save always has every record before its offsets. Its parts are:
//
//	cursor    owns the offsets, and says in which phase the reading is
//	intake    turns a record into counts, history and a change for the audience
//	saver     writes the disk, and says what the disk holds
//	backfill  reads, with a second client, the final counts that only the history lacks
//
// A bad disk costs only new history. While it refuses writes, the counts stay in memory, and the cursor remembers what
// the history has missed. While it cannot be opened, a history in memory stands in for its own.
package tail

import (
	"context"
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/freshness"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/trace"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
)

// Audience is as in package feed.
type Audience interface {
	Running(likes.RunningCounts) (clients int)
	Final(window int, f likes.Final)
	CaughtUp()
}

// Metrics are those that a Tail updates.
type Metrics struct {
	Records *prometheus.CounterVec // by kind
	Foreign prometheus.Counter
	Age     prometheus.Histogram
}

// Config configures a Tail. Fields that feed.Config has too mean the same.
type Config struct {
	freshness.Config // without its functions, which are the Tail's

	Brokers      []string
	Kafka        []kgo.Opt
	Audience     Audience
	HistoryBytes int
	Disk         *kv.Disk // may be nil
	BackfillDir  string
	Metrics      Metrics
	Tracer       *trace.Tracer
}

func (c *Config) topics() []string {
	return append([]string{c.Topics.Live}, c.Topics.Aggregations[:]...)
}

// window returns the index in likes.Windows of a partition's final counts, or -1 for running counts.
func (c *Config) window(at kclient.Partition) int {
	return slices.Index(c.Topics.Aggregations[:], at.Topic)
}

// Tail follows the topics of counts. Its exported methods may be called from any goroutine.
type Tail struct {
	cfg      Config
	monitor  *freshness.Monitor
	ready    chan struct{}
	pastWork chan func() // from [Tail.inTurn]

	cursor   cursor
	intake   intake
	saver    saver
	backfill backfill
	progress progress
}

// New returns a Tail. It has no counts until Run has read some.
func New(cfg Config) *Tail {
	t := &Tail{cfg: cfg, ready: make(chan struct{}), pastWork: make(chan func())}
	t.intake = intake{cfg: &t.cfg, counts: counts.New(cfg.Pane, cfg.Disk)}
	t.intake.running = cfg.Metrics.Records.WithLabelValues("running")
	t.intake.finals = cfg.Metrics.Records.WithLabelValues("final")
	t.intake.history.Store(history.New(cfg.HistoryBytes, cfg.Pane, nil, cfg.Log))
	t.saver = saver{cfg: &t.cfg, cursor: &t.cursor, intake: &t.intake, wanted: make(chan chan struct{})}
	t.backfill = backfill{cfg: &t.cfg, cursor: &t.cursor, intake: &t.intake}
	cfg.Progress = t.cursor.progress
	cfg.Settle = func(closed time.Time) time.Time { return t.History().Settle(closed) }
	t.monitor = freshness.New(cfg.Config)
	return t
}

// Counts returns the newest counts of all videos.
func (t *Tail) Counts() *counts.Counts { return t.intake.counts }

// History returns the present history. Do not keep it, since another may take its place.
func (t *Tail) History() *history.History { return t.intake.history.Load() }

// Includes reports whether the counts are known to include a viewer's write.
func (t *Tail) Includes(r pairs.Receipt) bool { return t.monitor.Includes(r) }

// Ready returns a channel that is closed when the Tail has caught up for the first time.
func (t *Tail) Ready() <-chan struct{} { return t.ready }

// setUnready publishes why the gateway is not ready, or with "" that it is.
func (t *Tail) setUnready(why string) {
	t.cfg.Status.Update(func(s *status.Status) { s.Unready = why })
}

const (
	restartPause = time.Second // the wait before a failed Kafka client is replaced
	// A repeated error is logged again only if the attempt to read ran at least this long before it failed.
	logAgain = time.Minute
)

// errBeginAgain makes the feed start reading again with a new Kafka client. It means that the id of a topic
// or its number of partitions has changed, or that the saved counts have turned out to be outdated.
var errBeginAgain = errors.New("the gateway must begin again to read counts from Kafka")

// Run reads until ctx is done. After an error, it waits, and continues where it stopped.
func (t *Tail) Run(ctx context.Context) {
	var watching sync.WaitGroup
	defer watching.Wait()
	watching.Go(func() { t.monitor.Run(ctx) })
	if t.cfg.BackfillDir != "" {
		watching.Go(func() { t.watchPast(ctx) })
	}
	if t.cfg.Disk != nil {
		t.cfg.Disk.BeforeCopy(func() { t.saver.awaitSave(ctx) })
	}
	defer t.saver.save()
	t.saver.probe()
	logged := "" // the last failure that was logged; it is not logged again while it persists
	for ctx.Err() == nil {
		began := time.Now()
		err := t.session(ctx)
		if err == nil || ctx.Err() != nil {
			continue
		}
		if time.Since(began) >= logAgain {
			logged = ""
		}
		if what := sameFailure(err); what != logged && !errors.Is(err, errBeginAgain) {
			logged = what
			t.cfg.Log.Warn("cannot read counts; trying again", "err", err)
		}
		wait.Sleep(ctx, restartPause)
	}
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
