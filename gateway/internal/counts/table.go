package counts

import (
	"hash/maphash"
	"strings"
	"sync/atomic"

	"distributed-counter/internal/kv"
	"distributed-counter/likes"
	"github.com/bits-and-blooms/bloom/v3"
)

// A video has one row, so that a read needs one lookup. A key for each part of it would spare the reads before a
// save, but each request would have to search all levels of the database.

// shards is the number of shards of a table. A shard is locked while a video is read from disk. With many shards, the
// lock seldom delays a reader of another video.
const shards = 1024

const (
	typicalRow   = 128     // the bytes that a typical video takes in the store, with its id
	bytesPerCopy = 350     // the memory that such a video takes in a table
	copiesBytes  = 8 << 20 // the memory for copies, unless the store grants more
)

// table holds the values of all videos. With a store, only those that have changed since the last save must be in
// memory. Beside them, it keeps copies of rows that were lately read or saved, including rows that the store lacks.
// Only the writer changes counts, in one goroutine at a time.
//
// Reading a row for each change would take most of the writer's time. So a change of a video that is not in memory
// makes partial values, which hold only the change. Their rows are read later, in the order of their ids, which is
// several times cheaper. A reader that comes first reads its row itself.
type table struct {
	seed       maphash.Seed
	shards     *[shards]shard
	disk       kv.Store // nil: everything stays in memory
	mostCopies int      // of a shard
	unsaved    []unsavedVideo
	whole      int          // so many of the first unsaved videos are known not to be partial
	ahead      *readAhead   // nil unless one has begun
	lastAhead  int          // the videos of the last readAhead since a save began
	generation uint16       // counts the saves that have begun; it may wrap, since only one is under way at a time
	loaded     int64        // keeps the compiler from removing the loads of [Counts.Prefetch]
	videos     atomic.Int64 // those that have counts; a new one may be missing while its values are partial
	attached   atomic.Bool  // the rows on the disk belong to this table; until then, they are ignored
	// written is a Bloom filter of all videos that the store may have. It is set only while
	// the feed fills an empty store from Kafka. Without the filter, the feed would spend most of
	// its time looking up videos that the store does not have.
	written *bloom.BloomFilter
}

type unsavedVideo struct {
	id   likes.VideoID // as in the values; sorting by it would wait for their memory
	hash uint64
	*values
}

func newTable(disk kv.Store) *table {
	t := &table{seed: maphash.MakeSeed(), shards: new([shards]shard), disk: disk}
	t.mostCopies = (copiesBytes + kv.CapacityOf(disk).CacheBytes) / bytesPerCopy / shards
	t.clear()
	return t
}

func (t *table) hash(id likes.VideoID) uint64 { return maphash.String(t.seed, string(id)) }

func (t *table) shard(hash uint64) *shard { return &t.shards[hash%shards] }

// getter is the method Get or GetNext of a store.
type getter func(kv.Store, []byte) ([]byte, error)

// view calls the function 'use' with the values of a video. If they cannot be read, view returns an error.
// The function 'get' reads a row that is not in memory.
func (t *table) view(id likes.VideoID, get getter, use func(*values)) error {
	hash := t.hash(id)
	s := t.shard(hash)
	s.mu.Lock()
	defer s.mu.Unlock()
	v := s.find(hash, id)
	inMemory := v != nil
	if !inMemory {
		v = &values{partial: t.attached.Load()}
	}
	v.reused = true
	if err := t.complete(id, v, get); err != nil {
		return err
	}
	if !inMemory && t.disk != nil {
		s.trim(t.mostCopies - 1)
		v.id = likes.VideoID(strings.Clone(string(id))) // the id may be a part of a long request
		s.put(hash, v)
		s.copies++
	}
	use(v)
	return nil
}

// viewNext is like [table.view], for a caller that goes through many videos in the order of their ids. It keeps no
// copy, which would only push out a popular video.
func (t *table) viewNext(id likes.VideoID, use func(*values)) error {
	hash := t.hash(id)
	s := t.shard(hash)
	s.mu.Lock()
	defer s.mu.Unlock()
	v := s.find(hash, id)
	if v == nil {
		v = &values{partial: t.attached.Load()}
	}
	if err := t.complete(id, v, kv.Store.GetNext); err != nil {
		return err
	}
	use(v)
	return nil
}

// hold calls f, and keeps the values of a video from changing until f returns.
func (t *table) hold(id likes.VideoID, f func()) {
	s := t.shard(t.hash(id))
	s.mu.Lock()
	defer s.mu.Unlock()
	f()
}

// change applies a function to the values of a video, and keeps the result. The values may be partial.
func (t *table) change(id likes.VideoID, by func(*values)) {
	hash := t.hash(id)
	s := t.shard(hash)
	s.mu.Lock()
	defer s.mu.Unlock()
	v := s.find(hash, id)
	inMemory := v != nil
	if !inMemory {
		v = &values{id: id, partial: t.attached.Load() && (t.written == nil || t.written.TestString(string(id)))}
	}
	wasCopy := inMemory && !v.changed
	beingSaved := v.changed && v.generation != t.generation
	if beingSaved {
		v = v.replace()
	}
	v.reused = inMemory
	wasEmpty := v.empty()
	by(v)
	switch {
	case v.partial:
	case wasEmpty && !v.empty():
		t.videos.Add(1)
	case !wasEmpty && v.empty():
		t.videos.Add(-1)
	}
	if !inMemory || beingSaved {
		s.put(hash, v)
	}
	switch {
	case t.disk == nil && v.empty():
		s.remove(hash, id)
	case t.disk != nil && !v.changed:
		v.changed = true
		v.generation = t.generation
		t.unsaved = append(t.unsaved, unsavedVideo{v.id, hash, v})
		if wasCopy {
			s.copies--
		}
		if t.written != nil {
			t.written.AddString(string(id))
		}
	}
}

// eachTotal calls the function 'use' once for each video with a prefix, with the total in its running counts, or 0. Any
// goroutine may call it. It reads the memory first, so that it does not miss a video that is saved meanwhile.
func (t *table) eachTotal(prefix string, use func(likes.VideoID, int64)) error {
	newer := make(map[likes.VideoID]bool)
	for i := range t.shards {
		t.shards[i].eachWithPrefix(prefix, func(id likes.VideoID, v *values) {
			if t.disk == nil {
				use(id, v.total)
			} else if v.changed && (v.live || !v.partial) {
				newer[id] = true
				use(id, v.total)
			}
		})
	}
	if t.disk == nil || !t.attached.Load() {
		return nil
	}
	begin := []byte(prefix)
	if prefix == "" {
		begin = []byte{kv.HistoryKey + 1}
	}
	return t.disk.Scan(begin, kv.EndOfPrefix([]byte(prefix)), func(key, row []byte) {
		id := likes.VideoID(key)
		if v, err := parseRow(row); err == nil && !newer[id] {
			use(id, v.total) // a damaged row is reported when its video is read
		}
	})
}

// eachWithPrefix calls the function 'use' with each video that has a prefix, unless the shard has only copies.
func (s *shard) eachWithPrefix(prefix string, use func(likes.VideoID, *values)) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.used == s.copies {
		return
	}
	for v := range s.all() {
		if strings.HasPrefix(string(v.id), prefix) {
			use(v.id, v)
		}
	}
}

// clear drops everything in memory.
func (t *table) clear() {
	t.endReadAhead()
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		s.reset()
		s.mu.Unlock()
	}
	t.unsaved, t.whole, t.lastAhead = nil, 0, 0
}
