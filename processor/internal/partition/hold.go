package partition

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

// lookInterval is the time between two looks at VIEWER, which commits its offsets about as often.
const lookInterval = 500 * time.Millisecond

// hold does the I/O of a [backlog]. It is zero while the watermark is not held.
type hold struct {
	*backlog
	from  time.Time // the start of the first pane that was open when the hold began
	began time.Time
	looks chan look // closed if there is nothing to wait for
	stop  func()

	crowded time.Time // as of the last look
}

// overdue returns the start of a position's first open pane, and how long ago an idle task would have closed it.
func (t *partitionTask) overdue(pos window.IngestionPosition) (open time.Time, by time.Duration) {
	open = likes.PaneOf(pos.Watermark-t.Grace.Milliseconds(), t.Pane).Start(t.Pane)
	now, _, _ := t.Clock.At(time.Now())
	return open, now.Sub(open.Add(t.Pane + t.Grace + t.IdleAfter))
}

// mayHold reports whether a task that starts at a position holds its watermark, as its predecessor may have done.
func (t *partitionTask) mayHold(pos window.IngestionPosition) bool {
	_, overdue := t.overdue(pos)
	return t.TopicSet.Viewers.On && pos.Known && overdue > holdAfter
}

// beginHold holds the watermark if the task starts in a backlog. The caller calls leaveHold.
func (r *partitionRun) beginHold(ctx context.Context) {
	pos := r.combiner.Position()
	if !r.mayHold(pos) {
		r.HeldBefore.Store(nil)
		r.Progress.Hold.Set(nil)
		return
	}
	waited := r.waitedBefore(ctx)
	r.Progress.Hold.Set(&waited)
	open, overdue := r.overdue(pos)
	ctx, cancel := context.WithCancel(ctx)
	looks := make(chan look)
	var watching sync.WaitGroup
	watching.Go(func() { r.watchViewer(ctx, open, looks) })
	r.hold = hold{
		backlog: newBacklog(time.Now(), pos.Watermark, overdue, waited), from: open, began: time.Now(),
		looks: looks, stop: func() { cancel(); watching.Wait() },
	}
	r.combiner.Hold(pos.Watermark)
}

// waitedBefore returns how long earlier attempts and tasks have held the watermark in vain. If each began anew,
// restarts could stop the final counts for good.
func (r *partitionRun) waitedBefore(ctx context.Context) time.Duration {
	_ = task.Recall(ctx, r.Task) // without an answer, the hold only has more patience
	return *cmp.Or(r.Progress.Hold.Get(), r.HeldBefore.Swap(nil), new(time.Duration))
}

// endHold releases the watermark for good.
func (r *partitionRun) endHold() {
	r.leaveHold()
	r.Progress.Hold.Set(nil)
}

// leaveHold stops the work of a hold, if there is one. Its note stays for the next attempt.
func (r *partitionRun) leaveHold() {
	if r.hold.backlog == nil {
		return
	}
	r.hold.stop()
	r.hold = hold{}
	r.combiner.Release()
}

// seeViewer takes what has come from [hold.looks].
func (r *partitionRun) seeViewer(l look, clicked bool) {
	if !clicked {
		r.endHold()
		return
	}
	if r.hold.goal == nil {
		r.Log.Info("final counts wait until the viewers' likes of the backlog are counted", "from", r.hold.from)
	}
	r.hold.crowded = l.crowded
	r.hold.see(time.Now(), l)
}

// followViewer raises or releases a held watermark.
func (r *partitionRun) followViewer() {
	if r.hold.backlog == nil {
		return
	}
	now := time.Now()
	watermark := r.hold.advance(now, r.combiner.Next())
	switch {
	case watermark == released:
		r.Log.Info("the viewers' likes of the backlog are summed",
			"took", now.Sub(r.hold.began).Round(time.Millisecond))
	case r.hold.crowded.After(r.hold.began.Add(-crowdedFor)):
		r.warnOfLateViewers("the open panes do not fit into memory", "for the next outage, raise COUNTER_MEMORY_MIB")
	case r.hold.timedOut(now):
		r.warnOfLateViewers("VIEWER takes too long", "run counter status, which says what holds VIEWER up")
	default:
		r.combiner.Hold(watermark)
		r.Progress.Hold.Set(new(now.Sub(r.hold.movedAt).Truncate(time.Second)))
		return
	}
	r.endHold()
}

