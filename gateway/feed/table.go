package feed

import (
	"fmt"
	"hash/maphash"
	"sync"
	"sync/atomic"

	"distributed-counter/gateway/internal/kv"
	"distributed-counter/likes"
)

// shards is the number of shards of a table. A shard is locked while a change is sent to all clients of a video, and
// while a video is read from disk. With many shards, the lock seldom delays a reader of another video.
const shards = 1024

// typicalRow is how many bytes a typical video takes in the store, with its id.
const typicalRow = 128

// table holds the values of all videos. With a store, only the values that have changed since the last save are in
// memory, and copies of some that were read. Only Feed.Run changes values, in one goroutine at a time.
type table struct {
	seed    maphash.Seed
	shards  *[shards]shard
	store   Store        // nil: everything stays in memory
	unsaved int          // videos in memory
	saved   atomic.Int64 // videos in the store
	// written is a Bloom filter of all videos that the store may have. It is set only while
	// the feed fills an empty store from Kafka. Without the filter, the feed would spend most of
	// its time looking up videos that the store does not have.
	written *filter
}

type shard struct {
	mu     sync.Mutex // guards the rest, and orders the calls to the audience about each video
	videos map[likes.VideoID]*values
	hot    hot // never has a video that is in videos
}

func newTable(store Store) *table {
	t := &table{seed: maphash.MakeSeed(), shards: new([shards]shard), store: store}
	t.clear(0)
	return t
}

func (t *table) hash(id likes.VideoID) uint64 { return maphash.String(t.seed, string(id)) }

func (t *table) shard(hash uint64) *shard { return &t.shards[hash%shards] }

// get returns the values of a video. They are empty if the video has no counts. The caller holds the lock of s.
func (t *table) get(s *shard, id likes.VideoID) (*values, error) {
	if v := s.videos[id]; v != nil {
		return v, nil
	}
	if t.store == nil {
		return new(values), nil
	}
	row, err := t.store.Get([]byte(id))
	if err != nil {
		return nil, &kv.Error{Err: err}
	}
	v, err := parseRow(row)
	if err != nil {
		return nil, &kv.Error{Err: fmt.Errorf("counts of video %q: %w", id, err)}
	}
	v.stored = row != nil
	return &v, nil
}

// view calls the function 'use' with the values of a video. If they cannot be read, view returns an error.
func (t *table) view(id likes.VideoID, use func(*values)) error {
	hash := t.hash(id)
	s := t.shard(hash)
	s.mu.Lock()
	defer s.mu.Unlock()
	if i := s.hot.index(hash, id); i >= 0 {
		use(&s.hot.rows[i].values)
		return nil
	}
	v, err := t.get(s, id)
	if err != nil {
		return err
	}
	if t.store != nil && s.videos[id] == nil {
		s.hot.add(hash, id, v)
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

// change applies a function to the values of a video, and keeps the result.
func (t *table) change(id likes.VideoID, by func(*values)) error {
	hash := t.hash(id)
	s := t.shard(hash)
	s.mu.Lock()
	defer s.mu.Unlock()
	v, err := new(values), error(nil)
	if t.written == nil || t.written.has(hash) {
		v, err = t.get(s, id)
	}
	if err != nil {
		return err
	}
	s.hot.remove(hash, id)
	if by(v); v.empty() && !v.stored {
		delete(s.videos, id)
		return nil
	}
	if s.videos[id] == nil {
		s.videos[id] = v
		t.unsaved++
		if t.written != nil {
			t.written.add(hash)
		}
	}
	return nil
}

// changed returns the rows of all videos in memory, and how many videos the store will
// have once these rows are written.
func (t *table) changed() (rows []Row, videos int64) {
	videos = t.saved.Load()
	rows = make([]Row, 0, t.unsaved+1)            // one more row is for the saved state
	text := make([]byte, 0, typicalRow*t.unsaved) // one buffer for all rows is faster than an allocation per row
	for i := range t.shards {
		for id, v := range t.shards[i].videos { // without the lock, since only this goroutine writes
			begin := len(text)
			text = append(text, id...)
			value := len(text)
			text = v.append(text)
			row := Row{Key: text[begin:value:value]}
			if len(text) > value {
				row.Value = text[value:len(text):len(text)]
			}
			if !v.stored {
				videos++
			} else if row.Value == nil {
				videos--
			}
			rows = append(rows, row)
		}
	}
	return rows, videos
}

// eachTotal calls the function 'use' with the total in the running counts of each video, or 0.
func (t *table) eachTotal(use func(likes.VideoID, int64)) error {
	if t.store != nil {
		err := kv.Scan(t.store, []byte{kv.HistoryKey + 1}, []byte{kv.EndOfKeys}, func(key, row []byte) {
			id := likes.VideoID(key)
			if v, err := parseRow(row); err == nil && t.shard(t.hash(id)).videos[id] == nil {
				use(id, v.total) // a damaged row is reported when its video is read
			}
		})
		if err != nil {
			return err
		}
	}
	for i := range t.shards {
		for id, v := range t.shards[i].videos { // without the lock, since only this goroutine writes
			use(id, v.total)
		}
	}
	return nil
}

// len returns the number of videos that have counts. With a store, it returns the number as of the last save.
func (t *table) len() int {
	if t.store != nil {
		return int(t.saved.Load())
	}
	n := 0
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		n += len(s.videos)
		s.mu.Unlock()
	}
	return n
}

// cool drops the copies of rows. Call it after the store was cleared.
func (t *table) cool() {
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		s.hot = hot{}
		s.mu.Unlock()
	}
}

// clear drops the changed values. The argument 'saved' is the number of videos in the store.
func (t *table) clear(saved int64) {
	t.saved.Store(saved)
	for i := range t.shards {
		s := &t.shards[i]
		s.mu.Lock()
		s.videos = make(map[likes.VideoID]*values)
		s.mu.Unlock()
	}
	t.unsaved = 0
}
