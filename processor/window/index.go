package window

import (
	"hash/maphash"
	"unsafe"
)

// index finds a video's [tally], which holds its unpublished counts, by the video's id. It
// is a hash table with linear probing. With many videos, the look-up dominates the cost of a
// like, because each memory access is a cache miss: a map from string to pointer needs four
// accesses (control bytes, slot, the id's bytes, tally). This table needs two, since it
// keeps the hash next to the pointer and a tally holds the bytes of its id.
//
// An index takes 21 to 128 bytes per video, and shrinks when videos are removed.
// Growing or shrinking moves all entries, but happens so rarely that the average
// cost of a change does not depend on the size.
type index struct {
	seed  maphash.Seed
	slots []indexSlot // their number is a power of two
	used  int
}

// indexSlot is a slot of the hash table. A slot is free if it has no tally.
type indexSlot struct {
	hash uint64
	t    *tally
}

// leastSlots is the initial number of slots, below which an index never
// shrinks.
const leastSlots = 1 << 10

// An index with fewer than denseSlots slots grows when it is half full, which keeps searches short. A larger index
// grows only when it is three quarters full, because its memory matters more.
const denseSlots = 1 << 17

// grownBy returns how many more bytes the index takes than an empty index. If a large index is about to grow,
// grownBy returns its future size. So the counter can report that it is full before the index doubles and exceeds
// the counter's memory limit.
func (x *index) grownBy() int {
	n := len(x.slots)
	if n >= denseSlots && x.used > n/16*11 {
		n *= 2
	}
	return (n - leastSlots) * int(unsafe.Sizeof(indexSlot{}))
}

func newIndex() index {
	return index{seed: maphash.MakeSeed(), slots: make([]indexSlot, leastSlots)}
}

// reset empties the index, and returns its old slots. Their hashes stay valid.
func (x *index) reset() []indexSlot {
	old := x.slots
	x.slots, x.used = make([]indexSlot, leastSlots), 0
	return old
}

func (x *index) hash(id []byte) uint64 { return maphash.Bytes(x.seed, id) }

// hashOf returns the hash of a tally's id.
func (x *index) hashOf(t *tally) uint64 { return maphash.String(x.seed, t.id()) }

// find returns the tally of an id, or nil. The argument hash must be the hash of that id.
func (x *index) find(hash uint64, id []byte) *tally {
	mask := uint64(len(x.slots) - 1)
	for i := hash & mask; ; i = (i + 1) & mask {
		s := &x.slots[i]
		if s.t == nil || s.hash == hash && s.t.id() == string(id) {
			return s.t
		}
	}
}

// insert adds a tally that is not in the index.
func (x *index) insert(hash uint64, t *tally) {
	if n := len(x.slots); x.used >= n/2 && (n < denseSlots || x.used >= n/4*3) {
		x.resize(2 * n)
	}
	x.used++
	x.place(indexSlot{hash, t})
}

func (x *index) place(s indexSlot) {
	mask := uint64(len(x.slots) - 1)
	i := s.hash & mask
	for x.slots[i].t != nil {
		i = (i + 1) & mask
	}
	x.slots[i] = s
}

// remove removes a tally that is in the index. Tallies in the following slots
// are moved to close the gap, because a search ends at the first free slot.
func (x *index) remove(hash uint64, t *tally) {
	mask := uint64(len(x.slots) - 1)
	free := hash & mask
	for x.slots[free].t != t {
		free = (free + 1) & mask
	}
	for i := (free + 1) & mask; x.slots[i].t != nil; i = (i + 1) & mask {
		// The search for a tally begins at its home slot, which its hash selects. If the home slot lies after the
		// free slot, that search never meets the free slot, so the tally stays where it is.
		if home := x.slots[i].hash & mask; (i-home)&mask >= (i-free)&mask {
			x.slots[free] = x.slots[i]
			free = i
		}
	}
	x.slots[free] = indexSlot{}
	x.used--
	if len(x.slots) > leastSlots && x.used < len(x.slots)/8 {
		x.resize(len(x.slots) / 2)
	}
}

func (x *index) resize(slots int) {
	old := x.slots
	x.slots = make([]indexSlot, slots)
	for _, s := range old {
		if s.t != nil {
			x.place(s)
		}
	}
}
