//go:build cgo

package rocks

import (
	"errors"
	"fmt"
	"os"
	"sync"
	"syscall"

	"distributed-counter/processor/state"

	"github.com/linxGnu/grocksdb"
)

// DB is a RocksDB database whose keys and values another package lays out. Like a [state.Store], it is locked while
// it is open, and guarded against files that would abort the process. Unlike a Store, it may be too large to be read
// in full after a crash: damage to a block shows when that block is read.
type DB struct {
	*grocksdb.DB
	Family *grocksdb.ColumnFamilyHandle // the only column family
	marker *openMarker
}

// DBOptions returns the options from which those of a [DB] start. The caller may tune both, but not the format of
// tables, and then sets the second as the table factory of the first. It must destroy both.
func DBOptions(cache *grocksdb.Cache, writeBuffer int) (*grocksdb.Options, *grocksdb.BlockBasedTableOptions) {
	t := tableOptions(cache)
	t.SetChecksum(checksumXX) // Debian's RocksDB computes CRC-32C without the CPU's instruction for it
	return options(writeBuffer), t
}

// opening is held while a DB is opened. If RocksDB aborts the process, only one marker then takes the blame.
var opening sync.Mutex

// OpenDB opens the database in a folder, or creates it. Its errors are those of [Classify].
func OpenDB(dir string, o *grocksdb.Options) (*DB, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil { // RocksDB makes its files readable by all
		return nil, classifyOS(err)
	}
	m, left, err := takeMarker(dir)
	if err != nil {
		return nil, classifyOS(err)
	}
	d := &DB{marker: m}
	if err := d.open(dir, o, unfinished(left)); err != nil {
		d.Close()
		return nil, err
	}
	return d, nil
}

// open opens the database, unless too many processes before this one have ended in the attempt.
func (d *DB) open(dir string, o *grocksdb.Options, before int) error {
	if before == mostChecks {
		return fmt.Errorf("%d processes in a row ended while opening the store: %w", before, state.ErrDamaged)
	}
	opening.Lock()
	defer opening.Unlock()
	if err := d.marker.set(markerChecking + byte(before)); err != nil {
		return classifyOS(err)
	}
	err := openTables(dir, func() error {
		db, families, err := grocksdb.OpenDbColumnFamilies(o, dir, []string{"default"}, []*grocksdb.Options{o})
		if err == nil {
			d.DB, d.Family = db, families[0]
		}
		return err
	})
	return errors.Join(err, classifyOS(d.marker.set(markerOpen)))
}

// Close closes the database, and unlocks it.
func (d *DB) Close() {
	if d.DB != nil {
		d.Family.Destroy()
		d.DB.Close()
	}
	d.marker.release()
}

// DestroyDB deletes a closed database, if there is one, and its folder, unless other files are in it.
func DestroyDB(dir string) error {
	if err := destroyStore(dir); err != nil {
		return err
	}
	_ = os.Remove(dir) // fails harmlessly if the folder has other files or is missing
	return nil
}

// classifyOS wraps [state.ErrNoSpace] around an error of the operating system, if that applies.
func classifyOS(err error) error {
	if errors.Is(err, syscall.ENOSPC) || errors.Is(err, syscall.EDQUOT) {
		return fmt.Errorf("%w: %w", state.ErrNoSpace, err)
	}
	return err
}
