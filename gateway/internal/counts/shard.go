package counts

import (
	"iter"
	"math/rand/v2"
	"sync"

	"distributed-counter/likes"
)

// shard holds the videos whose hashes have the same remainder, in a hash table with linear probing. A map would hash
// each id again, and hides where it will look, so that nothing could be prefetched.
type shard struct {
	mu     sync.Mutex // guards the rest, and orders the calls to the audience about each video
	slots  []slot     // their number is a power of two, and at most three quarters are used
	used   int
	copies int // how many of the videos equal their rows in the store
}

// slot is free if it has no values.
type slot struct {
	hash uint64
	*values
}

// reset drops all videos.
func (s *shard) reset() {
	s.slots = make([]slot, 4)
	s.used, s.copies = 0, 0
}

// home returns the index at which the search for a hash begins.
func (s *shard) home(hash uint64) int { return int(hash/shards) & (len(s.slots) - 1) }

func (s *shard) after(i int) int { return (i + 1) & (len(s.slots) - 1) }

// search returns the index of a video's slot, or of the free slot where it belongs.
func (s *shard) search(hash uint64, id likes.VideoID) int {
	i := s.home(hash)
	for s.slots[i].values != nil && (s.slots[i].hash != hash || s.slots[i].id != id) {
		i = s.after(i)
	}
	return i
}

// find returns the values of a video, or nil.
func (s *shard) find(hash uint64, id likes.VideoID) *values {
	return s.slots[s.search(hash, id)].values
}

// guess is like find, but does not compare ids, and so reads nothing but slots.
func (s *shard) guess(hash uint64) *values {
	i := s.home(hash)
	for s.slots[i].values != nil && s.slots[i].hash != hash {
		i = s.after(i)
	}
	return s.slots[i].values
}

// put adds or replaces the values of a video.
func (s *shard) put(hash uint64, v *values) {
	if s.used >= len(s.slots)/4*3 {
		s.grow()
	}
	at := &s.slots[s.search(hash, v.id)]
	if at.values == nil {
		s.used++
	}
	*at = slot{hash, v}
}

func (s *shard) grow() {
	old := s.slots
	s.slots = make([]slot, 2*len(old))
	for _, at := range old {
		if at.values == nil {
			continue
		}
		i := s.home(at.hash)
		for s.slots[i].values != nil {
			i = s.after(i)
		}
		s.slots[i] = at
	}
}

// remove removes a video, if the shard has it.
func (s *shard) remove(hash uint64, id likes.VideoID) {
	if i := s.search(hash, id); s.slots[i].values != nil {
		s.free(i)
	}
}

// free frees a used slot. A search ends at the first free slot, so later videos move up, unless that would put them
// before their home.
func (s *shard) free(gap int) {
	distance := func(from, to int) int { return (to - from) & (len(s.slots) - 1) }
	for i := s.after(gap); s.slots[i].values != nil; i = s.after(i) {
		if distance(s.home(s.slots[i].hash), i) >= distance(gap, i) {
			s.slots[gap] = s.slots[i]
			gap = i
		}
	}
	s.slots[gap] = slot{}
	s.used--
}

// all returns the videos, which must not be added or removed meanwhile.
func (s *shard) all() iter.Seq[*values] {
	return func(yield func(*values) bool) {
		for _, at := range s.slots {
			if at.values != nil && !yield(at.values) {
				return
			}
		}
	}
}

// trim drops copies until the shard has at most so many. They are chosen by chance: a popular video is soon back.
func (s *shard) trim(most int) {
	for s.copies > max(most, 0) {
		i := rand.N(len(s.slots))
		for s.slots[i].values == nil || s.slots[i].changed {
			i = s.after(i)
		}
		s.free(i)
		s.copies--
	}
}
