//go:build cgo

package rocks

import (
	"bytes"
	"cmp"
	"fmt"

	"github.com/linxGnu/grocksdb"

	"distributed-counter/internal/loan"
	"distributed-counter/likes"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// rocksRows are the rows of a pane. RocksDB's iterator sees the store as it was when the
// iterator was created. A step to the next block takes several calls into C.
// grocksdb offers no way to combine these calls.
type rocksRows struct {
	store   *rocksStore
	options *grocksdb.ReadOptions // keeps the iterator's bounds alive, because C has pointers to them
	it      *grocksdb.Iterator    // freed and set to nil after the last row, or by Close
	started bool                  // whether the iterator is at a block whose rows are being read
	block   state.BlockReader
	ids     loan.Book
	err     error
	// witness walks along, and ignores deleted ranges. Only such an iterator reports every damaged table in older
	// versions of RocksDB.
	witness *grocksdb.Iterator
}

// Pane implements [window.Table].
func (r *rocksStore) Pane(p likes.Pane, after string) window.Rows {
	if r.db == nil {
		return state.FailedRows{Err: fmt.Errorf("read pane %d: %w", p, state.ErrClosed)}
	}
	o := grocksdb.NewDefaultReadOptions()
	o.SetIterateLowerBound(state.AppendRowKey(nil, p, ""))
	o.SetIterateUpperBound(state.AfterPane(nil, p))
	o.SetReadaheadSize(scanReadahead)
	// Keep the cache free for videos. Caching rows gains little: a pane is read only a few times in ten minutes.
	o.SetFillCache(false)
	rows := &rocksRows{store: r, options: o, it: r.db.NewIterator(o)}
	o.SetIgnoreRangeDeletions(true)
	rows.witness = r.db.NewIterator(o)
	r.rows[rows] = struct{}{}
	if after == "" {
		rows.it.SeekToFirst()
		rows.witness.SeekToFirst()
	} else {
		r.key = state.AppendRowKey(r.key[:0], p, after)
		rows.skipTo(r.key, after)
	}
	return rows
}

// Block implements [state.Store].
func (r *rocksStore) Block(p likes.Pane, id string) (key, value []byte, err error) {
	rows, ok := r.Pane(p, id).(*rocksRows)
	if !ok {
		return nil, nil, fmt.Errorf("read pane %d: %w", p, state.ErrClosed)
	}
	if rows.started && rows.err == nil {
		key, value = bytes.Clone(rows.it.Key().Data()), bytes.Clone(rows.it.Value().Data())
		rows.err = rows.confirm(key)
	}
	return key, value, rows.Close()
}

// skipTo skips the rows up to and including the given id. The first row to
// return may be in the middle of a block that begins at or before that id.
func (r *rocksRows) skipTo(key []byte, after string) {
	if r.witness.SeekForPrev(key); !r.witness.Valid() && r.witness.Err() == nil {
		r.witness.SeekToFirst()
	}
	r.it.SeekForPrev(key)
	if !r.it.Valid() {
		if r.err = Classify(r.it.Err()); r.err == nil {
			r.it.SeekToFirst()
		}
		return
	}
	r.err = r.block.Skip(r.it.Key().Data(), r.it.Value().Data(), after)
	r.started = true
}

func (r *rocksRows) Next() bool {
	r.ids.End()
	switch {
	case r.it == nil || r.err != nil:
		return false
	case r.block.More():
		r.err = r.block.Next()
		return r.err == nil
	case r.started:
		r.it.Next()
	}
	r.started = true
	if !r.it.Valid() {
		r.err = cmp.Or(Classify(r.it.Err()), r.confirm(nil))
		r.free(nil) // prevents further steps: RocksDB aborts the process if an invalid iterator is moved
		return false
	}
	key := r.it.Key().Data()
	r.err = cmp.Or(r.confirm(key), r.block.Begin(key, r.it.Value().Data()))
	return r.err == nil
}

// confirm returns an error unless everything before a key can be read. A nil key stands for the pane's end.
func (r *rocksRows) confirm(key []byte) error {
	for ; r.witness.Valid(); r.witness.Next() {
		if key != nil && bytes.Compare(r.witness.Key().Data(), key) >= 0 {
			return nil
		}
	}
	return Classify(r.witness.Err())
}

func (r *rocksRows) Row() window.Row { return r.block.Row(&r.ids) }

func (r *rocksRows) Close() error {
	r.free(nil)
	if r.err != nil {
		return fmt.Errorf("read pane: %w", r.err)
	}
	return nil
}

// free frees the iterator, and so ends the rows. After that, Close returns
// the given error, which is nil unless the store is being closed.
func (r *rocksRows) free(why error) {
	if r.it == nil {
		return
	}
	r.ids.End()
	r.it.Close()
	r.witness.Close()
	r.options.Destroy()
	r.it, r.block = nil, state.BlockReader{}
	delete(r.store.rows, r)
	if r.err == nil {
		r.err = why
	}
}
