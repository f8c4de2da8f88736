// Package freshness finds out up to when a gateway's counts and its history are complete, from the offsets of all
// stages. All that it learns from the feed is how far that has read, and when Kafka fails.
//
// A sampler asks Kafka, two judges without a clock or I/O weigh the samples, and the [Monitor] publishes what they say.
package freshness

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
)

const (
	// hiddenAfter is how long the offsets of the processors must be invisible before a log line
	// reports it. The delay is needed because processors have no offsets before their first commit.
	hiddenAfter = 30 * time.Second
	// warnAgain is the least time between two warnings that counts are stale for the same reason.
	warnAgain = time.Minute
)

// errSlow is why Kafka counts as away while no request has failed.
var errSlow = errors.New("no answer for seconds")

// Progress is how far the feed has come. Its maps are not changed afterwards.
type Progress struct {
	Read     kclient.Offsets // clients have been told all counts before these offsets
	History  kclient.Offsets // the history has all final counts before these
	CaughtUp bool
}

// Config configures a Monitor. The first five fields are as in feed.Config, and the others are required.
type Config struct {
	Topics         likes.Topics
	Pane           time.Duration
	Group          string
	CommitInterval time.Duration
	Viewers        pairs.Config

	Progress func() Progress
	// Settle is told that the history has all panes before an instant, and returns up to when its sums include them.
	Settle func(time.Time) time.Time
	Status *status.Publisher
	Log    *slog.Logger
}

// Monitor keeps the freshness in a gateway's status up to date. It is safe for concurrent use.
type Monitor struct {
	cfg     Config
	counted atomic.Pointer[handled]

	mu       sync.Mutex // guards the rest; held while the status is updated
	counts   judge
	history  historyJudge
	receipts receipts
	failure  error // why Kafka did not answer
	fileDue  bool  // the history lacks the likes in the file of a backfill
}

// New returns a Monitor that knows nothing yet.
func New(cfg Config) *Monitor {
	m := &Monitor{cfg: cfg}
	m.Forget()
	return m
}

// update makes a change, and publishes what follows from it and from the time.
func (m *Monitor) update(change func()) {
	m.mu.Lock()
	defer m.mu.Unlock()
	change()
	now := time.Now()
	counts := m.counts.state(now)
	history := m.history.state(counts)
	if m.fileDue && !history.Stale {
		history.Stale = true
		history.Reason = status.GatewayBehind
	}
	if !history.AsOf.IsZero() {
		history.AsOf = m.cfg.Settle(history.AsOf)
	}
	m.counted.Store(new(m.receipts.counted))
	m.cfg.Status.Update(func(s *status.Status) {
		s.Counts, s.History, s.HistoryRead, s.KafkaUp = counts, history, m.history.readUpTo, m.counts.answers(now)
	})
}

// Forget takes back all that was said, before the counts are read anew. [Monitor.Observe] must not be running.
func (m *Monitor) Forget() {
	m.update(func() {
		m.counts = judge{intervals: intervals(m.cfg.CommitInterval)}
		m.history, m.receipts = historyJudge{pane: m.cfg.Pane}, receipts{}
	})
}

// ForgetHistory takes back what was said of the history. Progress must already describe the one that replaces it.
func (m *Monitor) ForgetHistory() {
	m.update(func() { m.history = historyJudge{pane: m.cfg.Pane} })
}

// SetFileDue notes whether the file of a backfill is still to be read. The history is stale meanwhile.
func (m *Monitor) SetFileDue(due bool) {
	m.update(func() { m.fileDue = due })
}

// Includes reports whether the counts are known to include a viewer's write.
func (m *Monitor) Includes(r pairs.Receipt) bool {
	return m.counted.Load().has(kclient.PartitionIn(m.cfg.Viewers.Intents, r.Partition), r)
}

