//go:build cgo

package pairrocks

// #include <stdlib.h>
import "C"

import (
	"bytes"
	"math"
	"strconv"
	"sync"
	"unsafe"

	"distributed-counter/processor/internal/rocks"
)

// Filling a [filter] reads the whole store, so only a busy store has one. Each batch of at least busyRows rows copies
// copiedPerRow keys for each of its rows, which costs about as much as looking the rows up. A quiet site never spends
// the time or the memory.
const busyRows, copiedPerRow = 128, 16

// filtering holds a store's filter, if it has one. Only the goroutine that calls Apply changes it.
type filtering struct {
	mu     sync.RWMutex
	filter *filter
	memory []byte // in C's heap, like the cache from which it is taken
}

// dropLacking removes the places of the keys that certainly do not exist.
func (f *filtering) dropLacking(k *rowKeys) {
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.filter != nil {
		k.drop(f.filter.lacks)
	}
}

// MostPairs implements [pairstore.Store].
func (f *filtering) MostPairs(viewer string) int {
	f.mu.RLock()
	defer f.mu.RUnlock()
	if f.filter == nil {
		return math.MaxInt
	}
	return f.filter.mostPairs(appendID(make([]byte, 0, 64), viewer))
}

// change calls do with the filter, if there is one, while nobody reads it.
func (f *filtering) change(do func(*filter)) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.filter != nil {
		do(f.filter)
	}
}

// tendFilter begins, fills or drops the filter, before a batch of rows is written.
func (s *rocksStore) tendFilter(rows int) error {
	if f := s.filtering.filter; f != nil && (f.full() || len(s.memory) > s.folder.filterShare()) {
		s.dropFilter()
	}
	if rows < busyRows {
		return nil
	}
	if s.filtering.filter == nil {
		s.beginFilter()
	}
	if f := s.filtering.filter; f != nil && f.next != nil {
		return s.fillFilter(f.next, rows*copiedPerRow)
	}
	return nil
}

// beginFilter gives the store an empty filter, unless that would soon be full, or other stores have its memory.
func (s *rocksStore) beginFilter() {
	size := s.folder.filterShare()
	keys, _ := strconv.Atoi(s.db.GetProperty("rocksdb.estimate-num-keys"))
	if keys >= roomIn(size) || !s.folder.takeFromCache(size) {
		return
	}
	memory := unsafe.Slice((*byte)(C.malloc(C.size_t(size))), size) // cgo's malloc never returns nil
	clear(memory)
	counters := size / counterShare
	words := unsafe.Slice((*uint64)(unsafe.Pointer(&memory[0])), (size-counters)/8)
	s.filtering.mu.Lock()
	defer s.filtering.mu.Unlock()
	s.filtering.filter, s.memory = newFilter(words, memory[size-counters:]), memory
}

// fillFilter copies up to n keys, from a given one on.
func (s *rocksStore) fillFilter(from []byte, n int) error {
	it := s.db.NewIterator(s.scan)
	defer it.Close()
	const step = 256 // keys for which readers wait, also if they come from the disk
	for it.Seek(from); it.Valid() && n > 0; n -= step {
		s.change(func(f *filter) {
			for range step {
				f.add(it.Key().Data())
				it.Next()
				if !it.Valid() {
					return
				}
			}
			f.next = bytes.Clone(it.Key().Data())
		})
	}
	if err := rocks.Classify(it.Err()); err != nil || it.Valid() {
		return err
	}
	s.change(func(f *filter) { f.next = nil })
	return nil
}

// dropFilter gives the filter's memory back to the cache.
func (s *rocksStore) dropFilter() {
	s.change(func(*filter) {
		s.folder.takeFromCache(-len(s.memory))
		C.free(unsafe.Pointer(&s.memory[0]))
		s.filtering.filter, s.memory = nil, nil
	})
}
