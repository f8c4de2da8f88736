package followers

import (
	"slices"
	"sync/atomic"
	"time"
)

// kind says what the followers of a room get.
type kind uint8

const (
	videoCounts kind = iota // the running and the final counts of a video
	totals                  // the total of a video
	ranking                 // the events of [Hub.Publish]
	state                   // the state of the feed
)

type roomKey struct {
	kind kind
	name string
}

// room holds the followers of one thing, and what some of them may still lack. Hub.mu guards all but key and total.
type room struct {
	key   roomKey
	seats []*seat
	order []*seat // an immutable copy of seats, for rounds; nil after they have changed

	// log has the events that some follower may lack, oldest first. It is replaced, never changed.
	log  []entry
	last uint64 // the number of the last event

	total    atomic.Int64 // or else unread or unreadable
	totalEnd int64        // the end of the final count from which the total is, in Unix milliseconds, or fromRunning

	round *round      // nil while no follower is being served
	timer *time.Timer // begins a round for followers whose pause is over; may be nil
}

type entry struct {
	number uint64
	event  *Event
}

// seat is a follower's place in a room. The follower's lock guards all but index, which Hub.mu guards.
type seat struct {
	follower *Follower
	room     *room
	last     uint64 // the number of the last event that the follower has
	total    int64  // the total that the follower has
	expiry   int64  // of the ticket, in Unix seconds; 0 for never
	left     bool
	index    int // in room.seats
}

func (r *room) add(s *seat) {
	s.index, s.last, s.total = len(r.seats), r.last, unread
	r.seats, r.order = append(r.seats, s), nil
}

func (r *room) remove(s *seat) {
	last := len(r.seats) - 1
	moved := r.seats[last]
	r.seats[s.index], moved.index = moved, s.index
	r.seats[last] = nil
	r.seats, r.order = r.seats[:last], nil
}

// append adds an event to the log, in place of an older one with its key.
func (r *room) append(e *Event) {
	log := make([]entry, 0, len(r.log)+1)
	for _, old := range r.log {
		if old.event.key != e.key {
			log = append(log, old)
		}
	}
	r.last++
	r.log = append(log, entry{r.last, e})
}

// forget removes the events up to a number from the log.
func (r *room) forget(number uint64) {
	kept := slices.IndexFunc(r.log, func(e entry) bool { return e.number > number })
	if kept < 0 {
		r.log = nil
		return
	}
	r.log = r.log[kept:]
}