// crowdedFor is how long no task holds its watermark after COUNT has run out of memory, so that a restart does not
// begin the hold again.
const crowdedFor = 10 * time.Minute

func (r *partitionRun) warnOfLateViewers(cause, remedy string) {
	r.Log.Warn("final counts no longer wait for the backlog of viewers' likes: the rest counts as late, and totals stay exact",
		"from", time.UnixMilli(r.hold.watermark).UTC(), "cause", cause, "remedy", remedy)
}

// watchViewer sends looks at VIEWER until ctx is done. It closes the channel if no intent is as new as the given time,
// or if VIEWER cannot run. After another error, it tries again, and the hold's timeout bounds that.
func (t *partitionTask) watchViewer(ctx context.Context, since time.Time, looks chan<- look) {
	for clicked := false; ; {
		l, err := t.lookAtViewer(ctx)
		if err == nil && !clicked {
			if clicked, err = t.clickedSince(ctx, since, l.ends); err == nil && !clicked {
				close(looks)
				return
			}
		}
		if errors.Is(err, kerr.GroupAuthorizationFailed) || errors.Is(err, kerr.TopicAuthorizationFailed) {
			close(looks)
			return
		}
		if err == nil {
			select {
			case looks <- l:
			case <-ctx.Done():
			}
		} else if ctx.Err() == nil {
			t.Log.Debug("cannot find out how far VIEWER has come", "err", err)
		}
		if !wait.Sleep(ctx, lookInterval) {
			return
		}
	}
}

// lookAtViewer also learns whether COUNT has run out of memory.
func (t *partitionTask) lookAtViewer(ctx context.Context) (l look, err error) {
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	viewers := t.TopicSet.Viewers
	if l.crowded, err = t.lastCrowded(ctx); err != nil {
		return look{}, err
	}
	l.at, _, _ = t.Clock.At(time.Now())
	ends, err := t.Kafka.Admin.ListEndOffsets(ctx, viewers.Intents)
	if err = errors.Join(err, ends.Error()); err != nil {
		return look{}, fmt.Errorf("list offsets of %s: %w", viewers.Intents, err)
	}
	offsets, err := t.GroupOffsets(ctx, viewers.Group, viewers.Intents)
	if err != nil {
		return look{}, err
	}
	l.ends = make([]int64, len(ends[viewers.Intents]))
	l.handled = make([]intentsAt, len(l.ends))
	for p := range l.ends {
		l.ends[p] = ends[viewers.Intents][int32(p)].Offset
		o := offsets[int32(p)]
		l.handled[p] = intentsAt{next: o.At, reached: o.Behind}
	}
	l.ownEnd, err = t.Offset(ctx, fetch.AtEnd, t.Topics.Ingestion)
	return l, err
}

func (t *partitionTask) lastCrowded(ctx context.Context) (last time.Time, _ error) {
	offsets, err := t.GroupOffsets(ctx, schema.CountGroup(t.Group), t.Topics.Repartition)
	for _, o := range offsets {
		if o.Crowded.After(last) {
			last = o.Crowded
		}
	}
	return last, err
}

// clickedSince reports whether any intent before the given ends is as new as a time.
func (t *partitionTask) clickedSince(ctx context.Context, since time.Time, ends []int64) (bool, error) {
	for p, end := range ends {
		in := health.TopicPartition{Topic: t.TopicSet.Viewers.Intents, Partition: int32(p)}
		first, err := t.Kafka.Offset(ctx, fetch.AtTime(since.UnixMilli()), in, window.NoEpoch)
		if err != nil || first < end {
			return err == nil, err
		}
	}
	return false, nil
}
