package window

import (
	"hash/maphash"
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
	if t.details != nil && t.wide() {
		sum += t.details.panes[0].Likes
	}
	return sum
}

// Prefetch loads what Add will need for some videos, so that the next calls of Add are quicker. It changes nothing.
// It takes ids until it has enough, and returns how many it has taken.
func (c *Combiner) Prefetch(n int, id func(i int) []byte) int {
	k := &c.videos
	if k.count < cachedVideos {
		return n
	}
	var buffer [64]uint32
	at, mask, sum := buffer[:min(n, len(buffer))], uint32(len(k.slots)-1), uint64(0)
	for i := range at {
		at[i] = uint32(maphash.Bytes(k.seed, id(i))) & mask
	}
	for _, i := range at {
		sum += uint64(k.slots[i].id)
	}
	for _, i := range at {
		v := &k.slots[i]
		sum += uint64(k.ids[v.id]) + uint64(k.ids[min(int(v.id)+shortID, len(k.ids))-1])
		if int(v.sum) < len(c.sums.list) {
			sum += c.sums.list[v.sum].likes
		}
	}
	k.loaded = sum
	return len(at)
}

// cachedVideos is how many videos of a Combiner stay in the CPU's cache by themselves.
const cachedVideos = 4096
