package counts

import (
	"hash/maphash"

	"distributed-counter/likes"
)

// MostPrefetched is how many videos [Counts.Prefetch] takes at a time.
const MostPrefetched = 32

// Prefetch loads into the CPU's cache what the next changes of up to MostPrefetched videos will need. It changes no
// count.
//
// With many videos, a look-up waits for several cache misses in a row, and the locks around a change keep the CPU from
// overlapping them with those of the next. So Prefetch takes all locks first, and then does nothing but look-ups.
func (c *Counts) Prefetch(ids [][]byte) {
	t := c.values
	var locked [MostPrefetched]*shard
	for i, id := range ids {
		locked[i] = t.shard(maphash.Bytes(t.seed, id))
	}
	for i, s := range locked[:len(ids)] {
		if !s.mu.TryLock() { // a reader has it, or an earlier id
			locked[i] = nil
		}
	}
	var found [MostPrefetched]*values
	for i, s := range locked[:len(ids)] {
		if s != nil {
			found[i] = s.videos[likes.VideoID(ids[i])]
		}
	}
	for _, v := range found[:len(ids)] {
		if v != nil { // one field of each cache line
			t.loaded += v.total + v.running[2].start + v.finals[1].start + int64(v.generation)
		}
	}
	for _, s := range locked[:len(ids)] {
		if s != nil {
			s.mu.Unlock()
		}
	}
}
