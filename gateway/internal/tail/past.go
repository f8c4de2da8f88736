package tail

import (
	"context"
	"errors"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/past"
)

// pastWithin is how long after a turn of package past the session polls Kafka with hardly any wait. The next turn is
// likely to be ready by then, and a long poll between any two turns would slow a backfill down.
const pastWithin = 100 * time.Millisecond

// watchPast takes the files of "counter backfill", until ctx is done.
func (t *Tail) watchPast(ctx context.Context) {
	cfg := past.Config{Dir: t.cfg.BackfillDir, Pane: t.cfg.Pane, NoHistory: t.cfg.HistoryBytes == 0,
		Status: t.cfg.Status, Log: t.cfg.Log, InTurn: t.inTurn, Counts: t.Counts(), Save: t.saveNow,
		SetDue: t.monitor.SetFileDue, Folder: t.cfg.Disk.Store.(past.Folder)}
	past.Watch(ctx, cfg)
}

// inTurn implements the field InTurn of [past.Config]. It hands the work to [session.givePastATurn], and waits for it.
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

// givePastATurn does the work that waits in [Tail.inTurn], if there is any. The work must wait while the history still
// lacks counts from Kafka, because a backfill has to know all of the fleet's counts to avoid doubling them. It also
// waits while the history cannot be saved.
func (s *session) givePastATurn() {
	if !s.cursor.hasAll() || s.saver.failing() || s.saver.holds == nothing {
		return
	}
	select {
	case work := <-s.pastWork:
		s.cursor.markBackfill()
		work()
		s.pastTurn = time.Now()
	default:
	}
}
