package window

import (
	"bytes"
	"hash/maphash"

	"distributed-counter/internal/loan"
	"distributed-counter/likes"
)

// knownVideos holds the videos that a Combiner has seen lately. It is a hash table with linear probing. The video
// of every like is looked up here, and with many videos each memory access is a cache miss. This table needs two
// accesses: one to the slot, and one to the bytes of the id. A map with strings as keys needs four accesses, and
// an allocation for each new video.
type knownVideos struct {
	seed  maphash.Seed
	slots []knownVideo // their number is a power of two; at most half of them are in use
	ids   []byte       // all ids, one after the other, each preceded by a byte with its length
	count int

	loaded uint64 // keeps the compiler from removing the loads in prefetch.go
}

// knownVideo is a slot of the hash table.
type knownVideo struct {
	hash uint32
	id   idPlace // 0 if the slot is free
	to   int32   // repartition partition
	sum  int32   // index of the video's newest sum; it may be left over from an earlier commit: see [sums.of]
}

// An idPlace is the index in knownVideos.ids at which an id begins. It is never 0, and it identifies the video.
type idPlace uint32

const leastKnownSlots = 1 << 10

func newKnownVideos() knownVideos {
	return knownVideos{seed: maphash.MakeSeed(), slots: make([]knownVideo, leastKnownSlots)}
}

// find returns a video, which is valid until the next call of learn or forget. If the video is not
// known yet, find returns nil, and the hash to pass to [knownVideos.learn].
func (k *knownVideos) find(id []byte) (*knownVideo, uint32) {
	hash := uint32(maphash.Bytes(k.seed, id))
	mask := uint32(len(k.slots) - 1)
	for i := hash & mask; ; i = (i + 1) & mask {
		v := &k.slots[i]
		if v.id == 0 {
			return nil, hash
		}
		if v.hash == hash && bytes.Equal(k.id(v.id), id) {
			return v, hash
		}
	}
}

// learn adds a video that is not known yet, and returns it. The id must be valid.
func (k *knownVideos) learn(id []byte, hash uint32, partitions int) *knownVideo {
	if 2*k.count >= len(k.slots) {
		k.grow()
	}
	k.count++
	k.ids = append(withRoom(k.ids, 1+len(id)), byte(len(id)))
	at := idPlace(len(k.ids))
	k.ids = append(k.ids, id...)
	return k.place(knownVideo{hash: hash, id: at, to: int32(likes.Partition(id, partitions))})
}

func (k *knownVideos) place(v knownVideo) *knownVideo {
	mask := uint32(len(k.slots) - 1)
	i := v.hash & mask
	for k.slots[i].id != 0 {
		i = (i + 1) & mask
	}
	k.slots[i] = v
	return &k.slots[i]
}

func (k *knownVideos) grow() {
	old := k.slots
	k.slots = make([]knownVideo, 2*len(old))
	for _, v := range old {
		if v.id != 0 {
			k.place(v)
		}
	}
}

func (k *knownVideos) id(at idPlace) []byte { return k.ids[at : at+idPlace(k.ids[at-1])] }

// forget forgets all videos.
func (k *knownVideos) forget() {
	clear(k.slots)
	loan.End(k.ids)
	k.ids, k.count = k.ids[:0], 0
}

// withRoom returns s with room for n more elements. If s has to grow, its capacity doubles. The built-in
// append would add only a quarter to a large slice, and so would copy each element four times instead of once.
func withRoom[T any](s []T, n int) []T {
	if cap(s)-len(s) >= n {
		return s
	}
	return append(make([]T, 0, max(2*cap(s), len(s)+n)), s...)
}
