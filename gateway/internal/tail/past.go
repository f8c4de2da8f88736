package tail

import (
	"context"
	"errors"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/past"
)

// pastWithin is how soon after one turn package past is expected to want the next.
const pastWithin = 100 * time.Millisecond

// watchPast takes the files of "counter backfill", until ctx is done.
func (t *Tail) watchPast(ctx context.Context) {
	cfg := past.Config{Dir: t.cfg.BackfillDir, Pane: t.cfg.Pane, NoHistory: t.cfg.HistoryBytes == 0,
		Status: t.cfg.Status, Log: t.cfg.Log, InTurn: t.inTurn, Counts: t.Counts(), Save: t.saveNow,
		SetDue: t.monitor.SetFileDue}
	if t.cfg.Disk != nil {
		cfg.Folder, _ = t.cfg.Disk.Store.(past.Folder)
	}
	past.Watch(ctx, cfg)
}

// inTurn is as in [past.Config].
func (t *Tail) inTurn(ctx context.Context, work func(*history.History) error) error {
	done := make(chan error, 1)
	select {
	case t.pastWork <- func() { done <- work(t.History()) }:
		return <-done
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (t *Tail) saveNow() error {
	t.saver.save()
	if t.saver.failing() {
		return errors.New("cannot save the history")
	}
	return nil
}

// givePastATurn does the work that waits in [Tail.inTurn], if the history is fit for it.
func (s *session) givePastATurn() {
	c := &s.cursor
	lacksCounts := c.phase != live || len(c.missed) > 0 || c.older != nil || c.beforeGap != nil
	if lacksCounts || s.saver.failing() || s.cfg.Disk != nil && s.saver.holds == nothing {
		return
	}
	select {
	case work := <-s.pastWork:
		c.markBackfill()
		work()
		s.pastTurn = time.Now()
	default:
	}
}
