package count

import (
	"slices"
	"time"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/health"
)

// freshness is what a task knows about the age of its running counts, for its health and for gateways.
type freshness struct {
	taken         int64 // running counts of all batches before this offset are committed, or under way
	owed          bool  // a part has left running counts to a resend, which has not ended
	unsent        unsent
	runningSentAt time.Time        // when running counts were last sent, or when none were waiting to be sent
	caughtUpAt    health.EndOffset // the end offset that folding has to reach before caughtUpTo advances
	caughtUpTo    time.Time        // everything that was in the partition at this instant is folded
}

// reportProgress notes the instant up to which the task has done all work that was due. That work is
// to fold batches, to publish windows after their end, and to send running counts.
func (c *countRun) reportProgress(end health.EndOffset) {
	now := time.Now()
	if c.fresh.caughtUpAt.Time.IsZero() {
		c.fresh.caughtUpAt = end
	}
	if c.in.folded >= c.fresh.caughtUpAt.Offset && !c.fresh.caughtUpAt.Time.IsZero() {
		c.fresh.caughtUpTo, c.fresh.caughtUpAt = c.fresh.caughtUpAt.Time, health.EndOffset{}
	}
	if !c.in.inParts && (c.in.replaying() || !c.counter.HasRunning()) {
		c.fresh.runningSentAt = now
	}
	done := c.fresh.caughtUpTo
	var waits *health.Upstream
	if due := c.fresh.runningSentAt.Add(c.env.LiveInterval); due.Before(done) {
		done = due
	}
	if p := c.counter.Position().Published; p != likes.Never {
		paneEnd := c.env.Clock.ToOurs((p + 1).Start(c.env.Pane))
		if due := paneEnd.Add(c.env.Grace + c.env.IdleAfter); due.Before(done) {
			done = due
			if !c.counter.Due() {
				slowest, watermark := c.counter.Slowest()
				waits = &health.Upstream{Partition: int32(slowest), Watermark: watermark}
			}
		}
	}
	if !done.IsZero() {
		c.task.Progress.DoneUpTo(done, waits)
	}
	if f := c.counter.Frontier(); f != likes.Never {
		c.task.Progress.Watermark.Set(c.env.Clock.ToOurs(f.Start(c.env.Pane)))
	}
}

// noteFinal notes which panes are published. Gateways cannot see that, since a pane without likes leaves no record.
func (c *countRun) noteFinal() {
	if p := c.counter.Position().Published; p != likes.Never {
		c.task.Progress.Final.Set(p.Start(c.env.Pane))
	}
}

// noteRunningSent notes that running counts are committed.
func (c *countRun) noteRunningSent() {
	if !c.in.inParts {
		c.fresh.runningSentAt = time.Now()
	}
}

// noteTaken is called whenever the task has had the chance to begin a transaction. It notes which batches the running
// counts include, at the latest when that transaction has committed.
func (c *countRun) noteTaken() {
	c.fresh.owed = c.counter.Partial() || c.fresh.owed && c.resending()
	switch {
	case c.in.inParts || c.fresh.owed || c.counter.Full() || c.in.replaying():
		c.fresh.unsent = nil // these counts do not wait for the budget
	case c.counter.HasRunning():
		c.fresh.taken = max(c.fresh.taken, c.counter.Taken())
	default:
		c.fresh.taken = c.in.folded
	}
	if c.schedule.Capped(c.inBacklog()) {
		c.fresh.unsent = nil // a higher setting would not help
	}
	c.fresh.unsent.sent(c.fresh.taken)
	c.task.Progress.Waiting.Set(c.fresh.unsent.since())
	if c.txn.done == nil {
		c.task.Progress.Sent.Set(new(c.fresh.taken))
	}
}

// unsent lists the turns that have left running counts waiting, the oldest first.
type unsent []turnMark

// turnMark says that the batches before an offset were due at some time.
type turnMark struct {
	next int64
	at   time.Time
}

func (u *unsent) add(next int64, at time.Time) {
	if n := len(*u); n == 0 || (*u)[n-1].next < next {
		*u = append(*u, turnMark{next, at})
	}
}

func (u *unsent) sent(next int64) {
	*u = slices.DeleteFunc(*u, func(m turnMark) bool { return m.next <= next })
}

// since returns since when running counts have been waiting, or the zero time.
func (u *unsent) since() time.Time {
	if len(*u) == 0 {
		return time.Time{}
	}
	return (*u)[0].at
}
