package eraser

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"time"
)

// site is all that a [worker] does to a fleet.
type site interface {
	read(ctx context.Context) (*Queue, error)
	// layout names the topic that has the counts, which a resize replaces. It fails while no round may run.
	layout(ctx context.Context) (string, error)
	// room returns how many videos a round may have, so that it ends in time.
	room(ctx context.Context) (int, error)
	erase(ctx context.Context, videos []string) error
	mark(ctx context.Context, through map[int32]string) error
	delete(ctx context.Context, before map[int32]int64) error
}

// worker carries out requests while its eraser is the elected one. All that it must not forget is in the topic, so it
// can end at any step.
type worker struct {
	site     site
	interval time.Duration
	now      func() time.Time
	log      *slog.Logger
	rounds   func(outcome string)
	stalled  func(since time.Time) // gets [Queue.Stalled]

	notBefore time.Time // of the next round; zero until the queue was read
	failure   error     // of the last round
	tidied    *Queue    // the last queue whose obsolete records were to be deleted
}

// step runs a round if one is due. It returns what keeps the requests from being carried out.
func (w *worker) step(ctx context.Context) error {
	q, err := w.site.read(ctx)
	if err != nil {
		return err
	}
	w.tidy(ctx, q)
	now := w.now()
	if w.notBefore.IsZero() { // a clock that differs from the brokers' delays it by at most an interval
		w.notBefore = now.Add(w.interval - min(max(now.Sub(q.lastRound), 0), w.interval))
	}
	since := q.Stalled()
	w.stalled(since)
	switch {
	case since.IsZero():
		return nil
	case now.Before(w.notBefore):
		return w.failure
	}
	layout, err := w.site.layout(ctx)
	if err != nil {
		return err
	}
	room, err := w.site.room(ctx)
	if err != nil {
		return err
	}
	r := q.next(room)
	w.log.Info("a round of erasures begins", "videos", len(r.videos))
	err = w.run(ctx, r, layout)
	// A round that fails may have restarted COUNT's tasks too.
	w.notBefore = w.now().Add(w.interval)
	if err != nil {
		w.rounds("failed")
		w.failure = fmt.Errorf("the last round has failed, and will be repeated: %w", err)
		return w.failure
	}
	w.rounds("done")
	w.failure = nil
	if r.full { // a rest gathers requests for the next round, which has them already
		w.notBefore = w.now()
	}
	w.log.Info("a round of erasures is done", "videos", len(r.videos), "took", w.now().Sub(now))
	return nil
}

func (w *worker) run(ctx context.Context, r round, layout string) error {
	if err := w.site.erase(ctx, r.videos); err != nil {
		return err
	}
	// What has begun meanwhile may bring the videos back, and a resize may have moved them out of the round's sight.
	after, err := w.site.layout(ctx)
	if err != nil {
		return err
	}
	if after != layout {
		return errors.New("the counts have moved to other partitions meanwhile")
	}
	return w.site.mark(ctx, r.through)
}

// tidy deletes the requests that are carried out. A failure costs only space, since the marks keep them from
// being repeated.
func (w *worker) tidy(ctx context.Context, q *Queue) {
	if q == w.tidied {
		return
	}
	w.tidied = q
	if q.foreign > 0 {
		w.log.Warn("the topic of erasures has records of another program, which erase nothing: use POST /erasures",
			"records", q.foreign)
	}
	before := q.obsolete()
	if len(before) == 0 {
		return
	}
	if err := w.site.delete(ctx, before); err != nil && ctx.Err() == nil {
		w.log.Warn("cannot delete the requests that are carried out, so their topic grows", "err", err)
	}
}
