package window

import (
	"distributed-counter/internal/loan"
	"distributed-counter/likes"
)

// maxIdle bounds the number of videos that a counter keeps although all of their likes are published. Such videos
// are called idle. They will probably get more likes soon, and keeping them saves a look-up in the store.
const maxIdle = 1 << 15

// tallies holds a counter's videos: all videos that have unpublished likes, and some videos whose likes were
// published recently.
type tallies struct {
	byID     index
	packed   packedPanes // the videos that have unpublished likes, but no tally
	idle     []*tally    // oldest first; forget skips a tally that got new likes after it became idle
	mostIdle int         // upper bound of the lengths of the fields idle, free and freeDetails

	limit  int  // memory in bytes; 0 means no limit
	extra  int  // bytes taken by counts, details and long ids
	cached bool // some details may hold nothing but a published state: see [tallies.shed]

	free        []*tally   // forgotten tallies, kept for reuse
	freeDetails []*details // details that no tally uses, kept for reuse
	loaded      uint64     // keeps the compiler from removing the loads in prefetch.go
}

// create returns a new tally for a video that has none.
func (s *tallies) create(hash uint64, id []byte) *tally {
	t := s.newTally()
	if len(id) <= shortID {
		t.length = uint8(copy(t.short[:], id))
	} else {
		t.length, s.detailsOf(t).id = 0, string(id)
		s.extra += len(id)
	}
	s.byID.insert(hash, t)
	return t
}

// newTally returns a tally without counts and details.
func (s *tallies) newTally() *tally {
	if n := len(s.free); n > 0 {
		t := s.free[n-1]
		s.free[n-1], s.free = nil, s.free[:n-1]
		return t // t.queued is not reset, since the tally may still be in the queues for running counts
	}
	// Allocating many tallies at once would be faster. But tallies are not forgotten in the order of their creation,
	// and one remaining tally would keep its whole block in memory. So hardly any block would be freed.
	return new(tally)
}

// add adds a count to a video, and reports whether this is the video's first count in pane p.
func (s *tallies) add(t *tally, p likes.Pane, c Count, by shift) (first bool) {
	fits := false
	if !t.wide() {
		first, fits = t.addSmall(p, c, by)
	}
	if !fits {
		s.widen(t)
		if first = t.details.panes.add(p, c, by); first {
			s.extra += wideBytes
		}
	}
	if first {
		s.extra += countBytes
	}
	return first
}

// widen moves the counts of a tally to the tally's [details], unless the counts are there already.
func (s *tallies) widen(t *tally) {
	if t.wide() {
		return
	}
	var buffer [2]paneCount
	d := s.detailsOf(t)
	if cap(d.panes) == 0 {
		d.panes = make(paneCounts, 0, 2*len(buffer))
	}
	d.panes = append(d.panes, t.panes(&buffer)...)
	s.extra += len(d.panes) * wideBytes
	t.kind, t.small = wideKind, smallCounts{}
}

// dropOldest removes a video's count in its oldest pane, once that count is published. If the video has no
// other count, it becomes idle. The caller calls [tallies.forget] afterwards.
func (s *tallies) dropOldest(t *tally) {
	s.dropCount(t)
	if t.hasCounts() {
		return
	}
	t.allSent() // its running counts were sent with the publication
	if !t.idle {
		t.idle = true
		s.idle = append(s.idle, t)
	}
}

func (s *tallies) dropCount(t *tally) {
	s.extra -= countBytes
	if !t.wide() {
		t.small.dropOldest()
		return
	}
	t.details.panes.dropOldest()
	s.extra -= wideBytes
	if len(t.details.panes) == 0 {
		t.kind = likes.Other
		s.keepIfRoomy(t)
	}
}

// forget bounds the number of idle videos by forgetting those that have been idle longest.
func (s *tallies) forget() {
	for i := 0; len(s.idle) > s.mostIdle; i++ {
		if i%lookup == 0 {
			s.prefetchSlots(s.idle[:min(lookup, len(s.idle)-s.mostIdle)])
		}
		oldest := s.idle[0]
		s.idle = s.idle[1:]
		oldest.idle = false
		if oldest.hasCounts() {
			continue
		}
		s.byID.remove(s.byID.hashOf(oldest), oldest)
		s.release(oldest)
	}
}

// keepOnly forgets all tallies but those that stay, even if they have counts.
func (s *tallies) keepOnly(stays func(*tally) bool) {
	s.idle = nil
	for _, slot := range s.byID.reset() {
		t := slot.t
		if t == nil {
			continue
		}
		t.idle = false
		if stays(t) && t.hasCounts() {
			s.byID.insert(slot.hash, t)
			continue
		}
		for t.hasCounts() {
			s.dropCount(t)
		}
		t.allSent()
		s.release(t)
	}
}

// release frees a tally that has no counts, and is no longer in the index.
func (s *tallies) release(t *tally) {
	s.releaseDetails(t)
	loan.End(t.short[:])
	if len(s.free) < s.mostIdle {
		s.free = append(s.free, t)
	}
}
