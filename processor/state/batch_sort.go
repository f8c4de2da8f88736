package state

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"iter"
	"slices"
)

// sortKey stands for one record while the records of a batch are sorted. It holds the first sixteen
// bytes of the record's key, so most comparisons need not read the batch.
type sortKey struct {
	high, low uint64
	at        int // the record's offset in the batch
}

// SortBatch returns the changes of a sealed batch in ascending order of their keys. If the batch changes
// a key several times, the result has only the last of these changes. SortBatch returns false if the batch
// deletes a range of keys, because such a deletion has no place in that order.
func SortBatch(rep []byte) (iter.Seq[Change], bool) {
	keys := make([]sortKey, 0, binary.LittleEndian.Uint32(rep[8:]))
	for rest := rep[batchHeader:]; len(rest) > 0; {
		at := len(rep) - len(rest)
		var c Change
		if c, rest, _ = cutChange(rest); c.kind == recordDeleteRange {
			return nil, false
		}
		var head [16]byte
		copy(head[:], c.Key)
		keys = append(keys, sortKey{binary.BigEndian.Uint64(head[:]), binary.BigEndian.Uint64(head[8:]), at})
	}
	changeOf := func(k sortKey) Change {
		c, _, _ := cutChange(rep[k.at:])
		return c
	}
	slices.SortFunc(keys, func(a, b sortKey) int {
		switch {
		case a.high != b.high:
			return cmp.Compare(a.high, b.high)
		case a.low != b.low:
			return cmp.Compare(a.low, b.low)
		}
		return cmp.Or(bytes.Compare(changeOf(a).Key, changeOf(b).Key), cmp.Compare(b.at, a.at)) // last change first
	})
	return func(yield func(Change) bool) {
		var previous []byte // no key is empty
		for _, k := range keys {
			c := changeOf(k)
			if !bytes.Equal(c.Key, previous) && !yield(c) {
				return
			}
			previous = c.Key
		}
	}, true
}
