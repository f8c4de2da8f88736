//go:build cgo

package pairrocks

import (
	"bytes"
	"hash/maphash"
	"math"
	"math/bits"
)

// Filters are not saved, because they would have to agree with the store after each crash. A store fills its filter a
// little with each large write, so a quiet site never has one. It gives the filter up once that rules out too little:
// with 512 MiB, at an estimated 130 to 170 million pairs on one processor.

// A filter knows in memory what a store certainly lacks. A new like asks for two rows that seldom exist, its pair and
// its viewer's tally, and RocksDB has to ask each of its levels.
//
// It is a Bloom filter of the keys, and a count-min sketch of each viewer's pairs. Both forget nothing, so a deleted
// row only makes them less useful. A filter is filled from the store's first key to its last, while the store changes.
// It answers for the keys before next.
type filter struct {
	words    []uint64 // each key sets three bits of one word, so that it costs one cache miss
	counters []uint8  // each pair raises one, which its viewer chooses
	seed     maphash.Seed
	added    int    // keys that have set a new bit
	next     []byte // the first key that has not been copied from the store; nil once all are
}

// counterShare says which part of a filter's memory is for its counters.
const counterShare = 8

// newFilter returns an empty filter in memory that is zero.
func newFilter(words []uint64, counters []uint8) *filter {
	return &filter{words: words, counters: counters, seed: maphash.MakeSeed(), next: []byte(firstRowKey)}
}

// roomIn returns how many keys are worth a filter of so many bytes. With them, it still rules out about half of all
// other keys.
func roomIn(size int) int { return 4 * size }

// full reports whether the filter rules out too little to be worth its memory. A crowded filter takes many new keys
// for known ones, so that happens only after a quarter more keys than a new filter would be begun for.
func (f *filter) full() bool { return f.added > roomIn(8*len(f.words)) }

func (f *filter) place(key []byte) (word *uint64, mask uint64) {
	h := maphash.Bytes(f.seed, key)
	i, _ := bits.Mul64(h, uint64(len(f.words)))
	return &f.words[i], 1<<(h&63) | 1<<(h>>6&63) | 1<<(h>>12&63)
}

func (f *filter) counter(viewer []byte) *uint8 {
	i, _ := bits.Mul64(maphash.Bytes(f.seed, viewer), uint64(len(f.counters)))
	return &f.counters[i]
}

// add notes the key of a row that exists.
func (f *filter) add(key []byte) {
	word, mask := f.place(key)
	if *word&mask != mask {
		f.added++
	}
	*word |= mask
	if mid := idLength(key); mid < len(key) {
		if n := f.counter(key[:mid]); *n < math.MaxUint8 {
			*n++
		}
	}
}

// covers reports whether the store's row with this key, if any, has been added.
func (f *filter) covers(key []byte) bool { return f.next == nil || bytes.Compare(key, f.next) < 0 }

// lacks reports whether the store certainly has no row with a key.
func (f *filter) lacks(key []byte) bool {
	word, mask := f.place(key)
	return *word&mask != mask && f.covers(key)
}

// mostPairs returns a number that the pairs of a viewer do not exceed. The viewer is the key of a tally.
func (f *filter) mostPairs(viewer []byte) int {
	n := *f.counter(viewer)
	if n == math.MaxUint8 || !f.covers(viewer) || bytes.HasPrefix(f.next, viewer) {
		return math.MaxInt
	}
	return int(n)
}
