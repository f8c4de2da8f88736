// Package kvtest has a store in memory, for tests.
package kvtest

import (
	"errors"
	"maps"
	"sync"

	"distributed-counter/internal/kv"
)

// Store is a kv.Store that can undo its last writes, as a crash does.
type Store struct {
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

// Write implements kv.Store.
func (d *Store) Write(rows []kv.Row) error {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.Full {
		return errors.New("full")
	}
	d.Before = append(d.Before, maps.Clone(d.Rows))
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

// Scan implements kv.Scanner.
func (d *Store) Scan(begin, end []byte, use func(key, value []byte)) error {
	d.mu.Lock()
	rows := maps.Clone(d.Rows)
	d.mu.Unlock()
	for key, value := range rows {
		if key >= string(begin) && key < string(end) {
			use([]byte(key), value)
		}
	}
	return nil
}
