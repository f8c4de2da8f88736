package feed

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
func (f *Feed) watchPast(ctx context.Context) {
	cfg := past.Config{Dir: f.cfg.BackfillDir, Pane: f.cfg.Pane, NoHistory: f.cfg.HistoryBytes == 0,
		Status: f.cfg.status, Log: f.cfg.Log, InTurn: f.inTurn, Counts: f.Counts(), Save: f.saveNow,
		SetDue: f.monitor.SetFileDue, Folder: f.cfg.Store}
	past.Watch(ctx, cfg)
}

// inTurn implements the field InTurn of [past.Config]. It hands the work to [session.givePastATurn], and waits for it.
func (f *Feed) inTurn(ctx context.Context, work func(*history.History) error) error {
	done := make(chan error, 1)
	select {
	case f.pastWork <- func() { done <- work(f.History()) }:
		return <-done
	case <-ctx.Done():
		return ctx.Err()
	}
}

func (f *Feed) saveNow() error {
	f.saver.save()
	if f.saver.failing() {
		return errors.New("cannot save the history")
	}
	return nil
}

// givePastATurn does the work that waits in [Feed.inTurn], if there is any. The work must wait while the history still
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
