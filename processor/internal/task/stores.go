package task

import (
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/state"
)

// StoreUse tracks which stores are in use, so that a store whose partition has
// long been assigned elsewhere can be deleted.
type StoreUse struct {
	mu      sync.Mutex          // guards the next three fields; held while a store is deleted
	using   map[int32]int       // number of tasks, by partition
	unused  map[int32]time.Time // since when each store has had no task
	checked time.Time           // the last time that [StoreUse.Expired] returned any stores

	known atomic.Pointer[[]int32] // partitions that have a store, for callers that must not wait for mu
}

// Use notes that a task has started (+1) or ended (−1) its work on a store.
func (s *StoreUse) Use(partition int32, n int) {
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
func (s *StoreUse) note() {
	all := slices.AppendSeq(slices.Collect(maps.Keys(s.using)), maps.Keys(s.unused))
	s.known.Store(&all)
}

// All returns the partitions that have a store, or are about to have one. It never
// waits.
func (s *StoreUse) All() []int32 {
	if known := s.known.Load(); known != nil {
		return *known
	}
	return nil
}

// Found marks a store that exists at the start as unused.
func (s *StoreUse) Found(partition int32) {
	s.Use(partition, +1)
	s.Use(partition, -1)
}

// UnusedStoreAfter is how long a store without a task is kept.
const UnusedStoreAfter = 10 * time.Minute

// Expired returns the stores that have been unused for long enough, each with the time at which it
// became unused. It returns stores at most once in [every.UnusedCheck].
func (s *StoreUse) Expired(joined bool) map[int32]time.Time {
	s.mu.Lock()
	defer s.mu.Unlock()
	expired := make(map[int32]time.Time)
	for p, since := range s.unused {
		if !joined {
			s.unused[p] = time.Now()
		} else if time.Since(since) >= UnusedStoreAfter && time.Since(s.checked) >= every.UnusedCheck {
			expired[p] = since
		}
	}
	if len(expired) > 0 {
		s.checked = time.Now()
	}
	return expired
}

// Delete calls discard for a store, unless a task uses it.
func (s *StoreUse) Delete(partition int32, discard func(int32) error) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if _, unused := s.unused[partition]; !unused {
		return nil
	}
	delete(s.unused, partition)
	s.note()
	return discard(partition)
}

// Damaged reports whether a store has to be deleted and restored. A full disk
// is not damage, even if the error also wraps state.ErrDamaged.
func Damaged(err error) bool {
	return errors.Is(err, state.ErrDamaged) && !errors.Is(err, state.ErrNoSpace)
}
