//go:build cgo

package rocks

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"

	"distributed-counter/processor/state"

	"github.com/linxGnu/grocksdb"
)

// Open opens the store in a directory, which is created if it is missing. An
// empty directory is an empty store. A store that was not closed cleanly is
// read in full first; only one store is read at a time. The error wraps [state.ErrDamaged],
// [state.ErrLocked], [state.ErrNoSpace], [state.ErrInterrupted] or an error of the operating system.
func (s *rocksShared) Open(dir string) (*rocksStore, error) {
	r := &rocksStore{shared: s, dir: dir, rows: map[*rocksRows]struct{}{}}
	err := os.MkdirAll(dir, 0o755)
	if err == nil {
		err = r.openMarked()
	}
	if err != nil {
		return nil, fmt.Errorf("open store %s: %w", dir, err)
	}
	return r, nil
}

// destroyStore deletes the store in a directory. If there is none, that is not
// an error. Files that do not belong to a store are kept. destroyStore returns [state.ErrLocked] if
// the store is open.
func destroyStore(dir string) error {
	m, _, err := takeMarker(dir)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err == nil {
		defer m.release()
		// The marker is deleted last: until then it records the store's state.
		if err = destroy(dir); err == nil {
			err = os.Remove(filepath.Join(dir, markerName))
		}
	}
	if err != nil {
		return fmt.Errorf("destroy store %s: %w", dir, err)
	}
	return nil
}

// destroy deletes the files of RocksDB.
func destroy(dir string) error {
	if err := removeIngested(dir); err != nil {
		return err
	}
	o := grocksdb.NewDefaultOptions()
	defer o.Destroy()
	return Classify(grocksdb.DestroyDb(dir, o))
}

// openMarked locks the marker. Depending on the marker's state, it then opens the store
// directly, checks the store first, or reports the store as damaged.
func (r *rocksStore) openMarked() error {
	m, left, err := takeMarker(r.dir)
	if err != nil {
		return err
	}
	r.marker = m
	switch checks := unfinished(left); {
	case left == markerClosed:
		if err = m.set(markerOpen); err == nil {
			err = r.open()
		}
	case checks == mostChecks:
		err = fmt.Errorf("%d processes in a row ended while checking the store for corruption: %w", checks, state.ErrDamaged)
	default:
		err = r.openChecked(checks)
	}
	if err != nil {
		m.release()
	}
	return err
}

// openChecked opens and reads a store that was not closed cleanly. Its
// argument is the number of earlier checks in a row that did not finish.
func (r *rocksStore) openChecked(before int) error {
	// Check one store at a time. If RocksDB aborts the process, only one store's marker then shows an unfinished check,
	// so the other stores are not treated as damaged.
	r.shared.checking.Lock()
	defer r.shared.checking.Unlock()
	if err := r.marker.set(markerChecking + byte(before)); err != nil {
		return err
	}
	err := r.open()
	if err == nil {
		if err = r.readAll(); err != nil {
			r.release()
		}
	}
	return errors.Join(err, r.marker.set(markerOpen))
}

// interruptRows is the number of keys that readAll reads between two checks for an
// interruption.
const interruptRows = 1024

// readAll reads everything that RocksDB has on disk. It fails with
// [state.ErrInterrupted] if the process is about to end.
func (r *rocksStore) readAll() error {
	o := grocksdb.NewDefaultReadOptions()
	defer o.Destroy()
	o.SetFillCache(false)
	o.SetReadaheadSize(scanReadahead)
	o.SetIgnoreRangeDeletions(true) // to check deleted rows too, since compactions read them
	it := r.db.NewIterator(o)
	defer it.Close()
	n := 0
	for it.SeekToFirst(); it.Valid(); it.Next() {
		if n++; n%interruptRows == 1 && r.shared.interrupted.Load() {
			return state.ErrInterrupted
		}
	}
	return Classify(it.Err())
}

func (r *rocksStore) open() error {
	if err := removeIngested(r.dir); err != nil {
		return err
	}
	err := openTables(r.dir, func() (err error) {
		r.db, err = grocksdb.OpenDb(r.shared.options, r.dir)
		return err
	})
	if err != nil {
		return err
	}
	_, ok, err := state.ReadHead(r.get)
	if err == nil && !ok {
		err = r.checkEmpty()
	}
	if err != nil {
		r.release()
		return err
	}
	r.oldest, r.hasHead = state.OldestPane(ok), ok
	return nil
}

// openTables calls open, which opens the database in dir, once no table is left that would abort the process.
func openTables(dir string, open func() error) error {
	broken, err := removeBrokenTables(dir)
	if err != nil {
		return err
	}
	if err = Classify(open()); err != nil && broken != nil {
		return fmt.Errorf("%w; these broken table files were deleted before the store was opened: %w", err, broken)
	}
	return err
}

// checkEmpty returns an error if a store without a head has any content.
func (r *rocksStore) checkEmpty() error {
	it := r.db.NewIterator(r.shared.read)
	defer it.Close()
	it.SeekToFirst()
	if it.Valid() {
		return fmt.Errorf("the store has data, but lacks the record with its changelog offset: %w", state.ErrDamaged)
	}
	return Classify(it.Err())
}
