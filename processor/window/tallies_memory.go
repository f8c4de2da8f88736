package window

import "unsafe"

// A counter spends its memory on two things: unpublished counts, and copies of the videos' published states. It
// needs the counts. It can do without the copies, since they only save look-ups in the store. So a counter makes
// such copies only while it uses less than half of its memory, and drops all copies when it reaches its limit.

// These sizes are in bytes. They allow for the unused capacity of growing slices.
const (
	pointerBytes = 10
	videoBytes   = int(unsafe.Sizeof(tally{})) + pointerBytes // a tally, and its entry in a queue
	countBytes   = pointerBytes                               // a video's entry in the list of one pane
	wideBytes    = int(unsafe.Sizeof(paneCount{})) * 3 / 2    // one count in a video's details
	detailsBytes = int(unsafe.Sizeof(details{}))
)

// memory returns how many bytes the videos and their counts take.
func (s *tallies) memory() int {
	return s.byID.used*videoBytes + s.byID.grownBy() + s.extra + s.packed.memory()
}

// setLimit sets the limit on the memory, in bytes. The value 0 means no limit. Idle videos, which have no
// unpublished likes, may take an eighth of the limit.
func (s *tallies) setLimit(bytes int) {
	s.limit, s.mostIdle = bytes, maxIdle
	if bytes > 0 {
		s.mostIdle = min(maxIdle, bytes/8/(videoBytes+detailsBytes))
	}
	s.forget()
	s.shed()
}

// full reports whether the videos take more memory than the limit allows.
func (s *tallies) full() bool { return s.limit > 0 && s.memory() > s.limit }

// roomy reports whether there is memory for more copies of published states.
func (s *tallies) roomy() bool { return s.limit == 0 || s.memory() < s.limit/2 }

// remember keeps a copy of a video's published state. The copy is valid while Counter.epoch equals the argument epoch.
// If the video has no details yet, remember makes the copy only if there is room.
func (s *tallies) remember(t *tally, published *Video, epoch uint64) {
	if t.details == nil {
		if !s.roomy() {
			return
		}
		s.cached = true
	}
	d := s.detailsOf(t)
	d.published, d.known = *published, epoch
}

// keepIfRoomy is called when a tally's details no longer hold any counts. It keeps the details if there is memory
// to spare, or if the details hold the video's id. Otherwise it releases them.
func (s *tallies) keepIfRoomy(t *tally) {
	if s.roomy() {
		s.cached = true
	} else if t.length > 0 {
		s.releaseDetails(t)
	}
}

// shed makes room if the memory is full: it releases all details that hold nothing but a published state.
func (s *tallies) shed() {
	if !s.cached || !s.full() {
		return
	}
	s.cached = false
	for _, slot := range s.byID.slots {
		if t := slot.t; t != nil && !t.wide() && t.length > 0 {
			s.releaseDetails(t)
		}
	}
}

// detailsOf returns the details of a tally, and creates them if there are none.
func (s *tallies) detailsOf(t *tally) *details {
	if t.details != nil {
		return t.details
	}
	s.extra += detailsBytes
	if n := len(s.freeDetails); n > 0 {
		t.details, s.freeDetails[n-1], s.freeDetails = s.freeDetails[n-1], nil, s.freeDetails[:n-1]
	} else {
		t.details = new(details)
	}
	return t.details
}

// releaseDetails takes the details away from a tally, if it has any. The tally must not be wide.
func (s *tallies) releaseDetails(t *tally) {
	d := t.details
	if d == nil {
		return
	}
	t.details = nil
	s.extra -= detailsBytes + len(d.id)
	if len(s.freeDetails) < s.mostIdle && cap(d.panes) <= manyPanes {
		d.id, d.known = "", 0
		s.freeDetails = append(s.freeDetails, d)
	}
}
