//go:build cgo

package pairrocks

import (
	"bytes"
	"cmp"
	"fmt"
	"runtime"
	"strconv"
	"sync"
	"sync/atomic"

	"github.com/linxGnu/grocksdb"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/internal/rocks"
	"distributed-counter/processor/state"
)

// rocksStore is a [pairstore.Store] in RocksDB.
type rocksStore struct {
	*shared
	filtering
	folder *folder
	gate   state.Gate
	head   atomic.Pointer[pairstore.Head]

	closing    chan struct{} // tells maintain to end
	emptied    chan string   // tells maintain of viewers who have lost many likes
	maintainer sync.WaitGroup

	mu sync.RWMutex // keeps Close from taking db away during a read
	db *rocks.DB    // nil once closed
}

func (s *rocksStore) open(dir string) (err error) {
	if s.db, err = rocks.OpenDB(dir, s.options); err != nil {
		return err
	}
	head, err := s.readHead()
	compacted, errCompacted := s.lastCompaction()
	if err = cmp.Or(err, errCompacted); err != nil {
		s.db.Close()
		return err
	}
	s.head.Store(&head)
	s.closing, s.emptied = make(chan struct{}), make(chan string, 64)
	s.maintainer.Go(func() { s.maintain(compacted) })
	return nil
}

func (s *rocksStore) get(key []byte) ([]byte, error) {
	value, err := s.db.GetBytes(s.read, key)
	return value, rocks.Classify(err)
}

func (s *rocksStore) readHead() (pairstore.Head, error) {
	switch value, err := s.get([]byte(headKey)); {
	case err != nil:
		return pairstore.Head{}, err
	case value != nil:
		return parseHead(value)
	}
	it := s.db.NewIterator(s.scan)
	defer it.Close()
	if it.Seek([]byte(firstRowKey)); it.Valid() {
		return pairstore.Head{}, fmt.Errorf("the store has rows, but no metadata: %w", state.ErrDamaged)
	}
	return pairstore.Head{}, rocks.Classify(it.Err())
}

// use calls f while the store cannot be closed.
func (s *rocksStore) use(what string, f func() error) error {
	s.mu.RLock()
	defer s.mu.RUnlock()
	err := state.ErrClosed
	if s.db != nil {
		err = f()
	}
	if err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	return nil
}

func (s *rocksStore) Head() pairstore.Head { return *s.head.Load() }

func (s *rocksStore) Lookup(rows []pairs.Row) error {
	keys := keysOf(rows)
	defer keys.release()
	for i, r := range rows {
		rows[i] = pairs.Row{Viewer: r.Viewer, Video: r.Video}
	}
	return s.use("look up pairs", func() error {
		s.dropLacking(keys)
		if len(keys.places) == 0 {
			return nil
		}
		keys.sort()
		err := keys.multiGet(s.db, s.read)
		for i := 0; err == nil && i < len(keys.places); i++ {
			r := &rows[keys.places[i].row]
			*r, err = parseRow(r.Viewer, r.Video, keys.values[i].bytes())
		}
		return err
	})
}

func (s *rocksStore) Likes(viewer, after string, see func(pairs.Row) bool) error {
	prefix := appendID(nil, viewer)
	first := append(appendKey(nil, pairs.Row{Viewer: viewer, Video: after}), 0)
	return s.use("list a viewer's pairs", func() error {
		o := grocksdb.NewDefaultReadOptions()
		defer o.Destroy()
		// Without a bound, the iterator would pass over the deleted rows of the following viewers.
		end := endOf(viewer)
		var pin runtime.Pinner // some versions of grocksdb give C the slice itself
		defer pin.Unpin()
		pin.Pin(&end[0])
		o.SetIterateUpperBound(end)
		// Before 8.7, the code for range deletions drops the error of a table that cannot be read, and the rest of its
		// level with it.
		o.SetIgnoreRangeDeletions(true)
		it := s.db.NewIterator(o)
		defer it.Close()
		it.Seek(first)
		return walkLikes(it, viewer, len(prefix), see)
	})
}

