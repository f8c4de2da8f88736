package window

import (
	"bytes"
	"sort"
	"unsafe"

	"distributed-counter/likes"
)

// tally is what a counter holds of one video: the video's unpublished likes and, after a look-up in the store, the
// video's published state.
//
// The fields that a like changes come first, on three cache lines. The
// published state is read only when counts are published.
type tally struct {
	id    string      // its bytes are in the field short if they fit
	panes []paneCount // the panes with unpublished likes, ascending; empty if all likes are published

	unsent uint64 // likes and unlikes that no running counts have included yet
	queued uint32 // bit r is set if the tally is in the queue of rank r
	rank   uint8  // the highest queue in which the video waits, see runningQueues; 0 if it does not wait
	idle   bool   // the tally is in tallies.idle

	short [shortID]byte
	few   [2]paneCount // memory for the field panes: room for a pane that is being published, and for the next

	known     uint64 // the counter's epoch when the field published was set; 0 if it was never set
	published Video
}

// shortID is the length of the longest id that fits into a tally. It is the length of a UUID.
const shortID = 36

type paneCount struct {
	pane likes.Pane
	Count
}

// add adds a count to a pane, and reports whether this is the video's first count in that pane.
func (t *tally) add(p likes.Pane, c Count) (first bool) {
	i := len(t.panes)
	for i > 0 && t.panes[i-1].pane > p {
		i--
	}
	if i > 0 && t.panes[i-1].pane == p {
		t.panes[i-1].add(c)
		return false
	}
	t.panes = append(t.panes, paneCount{})
	copy(t.panes[i+1:], t.panes[i:])
	t.panes[i] = paneCount{p, c}
	return true
}

// before returns the number of panes before p.
func (t *tally) before(p likes.Pane) int {
	if len(t.panes) == 0 || t.panes[0].pane >= p {
		return 0 // nearly always
	}
	return sort.Search(len(t.panes), func(i int) bool { return t.panes[i].pane >= p })
}

// in returns the count in pane p, or zero if there is none.
func (t *tally) in(p likes.Pane) Count {
	if i := t.before(p); i < len(t.panes) && t.panes[i].pane == p {
		return t.panes[i].Count
	}
	return Count{}
}

// after returns the counts in the panes after p.
func (t *tally) after(p likes.Pane) []paneCount { return t.panes[t.before(p+1):] }

// drop forgets the count in pane p. It is called once that count is published.
func (t *tally) drop(p likes.Pane) {
	switch i := t.before(p); {
	case i == len(t.panes) || t.panes[i].pane != p:
	case i == 0 && len(t.panes) > manyPanes:
		t.panes = t.panes[1:]
	default:
		t.panes = append(t.panes[:i], t.panes[i+1:]...) // in place, so that the array t.few stays in use
	}
}

// If a tally has more than manyPanes panes, [tally.drop] removes the first pane without moving
// the others. Panes are dropped one by one, and it would take long to move very many remaining panes at each drop.
const manyPanes = 16

// maxIdle bounds the number of videos that a counter keeps although all of their likes are published.
// Such videos will probably get more likes soon, and keeping them saves a look-up in the store.
const maxIdle = 1 << 15

// tallies holds a counter's videos: all videos that have unpublished likes, and some videos whose likes were published
// recently.
type tallies struct {
	byID   index
	idle   []*tally // oldest first; those that are not idle any more are skipped
	most   int      // upper bound of len(idle)
	long   int      // bytes of ids that do not fit into their tallies
	slab   []tally
	loaded uint64   // see prefetch.go
	free   []*tally // forgotten tallies, kept for reuse; their number is limited by the field 'most'
}

// slabTallies is the number of tallies that are allocated at once. They are
// freed only together, so the number is small: otherwise one video that is
// always liked would keep many unused tallies in memory.
const slabTallies = 64

// get returns the tally of a video, and creates it if there is none.
func (s *tallies) get(hash uint64, id []byte) *tally {
	if t := s.byID.find(hash, id); t != nil {
		return t
	}
	t := s.newTally()
	own := t.short[:copy(t.short[:], id)]
	if len(own) < len(id) {
		own = bytes.Clone(id)
		s.long += len(id)
	}
	t.id = unsafe.String(&own[0], len(own)) // these bytes do not change until the tally is forgotten
	t.panes = t.few[:0]
	s.byID.insert(hash, t)
	return t
}

// newTally returns a tally without likes and without an id.
func (s *tallies) newTally() *tally {
	if n := len(s.free); n > 0 {
		t := s.free[n-1]
		s.free[n-1], s.free = nil, s.free[:n-1]
		t.known = 0 // t.queued stays, since the tally may still be in the queues
		return t
	}
	if len(s.slab) == 0 {
		s.slab = make([]tally, slabTallies)
	}
	t := &s.slab[0]
	s.slab = s.slab[1:]
	return t
}

// retire marks a video without unpublished likes as idle. The caller calls [tallies.forget] afterwards.
func (s *tallies) retire(t *tally) {
	if t.idle {
		return
	}
	t.idle = true
	s.idle = append(s.idle, t)
}

// forget bounds the number of idle videos by forgetting those that have been idle longest.
func (s *tallies) forget() {
	for i := 0; len(s.idle) > s.most; i++ {
		if i%lookup == 0 {
			s.prefetchSlots(s.idle[:min(lookup, len(s.idle)-s.most)])
		}
		oldest := s.idle[0]
		s.idle = s.idle[1:]
		oldest.idle = false
		if len(oldest.panes) == 0 {
			if len(oldest.id) > shortID {
				s.long -= len(oldest.id)
			}
			s.byID.remove(s.byID.hashOf(oldest), oldest)
			if len(s.free) < s.most {
				s.free = append(s.free, oldest)
			}
		}
	}
}
