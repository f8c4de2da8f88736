package probe

import (
	"fmt"
	"sync"
	"sync/atomic"
	"time"
)

// Ledger holds the likes that were sent to one video. The delay of the nth like runs from just before it is sent until
// a reader sees a total of at least n. The zero value is for a video without likes.
type Ledger struct {
	sent atomic.Int64

	mu    sync.Mutex
	timed []timedLike // by rising total
}

type timedLike struct {
	sent  time.Time
	total int64 // the video's total with this like
}

// Note notes a like that is about to be sent. Only a timed like takes memory.
func (l *Ledger) Note(at time.Time, timed bool) {
	if !timed {
		l.sent.Add(1)
		return
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	l.timed = append(l.timed, timedLike{at, l.sent.Add(1)})
}

// Sent returns the number of likes so far.
func (l *Ledger) Sent() int64 { return l.sent.Load() }

// View is what one reader has seen of one [Ledger].
type View struct {
	total atomic.Int64
	next  int // the first timed like that total does not include; guarded by the ledger's mutex
}

// Total returns the latest total.
func (v *View) Total() int64 { return v.total.Load() }

// See takes a total that was read at the given time, and fails if it cannot be right. It adds the delays of the likes
// that are new in it to d, unless d is nil. Only one goroutine may call it.
func (v *View) See(l *Ledger, total int64, at time.Time, d *Delays) error {
	switch {
	case total < v.Total():
		return fmt.Errorf("the total fell from %d to %d", v.Total(), total)
	case total > l.Sent():
		return fmt.Errorf("the total is %d, which is more than was sent", total)
	}
	if d != nil {
		l.mu.Lock()
		for ; v.next < len(l.timed) && l.timed[v.next].total <= total; v.next++ {
			d.Add(l.timed[v.next].sent, at)
		}
		l.mu.Unlock()
	}
	v.total.Store(total) // last, so that whoever waits for this total finds its delays
	return nil
}
