package counts

import "hash/maphash"

// MostPrefetched is how many videos [Counts.Prefetch] takes at a time.
const MostPrefetched = 32

// Prefetch loads into the CPU's cache what the next changes of up to MostPrefetched videos will need. It changes no
// count.
//
// With many videos, a change waits for three cache misses in a row: its slot, its values and their id. Prefetch takes
// each of these steps for all videos at once, so that the CPU can overlap them.
func (c *Counts) Prefetch(ids [][]byte) {
	t := c.values
	type video struct {
		hash   uint64
		shard  *shard
		values *values
	}
	group := make([]video, 0, MostPrefetched)
	for _, id := range ids {
		hash := maphash.Bytes(t.seed, id)
		if s := t.shard(hash); s.mu.TryLock() { // or else a reader has it, or an earlier id
			group = append(group, video{hash: hash, shard: s})
		}
	}
	sum := int64(0)
	for _, g := range group {
		sum += int64(g.shard.slots[g.shard.home(g.hash)].hash)
	}
	for i, g := range group {
		group[i].values = g.shard.guess(g.hash)
	}
	for _, g := range group {
		if v := g.values; v != nil { // a field of each cache line
			sum += int64(len(v.id)) + v.running[1].end + v.finals[0].total + v.finals[2].start + int64(v.generation)
		}
	}
	for _, g := range group {
		if v := g.values; v != nil && v.id != "" {
			sum += int64(v.id[0]) + int64(v.id[len(v.id)-1])
		}
	}
	for _, g := range group {
		g.shard.mu.Unlock()
	}
	t.loaded = sum
}
