package pipeline

import (
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// storeUse tracks which stores are in use, so that a store whose partition has
// long been assigned elsewhere can be deleted.
type storeUse struct {
	mu     sync.Mutex          // guards using and unused; held while a store is deleted
	using  map[int32]int       // number of tasks, by repartition partition
	unused map[int32]time.Time // since when each store has had no task

	known atomic.Pointer[[]int32] // partitions that have a store, for callers that must not wait for mu
}

// use notes that a task has started (+1) or ended (−1) its work on a store.
func (s *storeUse) use(partition int32, n int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.using == nil {
		s.using, s.unused = make(map[int32]int), make(map[int32]time.Time)
	}
	s.using[partition] += n
	delete(s.unused, partition)
	if s.using[partition] == 0 {
		delete(s.using, partition)
		s.unused[partition] = time.Now()
	}
	s.note()
}

// note updates the field known. The caller holds mu.
func (s *storeUse) note() {
	all := slices.AppendSeq(slices.Collect(maps.Keys(s.using)), maps.Keys(s.unused))
	s.known.Store(&all)
}

// all returns the partitions that have a store, or are about to have one. It never
// waits.
func (s *storeUse) all() []int32 {
	if known := s.known.Load(); known != nil {
		return *known
	}
	return nil
}

// find marks the stores that exist at the start as unused.
func (s *storeUse) find(partitions []int) {
	for _, p := range partitions {
		s.use(int32(p), +1)
		s.use(int32(p), -1)
	}
}

// deleteUnused deletes stores that have been unused for long enough. It deletes
// nothing while this process is outside its groups: after an outage, the process may
// get its partitions back, and keeping their stores then saves a restore.
func (s *storeUse) deleteUnused(w *worker, joined bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for p, since := range s.unused {
		if !joined {
			s.unused[p] = time.Now()
		}
		if !joined || time.Since(since) < unusedStoreAfter {
			continue
		}
		delete(s.unused, p)
		s.note()
		if err := w.cfg.Stores.Destroy(int(p)); err != nil {
			w.cfg.Log.Warn("cannot delete unused store", "partition", p, "err", err)
			continue
		}
		w.cfg.Log.Info("deleted unused store", "partition", p)
	}
}
