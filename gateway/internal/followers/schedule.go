package followers

import (
	"container/heap"
	"slices"
	"time"
)

// sliceSize is how many followers of a room are served before another room may pass. It takes a millisecond or two.
const sliceSize = 128

// round is one pass through the followers of a room.
type round struct {
	room    *room
	began   time.Time
	upTo    uint64    // at the round's end, each follower has the events up to this number
	waiting []*seat   // followers that no worker has taken yet
	serving int       // slices that workers have taken, and not finished
	again   bool      // the room has changed since the round began
	due     time.Time // the first instant at which a follower that was passed over can be served; zero if none was
	place   uint64    // in the schedule, for the next slice
}

// schedule decides whose turn it is. It has neither a clock nor I/O.
//
// It is a fair queue whose time is counted in followers: a slice of n followers gets the place n after that of the
// slice that was taken last. So a small slice overtakes large ones, and yet each is taken after finitely many others.
type schedule struct {
	now   uint64 // the place of the slice that was taken last
	queue rounds
}

// changed makes sure that each follower of a room will be looked at after this call.
func (s *schedule) changed(r *room, now time.Time) {
	if r.round != nil {
		r.round.again = true
		return
	}
	if len(r.seats) == 0 {
		r.log = nil
		return
	}
	if r.order == nil {
		r.order = slices.Clone(r.seats)
	}
	r.round = &round{room: r, began: now, upTo: r.last, waiting: r.order}
	s.add(r.round)
}

func (s *schedule) add(r *round) {
	r.place = s.now + uint64(min(len(r.waiting), sliceSize))
	heap.Push(&s.queue, r)
}

// take returns the next slice and its round, or nil. Several workers may serve slices of one round at the same time.
func (s *schedule) take() (*round, []*seat) {
	if len(s.queue) == 0 {
		return nil, nil
	}
	r := heap.Pop(&s.queue).(*round)
	n := min(len(r.waiting), sliceSize)
	slice := r.waiting[:n]
	s.now, r.waiting = r.place, r.waiting[n:]
	r.serving++
	if len(r.waiting) > 0 {
		s.add(r)
	}
	return r, slice
}

// finish notes that a slice has been served, except for followers that are not due before an instant, unless that is
// zero. It reports whether the room has come to rest. If round.due is not zero, the room then needs another round.
func (s *schedule) finish(r *round, due, now time.Time) (rests bool) {
	r.serving--
	r.due = earlier(r.due, due)
	if r.serving > 0 || len(r.waiting) > 0 {
		return false
	}
	r.room.round = nil
	r.room.forget(r.upTo)
	if r.again {
		s.changed(r.room, now)
	}
	return !r.again
}

// earlier returns the earlier of two instants, of which a zero one does not count.
func earlier(a, b time.Time) time.Time {
	if a.IsZero() || !b.IsZero() && b.Before(a) {
		return b
	}
	return a
}

// rounds is a heap, ordered by place.
type rounds []*round

func (q rounds) Len() int           { return len(q) }
func (q rounds) Less(i, j int) bool { return q[i].place < q[j].place }
func (q rounds) Swap(i, j int)      { q[i], q[j] = q[j], q[i] }
func (q *rounds) Push(r any)        { *q = append(*q, r.(*round)) }

func (q *rounds) Pop() any {
	last := len(*q) - 1
	r := (*q)[last]
	(*q)[last] = nil
	*q = (*q)[:last]
	return r
}
