// Package eraser carries out the requests of POST /erasures, which wait in a topic of their own.
//
// A consumer group elects one eraser. It passes the waiting videos to [erase.Videos], and then writes a mark into the
// topic. Each such round restarts COUNT's tasks, so an interval follows, unless the round was full. The mark comes
// last, so a crash loses no request, and repeats at most the last round.
//
// queue.go says what waits, and worker.go has the order of the steps. Neither does I/O.
package eraser

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/admin"
	"distributed-counter/internal/wait"
)

// Config configures [Run]. Only Log is required.
type Config struct {
	Log *slog.Logger
	// Health is ready while the API can store requests for this eraser. Its note says why they wait.
	Health  *admin.Check
	Metrics prometheus.Registerer
}

// The pause between two looks at the topic. It begins short, so that a start is quick.
const firstPause, longestPause = 20 * time.Millisecond, 5 * time.Second

type eraser struct {
	Config
	c      *cluster.Cluster
	rounds *prometheus.CounterVec
	// stalled is [Queue.Stalled] as of the last look; nil or zero unless this eraser is elected.
	stalled atomic.Pointer[time.Time]

	election *election       // nil at first
	term     context.Context //nolint:containedctx // tells whether the worker is of the current term
	worker   *worker
	reported string // the last trouble in the log
}

// Run carries out requests until ctx ends. It outlasts every failure, and reports each in its log and its health.
func Run(ctx context.Context, c *cluster.Cluster, cfg Config) {
	auto := promauto.With(cfg.Metrics)
	e := &eraser{Config: cfg, c: c,
		rounds: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "likes_eraser_rounds_total", Help: "Rounds in which the eraser has erased videos, by outcome: done or failed.",
		}, []string{"outcome"}),
	}
	auto.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "likes_eraser_waiting_seconds",
		Help: "How long requests of POST /erasures have waited while no round has ended; 0 if none waits.",
	}, e.waited)
	began := time.Now()
	for pause := firstPause; ctx.Err() == nil; pause = min(pause*3/2, longestPause, c.EraserInterval) {
		if err := e.look(ctx); err != nil && ctx.Err() == nil {
			e.Health.NotReady(err.Error())
			if time.Since(began) > longestPause { // at a common start, the processors need a moment for their topics
				e.report("the eraser cannot work, and keeps trying", err)
				e.showUp(ctx, err)
			}
		}
		wait.Sleep(ctx, pause)
	}
	if e.election != nil {
		e.election.leave()
	}
}

// waited is computed at each scrape, so that it also grows during a round that hangs.
func (e *eraser) waited() float64 {
	since := e.stalled.Load()
	if since == nil || since.IsZero() {
		return 0
	}
	return max(time.Since(*since), 0).Seconds()
}

// showUp joins the group after Kafka has refused the topic of erasures, so that "counter status" learns of the eraser
// and its trouble. A client joins only for a topic that exists, so another one stands in.
func (e *eraser) showUp(ctx context.Context, trouble error) {
	if answer, ok := errors.AsType[*kerr.Error](trouble); ok && !answer.Retriable && e.election == nil {
		e.election, _ = join(ctx, e.c, e.c.Topics.Dead, e.reported) // the next look tries again
	}
}

// look does what is due. It returns an error if the eraser is not ready.
func (e *eraser) look(ctx context.Context) (err error) {
	if err := ensureTopic(ctx, e.c, e.Log); err != nil {
		return err
	}
	if e.election != nil && e.election.topic != e.c.Topics.Erasures {
		e.election.leave()
		e.election, e.reported = nil, ""
	}
	if e.election == nil {
		if e.election, err = join(ctx, e.c, e.c.Topics.Erasures, ""); err != nil {
			return err
		}
	}
	term, err := e.election.elected()
	if err != nil {
		return fmt.Errorf("join group %s: %w", Group(&e.c.Config), err)
	}
	if term == nil {
		e.stalled.Store(nil)
		e.ready()
		return nil
	}
	e.work(term)
	return nil
}

func (e *eraser) work(term context.Context) {
	if term != e.term {
		e.term = term
		e.worker = &worker{site: &kafka{c: e.c}, interval: e.c.EraserInterval, now: time.Now, log: e.Log,
			rounds:  func(outcome string) { e.rounds.WithLabelValues(outcome).Inc() },
			stalled: func(since time.Time) { e.stalled.Store(&since) }}
		e.Health.Ready() // the first step may be a whole round
	}
	err := e.worker.step(term)
	switch {
	case term.Err() != nil:
	case err != nil:
		e.Health.ReadyWith("erasures wait: " + err.Error())
		e.report("erasures wait", err)
	default:
		e.ready()
	}
}

// ready ends the report of any trouble.
func (e *eraser) ready() {
	e.Health.Ready()
	e.reported = ""
	e.election.state("")
}

// report logs trouble once, and states it in the group.
func (e *eraser) report(message string, err error) {
	if err.Error() != e.reported {
		e.reported = err.Error()
		e.Log.Warn(message, "err", err) //nolint:sloglint // each caller has one fixed text
	}
	if e.election != nil {
		e.election.state(e.reported)
	}
}
