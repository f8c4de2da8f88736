package window

import (
	"iter"

	"distributed-counter/likes"
)

// With many videos, the first access to an index slot or to a part of a [tally] is a cache miss. The
// counting code would wait for these misses one at a time. So the loops in this file load in advance what
// that code will need. These loads do not depend on each other, so the CPU can overlap many of them. The
// sum of the loaded values is saved in a field, since the compiler would otherwise remove the loads.

// hashedDelta is a delta with the hash of its id.
type hashedDelta struct {
	Delta
	hash uint64
}

// expect returns the deltas of a batch. It takes them in small groups, and
// prefetches the tallies of each group.
func (s *tallies) expect(b *Batch) iter.Seq[*hashedDelta] {
	return func(yield func(*hashedDelta) bool) {
		var buffer [64]hashedDelta
		group := buffer[:0]
		flush := func() bool {
			s.prefetchByHash(group)
			for i := range group {
				if !yield(&group[i]) {
					return false
				}
			}
			group = group[:0]
			return true
		}
		for d := range b.Deltas() {
			if group = append(group, hashedDelta{d, s.byID.hash(d.ID)}); len(group) == len(buffer) && !flush() {
				return
			}
		}
		flush()
	}
}

// prefetchByHash loads, for each hash, the index slot at which a search begins. From that slot's tally, it loads the
// fields that change when a like is added.
func (s *tallies) prefetchByHash(group []hashedDelta) {
	slots := s.byID.slots
	mask, sum := uint64(len(slots)-1), uint64(0)
	for i := range group {
		sum += slots[group[i].hash&mask].hash
	}
	for i := range group {
		if slot := &slots[group[i].hash&mask]; slot.hash == group[i].hash && slot.t != nil {
			sum += slot.t.loadOpen()
		}
	}
	s.loaded = sum
}

// prefetch loads every part of the given tallies.
func (s *tallies) prefetch(videos []*tally) {
	sum := uint64(0)
	for _, t := range videos {
		sum += t.loadOpen()
	}
	for _, t := range videos {
		if d := t.details; d != nil {
			sum += d.known + d.published.panes[3] + d.published.panes[likes.LongestWindow-1]
		}
	}
	s.loaded = sum
}

// prefetchSlots loads the given tallies, and for each tally the index slot at which a search for it begins.
func (s *tallies) prefetchSlots(videos []*tally) {
	s.prefetch(videos)
	slots := s.byID.slots
	mask, sum := uint64(len(slots)-1), uint64(0)
	for _, t := range videos {
		sum += slots[s.byID.hashOf(t)&mask].hash
	}
	s.loaded = sum
}

// loadOpen loads the part of a tally that has the id and the unpublished likes.
func (t *tally) loadOpen() uint64 {
	sum := uint64(t.short[0])
	if t.details != nil && t.wide {
		sum += t.details.panes[0].Likes
	}
	return sum
}
