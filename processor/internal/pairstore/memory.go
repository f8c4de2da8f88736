package pairstore

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/state"
)

// NewMemory returns stores in Go's memory. A store outlives Close, and lasts until it is destroyed.
func NewMemory() Stores { return &memoryStores{tables: map[int32]*table{}} }

type memoryStores struct {
	mu     sync.Mutex
	tables map[int32]*table
}

// table is the content of a memory store. A row keeps its slot while it exists, so a slot's number is a cursor.
type table struct {
	mu    sync.RWMutex
	user  *memoryStore // nil while the store is closed
	head  Head
	slots []pairs.Row
	free  []int
	index map[string]map[string]int // slots by viewer and video
}

func (m *memoryStores) Open(partition int32) (Store, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	t := m.tables[partition]
	if t == nil {
		t = &table{index: map[string]map[string]int{}}
		m.tables[partition] = t
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.user != nil {
		return nil, fmt.Errorf("open store %d of pairs: %w", partition, state.ErrLocked)
	}
	t.user = &memoryStore{t}
	return t.user, nil
}

func (m *memoryStores) Destroy(partition int32) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	if t := m.tables[partition]; t != nil {
		t.mu.RLock()
		defer t.mu.RUnlock()
		if t.user != nil {
			return fmt.Errorf("destroy store %d of pairs: %w", partition, state.ErrLocked)
		}
	}
	delete(m.tables, partition)
	return nil
}

func (m *memoryStores) Partitions() ([]int32, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return slices.Sorted(maps.Keys(m.tables)), nil
}

// memoryStore is one opening of a table.
type memoryStore struct{ *table }

func (s *memoryStore) Head() Head {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.head
}

func (s *memoryStore) Lookup(rows []pairs.Row) error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.user != s {
		return state.ErrClosed
	}
	for i, r := range rows {
		if slot, ok := s.index[r.Viewer][r.Video]; ok {
			rows[i] = s.slots[slot]
		} else {
			rows[i] = pairs.Row{Viewer: r.Viewer, Video: r.Video}
		}
	}
	return nil
}

func (s *memoryStore) Likes(viewer, after string, see func(pairs.Row) bool) error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.user != s {
		return state.ErrClosed
	}
	type like struct { // with its rank, which would take most of the time of sorting
		rank, slot int
		video      string
	}
	var all []like
	for video, slot := range s.index[viewer] {
		if pairs.CompareVideos(after, video) < 0 {
			all = append(all, like{pairs.Rank(video), slot, video})
		}
	}
	slices.SortFunc(all, func(a, b like) int { return cmp.Or(a.rank-b.rank, strings.Compare(a.video, b.video)) })
	for _, l := range all {
		if !see(s.slots[l.slot]) {
			break
		}
	}
	return nil
}

func (s *memoryStore) MostPairs(viewer string) int {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return len(s.index[viewer])
}

func (s *memoryStore) Scan(cursor []byte, n int, videos []string) (found []pairs.Row, next []byte, err error) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	if s.user != s {
		return nil, nil, state.ErrClosed
	}
	slot, _ := binary.Uvarint(cursor)
	rest := s.slots[min(slot, uint64(len(s.slots))):]
	if n < len(rest) {
		rest, next = rest[:n], binary.AppendUvarint(nil, slot+uint64(n))
	}
	for _, r := range rest {
		if r.Exists && videos == nil || !r.IsTally() && slices.Contains(videos, r.Video) {
			found = append(found, r)
		}
	}
	return found, next, nil
}

func (s *memoryStore) Apply(rows []pairs.Row, head Head) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.user != s {
		return state.ErrClosed
	}
	for _, r := range rows {
		if r.Exists {
			s.put(r)
		} else {
			s.remove(r)
		}
	}
	head.Position = bytes.Clone(head.Position)
	s.head = head
	return nil
}

func (t *table) put(r pairs.Row) {
	videos := t.index[r.Viewer]
	if videos == nil {
		videos = map[string]int{}
		t.index[r.Viewer] = videos
	}
	slot, ok := videos[r.Video]
	switch last := len(t.free) - 1; {
	case ok:
	case last >= 0:
		slot, t.free = t.free[last], t.free[:last]
	default:
		slot, t.slots = len(t.slots), append(t.slots, pairs.Row{})
	}
	videos[r.Video], t.slots[slot] = slot, r
}

func (t *table) remove(r pairs.Row) {
	videos := t.index[r.Viewer]
	slot, ok := videos[r.Video]
	if !ok {
		return
	}
	t.slots[slot], t.free = pairs.Row{}, append(t.free, slot)
	if delete(videos, r.Video); len(videos) == 0 {
		delete(t.index, r.Viewer)
	}
}

func (s *memoryStore) Close() error {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.user != s {
		return state.ErrClosed
	}
	s.user = nil
	return nil
}
