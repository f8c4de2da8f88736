package task

import (
	"context"
	"slices"
	"sync"
	"time"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/trim"
)

// noteWithin is how long counting waits for the group to store the note of a loss.
const noteWithin = 2 * time.Second

// Losses holds what a partition has lost. Each leader passes it on to the next in the notes of the group's offset,
// where `counter status` and gateways read it. It is safe for concurrent use.
type Losses struct {
	mu       sync.Mutex
	all      offsetmeta.Losses
	recalled bool
	before   offsetmeta.Committed // the predecessor's; zero if it has left none in the present topic
	reached  time.Time
}

// All returns the recent losses.
func (l *Losses) All() offsetmeta.Losses {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.all.Recent(time.Now())
}

// Reached notes that the task has handled its input up to a time. It is for a stage whose positions have no time.
func (l *Losses) Reached(at time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.reached = at
}

// ReachedBefore returns a time that the predecessor had reached, given when it wrote its last position.
func (l *Losses) ReachedBefore(written time.Time) time.Time {
	if before, _ := l.predecessor(); !before.Behind.IsZero() {
		return before.Behind
	}
	return written.Add(-behindAfter)
}

// Inherited reports whether the predecessor has left an offset in the group.
func (l *Losses) Inherited() bool {
	before, _ := l.predecessor()
	return before.Topic != ""
}

// Behind returns the time that a task in a backlog has reached. It is zero for any other task.
func (l *Losses) Behind() time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	if time.Since(l.reached) <= behindAfter {
		return time.Time{}
	}
	return l.reached
}

func (l *Losses) predecessor() (_ offsetmeta.Committed, recalled bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.before, l.recalled
}

// Recall gives leading tasks of one stage the losses and the progress that their predecessors have noted, unless they
// have them.
func Recall(ctx context.Context, tasks ...*Task) error {
	if !slices.ContainsFunc(tasks, func(t *Task) bool { _, done := t.Losses.predecessor(); return !done }) {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	offsets, err := tasks[0].GroupOffsets(ctx, tasks[0].info.ConsumerGroup, tasks[0].info.Topic)
	if err != nil {
		return err
	}
	for _, t := range tasks {
		l := &t.Losses
		noted, found := offsets[t.Partition]
		l.mu.Lock()
		if !l.recalled && found {
			l.before = noted
			l.all = noted.Losses.With(l.all...)
			t.trimmer.plan(func(p *trim.Planner) { p.Inherit(noted.Trim) })
			t.HeldBefore.Store(noted.Hold)
		}
		l.recalled = true
		l.mu.Unlock()
	}
	return nil
}

// NoteLoss notes a loss, whose To and Noticed it sets. A leader calls it before it moves its position, after which no
// successor would notice the loss. If the group does not answer, the note goes with the next commit of offsets.
func (t *Task) NoteLoss(ctx context.Context, loss offsetmeta.Loss) {
	ctx, cancel := context.WithTimeout(ctx, noteWithin)
	defer cancel()
	loss.To, loss.Noticed = time.Now(), time.Now()
	if loss.From.After(loss.To) { // the watermark of a partition that was gone
		loss.From = time.Time{}
	}
	if loss.Cause == offsetmeta.Expired || loss.Cause == offsetmeta.GivenUp {
		in := health.TopicPartition{Topic: t.info.Topic, Partition: t.Partition}
		if kept, _ := t.recordAt(ctx, in, loss.Next); kept != nil && kept.Timestamp.After(loss.From) {
			loss.To = kept.Timestamp
		}
	}
	t.Losses.mu.Lock()
	t.Losses.all = t.Losses.all.With(loss)
	t.Losses.mu.Unlock()
	for !t.Yields.Load() && t.commitNotes(ctx) != nil {
		if !wait.Sleep(ctx, health.MinBackoff) {
			return
		}
	}
}

func (t *Task) commitNotes(ctx context.Context) error {
	if err := Recall(ctx, t); err != nil {
		return err
	}
	next, known := t.Progress.Position()
	if before, _ := t.Losses.predecessor(); !known {
		next = before.At
	}
	return t.CommitOffsets(ctx, map[int32]int64{t.Partition: next})
}
