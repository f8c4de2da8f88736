//go:build cgo

package rocks

import (
	"fmt"
	"slices"
	"strings"

	"github.com/linxGnu/grocksdb"

	"distributed-counter/likes"
	"distributed-counter/processor/state"
)

// rocksStore is a [state.Store] that RocksDB keeps in a directory. [rocksShared.Open] opens
// it.
type rocksStore struct {
	shared  *rocksShared
	dir     string
	marker  *openMarker  // held while db is open
	db      *grocksdb.DB // nil once closed
	oldest  likes.Pane   // the store has no rows in panes before this one
	hasHead bool         // false while the store is empty
	rows    map[*rocksRows]struct{}
	key     []byte
}

// release closes the store without flushing.
func (r *rocksStore) release() {
	for rows := range r.rows {
		rows.free(state.ErrClosed)
	}
	r.db.Close()
	r.db = nil
}

// get returns a copy of the value of a key, or nil if there is none.
func (r *rocksStore) get(key []byte) ([]byte, error) {
	value, err := r.db.GetBytes(r.shared.read, key)
	return value, Classify(err)
}

// Head implements [state.Store].
func (r *rocksStore) Head() (state.Head, bool, error) {
	if r.db == nil {
		return state.Head{}, false, fmt.Errorf("read the store's metadata: %w", state.ErrClosed)
	}
	h, ok, err := state.ReadHead(r.get)
	if err != nil {
		return state.Head{}, false, fmt.Errorf("read the store's metadata: %w", err)
	}
	return h, ok, nil
}

// Apply implements [state.Store].
func (r *rocksStore) Apply(b *state.WriteBatch) error {
	rep, oldest := b.Seal(r.oldest)
	if r.db == nil {
		return fmt.Errorf("apply write batch: %w", state.ErrClosed)
	}
	if err := r.write(rep); err != nil {
		return fmt.Errorf("apply write batch of %d videos: %w", b.Videos(), err)
	}
	r.oldest, r.hasHead = oldest, true
	return nil
}

// write applies a sealed batch.
func (r *rocksStore) write(rep []byte) error {
	if r.mayIngest(len(rep)) {
		if changes, ok := state.SortBatch(rep); ok {
			return r.ingest(changes)
		}
	}
	batch := grocksdb.WriteBatchFrom(rep)
	defer batch.Destroy()
	return Classify(r.db.Write(r.shared.write, batch))
}

// Wipe implements [state.Store].
func (r *rocksStore) Wipe() error {
	if r.db == nil {
		return fmt.Errorf("wipe store: %w", state.ErrClosed)
	}
	r.release()
	err := destroy(r.dir)
	if err == nil {
		err = r.open()
	}
	if err != nil {
		r.marker.release()
		return fmt.Errorf("wipe store: %w", err)
	}
	return nil
}

// Discard implements [state.Store]. It drops nothing: RocksDB's write buffers are small, so Close has little to
// write anyway.
func (r *rocksStore) Discard() {}

// Close implements [state.Store].
func (r *rocksStore) Close() error {
	if r.db == nil {
		return fmt.Errorf("close store: %w", state.ErrClosed)
	}
	err := Classify(r.db.Flush(r.shared.flush))
	r.release()
	if err == nil {
		err = r.marker.set(markerClosed)
	}
	r.marker.release()
	if err != nil {
		return fmt.Errorf("close store: %w", err)
	}
	return nil
}

// Classify wraps [state.ErrLocked], [state.ErrDamaged] or [state.ErrNoSpace] around an error of
// RocksDB. It goes by the error's text, because the C interface returns no
// error codes.
func Classify(err error) error {
	if err == nil {
		return nil
	}
	text := err.Error()
	kind := func(prefixes ...string) bool {
		return slices.ContainsFunc(prefixes, func(p string) bool { return strings.HasPrefix(text, p) })
	}
	switch {
	case kind("IO error: lock ", "IO error: While lock file"):
		return fmt.Errorf("%w: %w", state.ErrLocked, err)
	case strings.Contains(text, "No space left on device"), strings.Contains(text, "Disk quota exceeded"):
		return fmt.Errorf("%w: %w", state.ErrNoSpace, err)
	case kind("Corruption", "Invalid argument", "Not implemented", "NotFound"),
		// A file of the store is missing.
		kind("IO error") && strings.Contains(text, "No such file or directory"):
		return fmt.Errorf("%w: %w", state.ErrDamaged, err)
	}
	return err
}