// parsePair returns a row. The video is the end of its key, and empty for a tally.
func parsePair(viewer string, video, value []byte) (pairs.Row, error) {
	if idLength(video) != len(video) {
		return pairs.Row{}, errLayout
	}
	return parseRow(viewer, parseID(video), value)
}

func (s *rocksStore) Scan(cursor []byte, n int, videos []string) (found []pairs.Row, next []byte, err error) {
	wanted := make(map[string]bool, len(videos))
	for _, video := range videos {
		wanted[string(appendID(nil, video))] = true
	}
	if cursor == nil {
		cursor = []byte(firstRowKey)
	}
	err = s.use("scan pairs", func() error {
		it := s.db.NewIterator(s.scan)
		defer it.Close()
		for it.Seek(cursor); it.Valid(); it.Next() {
			key := it.Key().Data()
			if n--; n < 0 {
				next = bytes.Clone(key)
				return nil
			}
			mid := idLength(key)
			if mid == 0 {
				return errLayout
			}
			if videos == nil || wanted[string(key[mid:])] {
				r, err := parsePair(parseID(key[:mid]), key[mid:], it.Value().Data())
				if err != nil {
					return err
				}
				found = append(found, r)
			}
		}
		return rocks.Classify(it.Err())
	})
	return found, next, err
}

func (s *rocksStore) Apply(rows []pairs.Row, head pairstore.Head) error {
	batch := grocksdb.NewWriteBatch()
	defer batch.Destroy()
	value := appendHead(nil, head)
	batch.Put([]byte(headKey), value)
	keys := keysOf(rows)
	defer keys.release()
	keys.sort()
	for i, at := range keys.places {
		switch key := keys.at(at); {
		case i+1 < len(rows) && bytes.Equal(key, keys.at(keys.places[i+1])): // the later row wins
		case rows[at.row].Exists:
			value = appendValue(value[:0], rows[at.row])
			batch.Put(key, value)
		default:
			batch.Delete(key)
		}
	}
	return s.use("write pairs", func() error {
		return s.gate.Write(func() error {
			// The flush comes first, so that an error always means that nothing was applied.
			if err := cmp.Or(s.trim(), s.tendFilter(len(rows))); err != nil {
				return err
			}
			s.change(func(f *filter) { // before the write, so that no reader misses a row
				for _, at := range keys.places {
					if rows[at.row].Exists {
						f.add(keys.at(at))
					}
				}
			})
			if err := s.db.Write(s.write, batch); err != nil {
				return rocks.Classify(err)
			}
			head.Position = bytes.Clone(head.Position)
			s.head.Store(&head)
			s.noteEmptied(rows)
			return nil
		})
	})
}

// trim begins a flush if the write buffer has outgrown its share of the memory.
func (s *rocksStore) trim() error {
	size, _ := strconv.ParseUint(s.db.GetProperty("rocksdb.cur-size-active-mem-table"), 10, 64)
	if size < max(s.folder.bufferShare(), leastBuffer) {
		return nil
	}
	return rocks.Classify(s.db.Flush(s.flushSoon))
}

func (s *rocksStore) Close() error {
	if s.db == nil {
		return state.ErrClosed
	}
	close(s.closing)
	s.db.DisableManualCompaction()
	s.maintainer.Wait()
	// Readers are turned away first, and need not wait for the disk.
	s.mu.Lock()
	db := s.db
	s.db = nil
	s.mu.Unlock()
	// The guard of standalone holds this call if the folder was replaced, since closing would write into the new one.
	_ = s.gate.Write(func() error { return nil })
	err := rocks.Classify(db.Flush(s.flush))
	db.Close()
	s.dropFilter()
	s.folder.release()
	if err != nil {
		return fmt.Errorf("close store of pairs: %w", err)
	}
	return nil
}
