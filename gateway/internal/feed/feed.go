package feed

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/freshness"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
)

// Feed holds the newest counts of all videos. Run keeps them up to date. All other exported methods may be called at
// any time and from any goroutine.
type Feed struct {
	cfg      env
	monitor  *freshness.Monitor
	ready    chan struct{}
	pastWork chan func() // from [Feed.inTurn]

	cursor   cursor
	intake   intake
	saver    saver
	backfill backfill
	progress progress
	refill   refill
	wasAway  bool // the next session must not simply read on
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
	f := &Feed{ready: make(chan struct{}), pastWork: make(chan func())}
	f.cfg = env{Config: cfg, status: status.NewPublisher(f.notify), metrics: newMetrics()}
	f.intake = intake{cfg: &f.cfg, counts: counts.New(cfg.Pane, cfg.Store)}
	f.intake.running = f.cfg.metrics.records.WithLabelValues("running")
	f.intake.finals = f.cfg.metrics.records.WithLabelValues("final")
	f.intake.history.Store(history.New(cfg.HistoryBytes, cfg.Pane, nil, cfg.Log))
	f.saver = saver{cfg: &f.cfg, cursor: &f.cursor, intake: &f.intake, wanted: make(chan chan struct{})}
	f.backfill = backfill{cfg: &f.cfg, cursor: &f.cursor, intake: &f.intake}
	f.monitor = freshness.New(freshness.Config{
		Topics: cfg.Topics, Pane: cfg.Pane, Group: cfg.Group, CommitInterval: cfg.CommitInterval, Viewers: cfg.Viewers,
		Progress: f.cursor.progress, Settle: func(closed time.Time) time.Time { return f.History().Settle(closed) },
		Status: f.cfg.status, Log: cfg.Log,
	})
	if err := f.cfg.metrics.register(cfg.Metrics, f); err != nil {
		return nil, err
	}
	return f, nil
}

// Counts returns the newest counts of all videos.
func (f *Feed) Counts() *counts.Counts { return f.intake.counts }

// History returns the present history. Do not keep it, since another may take its place.
func (f *Feed) History() *history.History { return f.intake.history.Load() }

// View is [counts.Counts.View]. Until the function 'use' returns, the audience is not called for this video.
func (f *Feed) View(id likes.VideoID, use func(counts.Video)) error { return f.Counts().View(id, use) }

// Trending is like [counts.Counts.Trending], with the videos' present totals.
func (f *Feed) Trending(window int, now time.Time) (last, current counts.Ranking) {
	last, current = f.Counts().Trending(window, now)
	_ = f.Counts().SetTotals(last.Videos) // if the store fails, a video keeps the total of its window
	_ = f.Counts().SetTotals(current.Videos)
	return last, current
}

// Recent reports whether the window of a final count ended within the last ten panes.
func (f *Feed) Recent(final likes.Final) bool { return f.cfg.isRecent(final) }

// Status returns all that the feed says about itself, as of one moment.
func (f *Feed) Status() status.Status { return f.cfg.status.Get() }

// State returns how fresh the counts are now.
func (f *Feed) State() status.State { return f.Status().Counts }

// Includes reports whether the counts are known to include a viewer's write. It errs only toward false. Ask before
// reading the counts.
func (f *Feed) Includes(r pairs.Receipt) bool { return f.monitor.Includes(r) }

// Ready returns a channel that is closed once every partition has been read up to the end offset
// that it had when the feed started. The channel is closed before [Audience.CaughtUp] is called.
func (f *Feed) Ready() <-chan struct{} { return f.ready }

// notify passes a change of the status on.
func (f *Feed) notify(before, now *status.Status) {
	switch {
	case f.cfg.Health == nil || now.Unready == before.Unready:
	case now.Unready == "":
		f.cfg.Health.Ready()
	default:
		f.cfg.Health.NotReady(now.Unready)
	}
	if f.cfg.Changed != nil && now.Counts.Reason != before.Counts.Reason {
		f.cfg.Changed()
	}
}

// setUnready publishes why the gateway is not ready, or with "" that it is.
func (f *Feed) setUnready(why string) {
	f.cfg.status.Update(func(s *status.Status) { s.Unready = why })
}

const (
	restartPause = time.Second // the wait before a failed Kafka client is replaced
	// A repeated error is logged again only if the attempt to read ran at least this long before it failed.
	logAgain = time.Minute
)

// errBeginAgain makes the feed start reading again with a new Kafka client. It means that the id of a topic
// or its number of partitions has changed, or that the saved counts have turned out to be outdated.
var errBeginAgain = errors.New("the gateway must begin again to read counts from Kafka")

// Run reads until ctx is done. After an error, it waits, and continues where it stopped. If the topics
// have been replaced by new ones, it discards all counts and reads the new topics.
func (f *Feed) Run(ctx context.Context) {
	var watching sync.WaitGroup
	defer watching.Wait()
	watching.Go(func() { f.monitor.Run(ctx) })
	if f.cfg.BackfillDir != "" {
		watching.Go(func() { f.watchPast(ctx) })
	}
	if f.cfg.Store != nil {
		f.cfg.Store.BeforeCopy(func() { f.saver.awaitSave(ctx) })
	}
	defer f.saver.save()
	defer f.refill.running.Wait()
	f.saver.probe()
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
