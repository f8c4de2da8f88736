// Package eraser carries out the requests of POST /erasures, which wait in a topic of their own.
//
// A consumer group elects one eraser. It passes all waiting videos to [erase.Videos], and then writes a mark into the
// topic. Each such round restarts COUNT's tasks, so rounds are an interval apart. The mark comes last, so a crash loses
// no request, and repeats at most the last round.
//
// queue.go says what waits, and worker.go has the order of the steps. Neither does I/O.
package eraser

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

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
	oldest prometheus.Gauge

	election *election       // nil until the topic exists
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
		oldest: auto.NewGauge(prometheus.GaugeOpts{
			Name: "likes_eraser_waiting_seconds",
			Help: "How long the oldest request of POST /erasures had waited at the elected eraser's last look; 0 if none waits.",
		}),
	}
	began := time.Now()
	for pause := firstPause; ctx.Err() == nil; pause = min(pause*3/2, longestPause, c.EraserInterval) {
		if err := e.look(ctx); err != nil && ctx.Err() == nil {
			e.Health.NotReady(err.Error())
			if time.Since(began) > longestPause { // at a common start, the processors need a moment for their topics
				e.report("the eraser cannot work, and keeps trying", err)
			}
		}
		wait.Sleep(ctx, pause)
	}
	if e.election != nil {
		e.election.leave()
	}
}

// look does what is due. It returns an error if the eraser is not ready.
func (e *eraser) look(ctx context.Context) (err error) {
	if err := ensureTopic(ctx, e.c); err != nil {
		return err
	}
	if e.election == nil {
		if e.election, err = join(ctx, e.c); err != nil {
			return err
		}
	}
	term, err := e.election.elected()
	if err != nil {
		return fmt.Errorf("join group %s: %w", Group(&e.c.Config), err)
	}
	if term == nil {
		e.oldest.Set(0)
		e.Health.Ready()
		return nil
	}
	e.work(term)
	return nil
}

func (e *eraser) work(term context.Context) {
	if term != e.term {
		e.term = term
		e.worker = &worker{site: &kafka{c: e.c}, interval: e.c.EraserInterval, now: time.Now, log: e.Log,
			rounds: func(outcome string) { e.rounds.WithLabelValues(outcome).Inc() }}
		e.Health.Ready() // the first step may be a whole round
	}
	since, err := e.worker.step(term)
	if since.IsZero() {
		e.oldest.Set(0)
	} else {
		e.oldest.Set(max(time.Since(since), 0).Seconds())
	}
	switch {
	case term.Err() != nil:
	case err != nil:
		e.Health.ReadyWith("erasures wait: " + err.Error())
		e.report("erasures wait", err)
	default:
		e.Health.Ready()
		e.reported = ""
	}
}

// report logs trouble once.
func (e *eraser) report(message string, err error) {
	if err.Error() != e.reported {
		e.reported = err.Error()
		e.Log.Warn(message, "err", err) //nolint:sloglint // each caller has one fixed text
	}
}
