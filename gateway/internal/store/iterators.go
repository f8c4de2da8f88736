package store

import (
	"sync"

	"github.com/cockroachdb/pebble/v2"
)

// iterators read the rows of the history. Final counts come sorted by id, so an iterator usually finds the next row in
// the blocks that it has open, whereas Pebble's Get opens each file anew.
//
// An iterator sees no later write, and keeps replaced files on the disk. So each attempt to write closes them all.
type iterators struct {
	mu   sync.Mutex
	open map[byte]*pebble.Iterator // by the second byte of the keys, which is the length of their windows
}

// get returns the value of a key, or nil if there is none. The caller holds mu.
func (all *iterators) get(db *pebble.DB, key []byte) (value []byte, err error) {
	it := all.open[key[1]]
	if it == nil {
		it, err = db.NewIter(&pebble.IterOptions{UseL6Filters: true})
		if err != nil {
			return nil, err
		}
		all.open[key[1]] = it
	}
	if it.SeekPrefixGE(key) { // the default comparer takes the whole key for its prefix
		value = append([]byte{}, it.Value()...)
	}
	if err := it.Error(); err != nil {
		all.closeLocked()
		return nil, err
	}
	return value, nil
}

// commit applies a batch, which all later reads then see.
func (all *iterators) commit(b *pebble.Batch) error {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.closeLocked()
	return b.Commit(pebble.NoSync)
}

func (all *iterators) close() {
	all.mu.Lock()
	defer all.mu.Unlock()
	all.closeLocked()
}

func (all *iterators) closeLocked() {
	for _, it := range all.open {
		_ = it.Close() // get has returned its error
	}
	clear(all.open)
}
