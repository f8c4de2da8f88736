package task

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/retention"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/trim"
)

// trimmer shares a task's [trim.Planner] between the goroutine that trims and those that commit offsets.
type trimmer struct {
	mu      sync.Mutex
	planner trim.Planner
}

func (t *trimmer) plan(use func(*trim.Planner)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	use(&t.planner)
}

// schedule returns the times by which a topic is trimmed, and whether its deleting is left to the processors at all.
func (e *Env) schedule(topic string) (_ retention.Schedule, trims bool) {
	keep, trims := e.TopicSet.Keeps(topic)
	if !trims {
		keep = e.TopicSet.IngestionRetention // for the ticks, at which a task sees whether that has changed
	}
	return retention.Schedule{Keep: keep, FinalWithin: e.Pane + e.Grace + e.IdleAfter}, trims
}

// Trim returns what the task states about deleting its input. [Recall] must come first.
func (t *Task) Trim() (state offsetmeta.Trim) {
	if !t.info.Trims {
		return state
	}
	t.trimmer.plan(func(p *trim.Planner) { state = p.State() })
	_, trims := t.schedule(t.info.Topic)
	state.Active = trims && !t.TopicSet.Refused(t.info.Topic)
	if !state.Active {
		state.Stall = offsetmeta.Stall{}
	}
	return state
}

// trimInput makes notes of progress and deletes old records of the stage's topic, from when the task leads until ctx
// is done. It does not depend on the attempts, so it also reports a task that is held up.
func (t *Task) trimInput(ctx context.Context) {
	select {
	case <-t.Lead:
	case <-ctx.Done():
		return
	}
	var due time.Time // of the next trim
	warned := false
	schedule, _ := t.schedule(t.info.Topic)
	for wait.Sleep(ctx, schedule.Tick()) {
		var trims bool
		if schedule, trims = t.schedule(t.info.Topic); !trims || Recall(ctx, t) != nil {
			continue
		}
		t.trimmer.plan(func(p *trim.Planner) { p.Schedule = schedule })
		began := time.Now()
		t.noteProgress()
		if began.Before(due) {
			continue
		}
		facts, err := t.trim(ctx)
		if ctx.Err() != nil {
			return
		}
		var overdue, stalled bool
		t.trimmer.plan(func(p *trim.Planner) { overdue, stalled = p.Review(t.brokersLatest(time.Now()), facts) })
		if err == nil && !overdue && !facts.Final.IsZero() {
			due = began.Add(schedule.Interval())
		}
		warned = t.logTrim(stalled, warned, err)
	}
}

// logTrim warns once of each stall, and reports whether the present one has its warning.
func (t *Task) logTrim(stalled, warned bool, err error) bool {
	stall := t.Trim().Stall
	switch {
	case stalled && !warned && stall.Cause != "":
		t.Log.Warn("old records are overdue for deletion, so the topic only grows: counter status says what to do",
			"topic", t.info.Topic, "cause", stall.Cause, "err", err)
		return true
	case !stalled && warned:
		t.Log.Info("old records are no longer overdue for deletion", "topic", t.info.Topic)
		return false
	case err != nil:
		t.Log.Debug("cannot trim the topic yet", "topic", t.info.Topic, "err", err)
	}
	return warned
}

// brokersLatest returns the latest time that the brokers' clock can have shown at an instant of ours.
func (t *Task) brokersLatest(ours time.Time) time.Time {
	_, latest, _ := t.Clock.At(ours)
	return latest.Add(t.Clock.Behind()).Round(0)
}

// noteProgress tells the planner the task's losses, and its position. A task that does not work may have committed
// more than it knows, so it makes no note.
func (t *Task) noteProgress() {
	working := t.Working.Load()
	next, _ := t.Progress.Position()
	now, losses := t.brokersLatest(time.Now()), t.Losses.All()
	t.trimmer.plan(func(p *trim.Planner) {
		for _, l := range losses {
			if l.Cause == offsetmeta.Truncated || l.Cause == offsetmeta.PutBack {
				p.Lost(t.brokersLatest(l.Noticed), l.First)
			}
		}
		if working {
			p.Note(now, next)
		}
	})
}

// trim deletes what the planner lets go. It returns the facts by which it did, or nil with an error.
func (t *Task) trim(ctx context.Context) (*trim.Facts, error) {
	asking, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	facts, start, end, err := t.trimFacts(asking)
	if err != nil {
		return nil, err
	}
	var below int64
	err = errors.New("other deletions take too long")
	t.inTurn(ctx, func() {
		t.noteProgress() // the task may have noticed a loss meanwhile
		t.trimmer.plan(func(p *trim.Planner) {
			p.Begins(start)
			below = p.Below(facts)
		})
		err = t.deleteInput(ctx, start, below)
	})
	if err != nil {
		return nil, err
	}
	t.trimmer.plan(func(p *trim.Planner) { p.Begins(below) })
	if roller, rolls := t.work.(Roller); rolls && end > 0 && below == end && facts.Position == end {
		rolling, cancel := context.WithTimeout(ctx, health.RequestTimeout)
		defer cancel()
		if err := roller.Roll(rolling, end); err != nil {
			return nil, fmt.Errorf("begin a new segment of %s: %w", t.info.Topic, err)
		}
	}
	return &facts, nil
}

// deleteInput deletes a range of records at the start of the task's partition.
func (t *Task) deleteInput(ctx context.Context, start, below int64) error {
	topic := t.info.Topic
	if below == start {
		return t.deleteBefore(ctx, topic, 0) // shows whether Kafka allows the request
	}
	// The request names the topic, and in a new one of that name, the same offsets have uncounted records.
	if err := t.TopicSet.CheckReplaced(ctx, topic); err != nil {
		return err
	}
	return t.deleteBefore(ctx, topic, below)
}
