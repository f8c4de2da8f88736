package partition

import (
	"math"
	"slices"
	"time"
)

// After an outage, viewers' likes reach the ingestion topic only as VIEWER works through its intents, and so behind
// all anonymous likes of the outage. A watermark that followed those would close every pane before its viewers' likes
// came. So a task that starts in such a backlog holds its watermark, and lets it follow VIEWER:
//
//  1. It lists the ends of the intents. They are VIEWER's goal.
//  2. It learns from VIEWER's offsets up to which instant the intents are handled, and then lists its own end.
//  3. Once it has read up to that end, it has all viewers' likes before that instant, and its watermark may go there.
//
// The hold ends when it has read the likes of the whole goal. A lasting hold would let an import of pairs, or trouble
// in VIEWER, stop everybody's final counts.

const (
	// holdAfter is how long final counts must be overdue for a start to count as one in a backlog. A takeover, or the
	// loss of a broker, takes less.
	holdAfter = 30 * time.Second
	// holdPatience is how long a hold waits while nothing moves. VIEWER may first have to restore its store.
	holdPatience = 5 * time.Minute
	// shortRound is the longest time for VIEWER to reach its goal after which it gets no further goal.
	shortRound = 3 * time.Second
)

// released is the watermark of a hold that has ended.
const released = math.MaxInt64

// look is what a task has learned of VIEWER. Its fields were asked for in their order.
type look struct {
	crowded time.Time   // when COUNT was last out of memory for the open panes
	at      time.Time   // by the brokers' clock
	ends    []int64     // of the intents, by partition
	handled []intentsAt // likewise
	ownEnd  int64       // of the task's ingestion partition
}

// intentsAt is how far VIEWER has committed a partition of the intents.
type intentsAt struct {
	next    int64
	reached time.Time // the intents before this instant are handled; zero if that is not known
}

// step says that the watermark may rise once the task has read up to an offset.
type step struct{ end, watermark int64 }

// backlog decides how far the watermark of a held task may rise. It has no clock and does no I/O.
type backlog struct {
	watermark int64 // in ms
	steps     []step

	goal      []int64       // ends of the intents; nil before the first look
	goalAt    time.Time     // when they were listed
	lastRound time.Duration // how long VIEWER took for the goal before

	deadline      time.Time
	movedAt       time.Time // when VIEWER or the task last came closer to its end
	handled, next int64     // the sum of VIEWER's offsets up to the goal, and the task's offset, at that time
}

// newBacklog returns the backlog of a task whose final counts are overdue by the given time. The hold lasts at most as
// long again, so that a short outage cannot become a long one. The time that predecessors have waited in vain
// counts toward holdPatience.
func newBacklog(now time.Time, watermark int64, overdue, waited time.Duration) *backlog {
	return &backlog{
		watermark: watermark, lastRound: math.MaxInt64, deadline: now.Add(overdue), movedAt: now.Add(-waited),
	}
}

// see takes a look at VIEWER.
func (b *backlog) see(now time.Time, l look) {
	if b.highest() == released {
		return
	}
	first := b.goal == nil
	if first {
		b.goal, b.goalAt = l.ends, l.at
	}
	reached, done, handled := b.goalAt, true, int64(0)
	for p, end := range b.goal {
		var at intentsAt
		if p < len(l.handled) {
			at = l.handled[p]
		}
		handled += min(at.next, end)
		if at.next < end {
			done = false
			reached = slices.MinFunc([]time.Time{reached, at.reached}, time.Time.Compare)
		}
	}
	if handled > b.handled && !first {
		b.movedAt = now
	}
	b.handled = max(b.handled, handled)
	watermark := reached.UnixMilli()
	if took := l.at.Sub(b.goalAt); done && took > shortRound && took <= b.lastRound/2 {
		// Viewers have clicked meanwhile, and VIEWER gains on them.
		b.goal, b.goalAt, b.lastRound = l.ends, l.at, took
	} else if done {
		watermark = released
	}
	if watermark > b.highest() {
		b.steps = append(b.steps, step{l.ownEnd, watermark})
	}
}

// highest returns the watermark after all steps.
func (b *backlog) highest() int64 {
	if len(b.steps) == 0 {
		return b.watermark
	}
	return b.steps[len(b.steps)-1].watermark
}

// advance returns the highest watermark for a task that has read up to the offset next.
func (b *backlog) advance(now time.Time, next int64) int64 {
	if len(b.steps) > 0 && next > b.next {
		b.movedAt = now
	}
	b.next = next
	for len(b.steps) > 0 && b.steps[0].end <= next {
		b.watermark, b.steps = b.steps[0].watermark, b.steps[1:]
	}
	return b.watermark
}

// timedOut reports whether the hold has lasted too long. Once VIEWER is done, the task may take its time to read on.
func (b *backlog) timedOut(now time.Time) bool {
	return !now.Before(b.deadline) && b.highest() != released || now.Sub(b.movedAt) >= holdPatience
}
