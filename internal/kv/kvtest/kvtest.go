// Package kvtest has a store in memory, for tests.
package kvtest

import (
	"errors"
	"maps"
	"slices"
	"sync"
	"time"

	"distributed-counter/internal/kv"
	"distributed-counter/internal/loan"
	"distributed-counter/likes"
)

// Store is a kv.Store that can undo its last writes, as a crash does.
type Store struct {
	NoFolder

	mu     sync.Mutex // guards the other fields; tests with only one goroutine do not lock it
	Rows   map[string][]byte
	Before []map[string][]byte // the rows before each write since the last flush
	Full   bool
}

// New returns an empty Store.
func New() *Store { return &Store{Rows: make(map[string][]byte)} }

// Get implements kv.Store.
func (d *Store) Get(key []byte) ([]byte, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.Rows[string(key)], nil
}

// GetNext implements kv.Store.
func (d *Store) GetNext(key []byte) ([]byte, error) { return d.Get(key) }

// Write implements kv.Store.
func (d *Store) Write(rows []kv.Row) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.Full {
		return errors.New("full")
	}
	if len(rows) > 0 {
		d.Before = append(d.Before, maps.Clone(d.Rows))
	}
	for _, r := range rows {
		if r.Value == nil {
			delete(d.Rows, string(r.Key))
		} else {
			d.Rows[string(r.Key)] = r.Value
		}
	}
	return nil
}

// Clear implements kv.Store.
func (d *Store) Clear(begin, end []byte) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.Before = append(d.Before, maps.Clone(d.Rows))
	maps.DeleteFunc(d.Rows, func(key string, _ []byte) bool { return key >= string(begin) && key < string(end) })
	return nil
}

// Scan implements kv.Store.
func (d *Store) Scan(begin, end []byte, use func(key, value []byte)) error {
	d.mu.Lock()
	rows := maps.Clone(d.Rows)
	d.mu.Unlock()
	use = loan.During(use)
	for _, key := range slices.Sorted(maps.Keys(rows)) {
		if key >= string(begin) && key < string(end) {
			use([]byte(key), rows[key])
		}
	}
	return nil
}

// Pick implements kv.Store.
func (d *Store) Pick(prefix []byte, ids []likes.VideoID, use func(i int, value []byte)) error {
	return Pick(d, prefix, ids, use)
}

// Pick implements that method of a store with its Get.
func Pick(from kv.Rows, prefix []byte, ids []likes.VideoID, use func(i int, value []byte)) error {
	for i, id := range ids {
		value, err := from.Get(append(slices.Clip(prefix), id...))
		if err != nil {
			return err
		}
		if value != nil {
			value = slices.Clone(value)
			use(i, value)
			loan.End(value)
		}
	}
	return nil
}

// NoFolder has the methods of kv.Store that have nothing to do in memory. It is always open, and keeps no copies.
type NoFolder struct{}

// Open implements kv.Store.
func (NoFolder) Open() error { return nil }

// IsOpen implements kv.Store.
func (NoFolder) IsOpen() bool { return true }

// Capacity implements kv.Store.
func (NoFolder) Capacity() kv.Capacity { return kv.Capacity{} }

// Flush implements kv.Store.
func (NoFolder) Flush() error { return nil }

// SetAside implements kv.Store.
func (NoFolder) SetAside() error { return nil }

// Unrestored implements kv.Store.
func (NoFolder) Unrestored() []string { return nil }

// SaveCopy implements kv.Store.
func (NoFolder) SaveCopy() (string, error) { return "", nil }

// CopyOnce implements kv.Store.
func (NoFolder) CopyOnce(time.Time, int64) (string, bool, error) { return "", true, nil }

// LastCopy implements kv.Store.
func (NoFolder) LastCopy(time.Time) string { return "" }

// BeforeCopy implements kv.Store.
func (NoFolder) BeforeCopy(func()) {}
