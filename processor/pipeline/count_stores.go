package pipeline

import (
	"context"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"distributed-counter/likes"
)

// storeUse tracks which stores are in use, so that a store whose partition has
// long been assigned elsewhere can be deleted.
type storeUse struct {
	mu      sync.Mutex          // guards the next three fields; held while a store is deleted
	using   map[int32]int       // number of tasks, by repartition partition
	unused  map[int32]time.Time // since when each store has had no task
	checked time.Time           // the last time that [storeUse.expired] returned any stores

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

// note updates s.known. The caller holds mu.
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
// get its partitions back. If it still has their stores then, it need not restore them.
//
// A store is deleted only if another processor has published counts of its partition since the
// store was last used. If the partition's new leader has published nothing, the reason may be a damaged
// changelog. In that case, this store may be the only copy of the totals.
func (w *worker) deleteUnused(ctx context.Context, joined bool) {
	expired := w.stores.expired(joined)
	if len(expired) == 0 {
		return
	}
	w.background(func() {
		ctx, cancel := context.WithTimeout(ctx, unusedCheckInterval)
		defer cancel()
		for p, since := range expired {
			// "counter resize" may have removed partition p, and moved its counts to the remaining partitions.
			// In that case, the modulo selects one of the remaining partitions, whose position is checked instead.
			last, found, err := w.lastPosition(ctx, p%int32(w.cfg.RepartitionPartitions))
			had := likes.PaneOf(since.Add(-w.cfg.Grace).UnixMilli(), w.cfg.Pane) // the store has no later pane
			if err == nil && found && !last.Incomplete() && last.Published > had {
				if err := w.stores.delete(p, w.discard); err != nil {
					w.cfg.Log.Warn("cannot delete unused store", "partition", p, "err", err)
				}
			}
		}
	})
}

// unusedCheckInterval is the least time between two attempts to delete unused stores.
const unusedCheckInterval = time.Minute

// expired returns the stores that have been unused for long enough, each with the time at which it
// became unused. It returns stores at most once per unusedCheckInterval.
func (s *storeUse) expired(joined bool) map[int32]time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	expired := make(map[int32]time.Time)
	for p, since := range s.unused {
		if !joined {
			s.unused[p] = time.Now()
		} else if time.Since(since) >= unusedStoreAfter && time.Since(s.checked) >= unusedCheckInterval {
			expired[p] = since
		}
	}
	if len(expired) > 0 {
		s.checked = time.Now()
	}
	return expired
}

// delete calls discard for a store, unless a task uses it.
func (s *storeUse) delete(partition int32, discard func(int32) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, unused := s.unused[partition]; !unused {
		return nil
	}
	delete(s.unused, partition)
	s.note()
	return discard(partition)
}
