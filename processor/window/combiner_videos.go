package window

import (
	"bytes"
	"hash/maphash"

	"distributed-counter/likes"
)

// knownVideos assigns a number to each video that a Combiner has seen lately. It is a hash
// table with linear probing. The video of every like is looked up here, and with many videos
// each memory access is a cache miss. This table needs two accesses: one to the slot, and
// one to the bytes of the id. A map from string to number needs four accesses, and an
// allocation for each new video.
type knownVideos struct {
	seed  maphash.Seed
	slots []knownSlot // their number is a power of two; at most half of them are in use
	ids   []byte      // all ids, one after the other
	list  []knownVideo
}

// knownSlot is a slot of the hash table. A slot is free if its field length is 0.
type knownSlot struct {
	hash, number uint32
	at, length   uint32 // where its id begins in ids, and how long it is
}

type knownVideo struct {
	at     uint32 // where its id begins in ids
	length uint8
	to     int32 // repartition partition
}

const leastKnownSlots = 1 << 10

func newKnownVideos() knownVideos {
	return knownVideos{seed: maphash.MakeSeed(), slots: make([]knownSlot, leastKnownSlots)}
}

// number returns the number of a video. If the video is not known yet, it
// returns false, and the hash to pass to [knownVideos.learn].
func (k *knownVideos) number(id []byte) (number uint32, hash uint64, ok bool) {
	hash = maphash.Bytes(k.seed, id)
	mask := uint64(len(k.slots) - 1)
	for i := hash & mask; ; i = (i + 1) & mask {
		s := &k.slots[i]
		if s.length == 0 {
			return 0, hash, false
		}
		if s.hash == uint32(hash>>32) && bytes.Equal(k.ids[s.at:s.at+s.length], id) {
			return s.number, hash, true
		}
	}
}

// learn adds a video that is not known yet, and returns its number. hash is the hash of the id.
func (k *knownVideos) learn(id []byte, hash uint64, partitions int) uint32 {
	if 2*len(k.list) >= len(k.slots) {
		k.grow()
	}
	v := knownVideo{uint32(len(k.ids)), uint8(len(id)), int32(likes.Partition(id, partitions))}
	n := uint32(len(k.list))
	k.ids = append(k.ids, id...)
	k.list = append(k.list, v)
	k.place(hash, knownSlot{uint32(hash >> 32), n, v.at, uint32(v.length)})
	return n
}

func (k *knownVideos) place(hash uint64, s knownSlot) {
	mask := uint64(len(k.slots) - 1)
	i := hash & mask
	for k.slots[i].length > 0 {
		i = (i + 1) & mask
	}
	k.slots[i] = s
}

func (k *knownVideos) grow() {
	k.slots = make([]knownSlot, 2*len(k.slots))
	for n, v := range k.list {
		hash := maphash.Bytes(k.seed, k.id(v))
		k.place(hash, knownSlot{uint32(hash >> 32), uint32(n), v.at, uint32(v.length)})
	}
}

func (k *knownVideos) id(v knownVideo) []byte { return k.ids[v.at : v.at+uint32(v.length)] }

// forget forgets all videos.
func (k *knownVideos) forget() {
	clear(k.slots)
	k.ids, k.list = k.ids[:0], k.list[:0]
}

// column holds one sum per video. A sum cannot overflow in practice, because an overflow would take 2⁴⁴ records in
// one commit.
type column struct {
	sums    []uint64 // by the video's number
	touched []uint32 // the videos whose sum is not 0
}

// add adds n likes to a video, and reports whether the video had none before.
// The argument videos is the number of known videos.
func (c *column) add(video uint32, n uint64, videos int) (first bool) {
	if int(video) >= len(c.sums) {
		c.sums = append(c.sums, make([]uint64, max(int(video)+1, videos, 2*len(c.sums))-len(c.sums))...)
	}
	first = c.sums[video] == 0
	if first {
		c.touched = append(c.touched, video)
	}
	c.sums[video] += n
	return first
}

// of returns the sum of the video with the given number.
func (c *column) of(video uint32) uint64 {
	if int(video) >= len(c.sums) {
		return 0
	}
	return c.sums[video]
}

func (c *column) reset() {
	for _, n := range c.touched {
		c.sums[n] = 0
	}
	c.touched = c.touched[:0]
}