// Failed notes why a request has failed. If a topic is missing, Kafka still counts as reachable.
func (m *Monitor) Failed(err error) {
	m.update(func() {
		if errors.Is(err, kerr.UnknownTopicOrPartition) {
			m.counts.answeredOnly(time.Now())
			return
		}
		m.counts.failed()
		m.failure = err
	})
}

func (m *Monitor) add(s sample) {
	m.update(func() {
		s.kept = m.cfg.Progress().History // under the lock, so that no older progress outlasts ForgetHistory
		m.counts.add(s)
		m.history.add(s, &m.counts)
		m.receipts.add(s)
		m.failure = nil
	})
}

// Observe takes samples of Kafka's offsets until ctx is done. The samples show how fresh the counts are.
func (m *Monitor) Observe(ctx context.Context, kafka *kadm.Client) {
	m.update(func() { m.receipts = receipts{} }) // Kafka may have lost records since the last sample
	sampler := sampler{&m.cfg, kafka}
	var since time.Time // when the offsets of the processors became hidden
	logged := false
	var last observation
	for {
		at := time.Now()
		l, err := sampler.nextSample(ctx, last)
		if ctx.Err() != nil {
			return
		}
		last = l
		if err != nil {
			last = observation{}
			m.Failed(err)
		} else {
			m.add(l.sample)
			switch {
			case l.hidden == nil:
				since, logged = time.Time{}, false
			case since.IsZero():
				since = at
			case !logged && at.Sub(since) >= hiddenAfter:
				logged = true
				m.cfg.Log.Warn("cannot see whether processors keep up: if they fall behind, counts may not be marked as stale",
					"err", l.hidden)
			}
		}
		pause := intervals(m.cfg.CommitInterval).sample()
		if last.repeats >= restAfter {
			pause *= 2
		}
		if !wait.Sleep(ctx, pause) {
			return
		}
	}
}

// Run lets counts become stale as time passes, and logs their state, until ctx is done.
func (m *Monitor) Run(ctx context.Context) {
	logged, warned := m.cfg.Status.Get().Counts, make(map[status.Reason]time.Time)
	for wait.Sleep(ctx, intervals(m.cfg.CommitInterval).sample()/2) {
		m.update(func() {})
		now := m.cfg.Status.Get().Counts
		// A slow broker changes the state every few seconds. A change that is left out is logged later, if it lasts.
		if now.Reason == logged.Reason || time.Since(warned[now.Reason]) < warnAgain {
			continue
		}
		if now.Stale && !now.AsOf.IsZero() {
			warned[now.Reason] = time.Now()
		}
		m.logState(logged, now)
		logged = now
	}
}

// logState logs a change of the state. It logs nothing while State.AsOf is still zero.
func (m *Monitor) logState(before, now status.State) {
	m.mu.Lock()
	failure, intentsWait := cmp.Or(m.failure, errSlow), m.counts.intentsWait()
	runningWait := m.counts.runningWait
	m.mu.Unlock()
	if now.AsOf.IsZero() {
		return
	}
	log := m.cfg.Log.With("as_of", now.AsOf.UTC())
	if before.Reason == status.KafkaAway && !before.AsOf.IsZero() { // only if the start of the outage was logged
		log.Info("Kafka answers again")
	}
	switch {
	case now.Reason == status.KafkaAway:
		log.Warn("counts are stale: Kafka does not answer", "err", failure)
	case now.Reason == status.ProcessorsAway && intentsWait:
		log.Warn("counts are stale: viewers' likes wait for the stage VIEWER", "group", m.cfg.Viewers.Group)
	case now.Reason == status.ProcessorsAway && runningWait:
		log.Warn("counts are stale: running counts wait for their turn", "remedy", offsetmeta.WaitRemedy)
	case now.Reason == status.ProcessorsAway:
		log.Warn("counts are stale: processors are stopped or have fallen behind")
	case now.Reason == status.GatewayBehind:
		log.Warn("counts are stale: this gateway has not yet read all counts")
	case !now.Stale && !before.AsOf.IsZero():
		log.Info("counts are fresh again")
	}
}
