package ranker

import (
	"cmp"
	"errors"
	"time"
)

// These are the limits of a bounded Ranker.
const (
	mostKept      = 1024             // rankings that are kept while nobody waits for them
	mostWaiting   = 1024             // rankings that wait to be computed
	mostOfClient  = 64               // those of one client
	bytesPerPlace = 8 << 10          // of a list of videos; see [Query.weight]
	abandonAfter  = 30 * time.Second // a waiting ranking that nobody has asked for in this time is not computed
)

// A bounded Ranker refuses a computation with one of these errors.
var (
	ErrBusy       = errors.New("too many rankings and sections are waiting to be computed")
	ErrClientBusy = errors.New("this address is waiting for too many different rankings and sections")
)

// queue holds the rankings that wait to be computed, and lets their clients take turns. It has no lock.
type queue struct {
	bounded bool
	waiting int                        // the weight of the entries whose field 'next' is set
	wishes  map[string]map[*entry]bool // for each client in the field 'turns'
	turns   []string                   // the clients that wait, the next one first
}

// add notes that a client waits for a ranking. It never refuses one that is waiting already.
func (q *queue) add(client string, e *entry) error {
	clientFull := len(q.wishes[client]) >= mostOfClient
	switch {
	case !q.bounded:
	case e.next != nil:
		if clientFull || len(q.turns) >= mostWaiting {
			return nil // it comes in the turn of another client
		}
	case clientFull:
		return ErrClientBusy
	case q.waiting >= mostWaiting:
		return ErrBusy
	}
	if e.next == nil {
		e.next = make(chan struct{})
		q.waiting += e.query.weight()
	}
	if q.wishes[client] == nil {
		q.wishes[client] = make(map[*entry]bool)
		q.turns = append(q.turns, client)
	}
	q.wishes[client][e] = true
	return nil
}

// remove ends the wait for a ranking.
func (q *queue) remove(e *entry) {
	close(e.next)
	e.next = nil
	q.waiting -= e.query.weight()
	for _, wishes := range q.wishes {
		delete(wishes, e)
	}
}

// first returns the oldest ranking that the next client waits for, or nil if nobody waits.
func (q *queue) first() (oldest *entry) {
	for ; len(q.turns) > 0; q.turns = q.turns[1:] {
		for e := range q.wishes[q.turns[0]] {
			if q.bounded && time.Since(e.used) > abandonAfter {
				q.remove(e)
			} else if oldest == nil || e.precedes(oldest) {
				oldest = e
			}
		}
		if oldest != nil {
			return oldest
		}
		delete(q.wishes, q.turns[0])
	}
	return nil
}

// precedes orders the rankings of one client. Among new ones, the last request is the likeliest to be still waiting.
func (e *entry) precedes(other *entry) bool {
	return cmp.Or(e.computed.Compare(other.computed), other.used.Compare(e.used)) < 0
}

func (q *queue) endTurn() { q.turns = append(q.turns[1:], q.turns[0]) }
