package store

import (
	"bytes"
	"sync"

	"github.com/cockroachdb/pebble/v2"

	"distributed-counter/internal/kv"
)

// iterators read the rows of the history, and those that come in order. An iterator often finds the next row in the
// blocks that it has open, whereas Pebble's Get opens each file anew.
//
// An iterator sees no later write, and keeps replaced files on the disk. So each attempt to write closes them all.
type iterators struct {
	mu   sync.Mutex
	open map[byte]*pebble.Iterator // by the length of the history's windows; kv.EndOfKeys stands for the counts
}

func isHistory(key []byte) bool { return len(key) > 1 && key[0] == kv.HistoryKey }

// get returns the value of a key, or nil if there is none. The caller holds mu.
func (all *iterators) get(db *pebble.DB, key []byte, inOrder bool) (value []byte, err error) {
	kind := byte(kv.EndOfKeys)
	if isHistory(key) {
		kind = key[1]
	}
	it := all.open[kind]
	if it == nil {
		it, err = db.NewIter(&pebble.IterOptions{UseL6Filters: true})
		if err != nil {
			return nil, err
		}
		all.open[kind] = it
	}
	seek := it.SeekPrefixGE // the default comparer takes the whole key for its prefix
	if inOrder {
		seek = it.SeekGE // it does without the filters, which cost more than a step in an open block
	}
	if seek(key) && bytes.Equal(it.Key(), key) {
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
