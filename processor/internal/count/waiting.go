package count

import (
	"slices"
	"time"
)

// noteTaken is called whenever the task has had the chance to begin a transaction. It notes which batches the running
// counts include, at the latest when that transaction has committed.
func (c *countRun) noteTaken() {
	switch {
	case c.inParts || c.counter.Partial() || c.counter.Full() || c.folded < c.runningFrom:
		c.unsent = nil // these counts do not wait for the budget
	case c.counter.HasRunning():
		c.taken = max(c.taken, c.counter.Taken())
	default:
		c.taken = c.folded
	}
	if c.budget() < c.stage.LiveBudget {
		c.unsent = nil // a higher setting would not help
	}
	c.unsent.sent(c.taken)
	c.Progress.NoteWaiting(c.unsent.since())
	if c.txnDone == nil {
		c.Progress.NoteSent(c.taken)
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
