package state

import (
	"fmt"
)

// Stores are the stores of a process, by repartition partition. Several goroutines may use them, but only one at a
// time may use a given partition.
type Stores interface {
	// Open opens a store, and creates an empty one if there is none. For a store that is damaged or of another
	// version, the error wraps [ErrDamaged].
	Open(partition int) (Store, error)
	// Destroy deletes a store, if there is one. The store must not be open.
	Destroy(partition int) error
	// Partitions returns the partitions that have a store, in ascending order.
	Partitions() ([]int, error)
}

// Stores wraps s, so that a store is opened or written only while there is space.
// Without space, Open and Apply do nothing and fail with the error of [Guard.Err].
func (g *Guard) Stores(s Stores) Stores { return guardedStores{s, g} }

type guardedStores struct {
	Stores
	guard *Guard
}

func (s guardedStores) Open(partition int) (Store, error) {
	if err := s.guard.Err(); err != nil {
		return nil, err
	}
	times := s.guard.timesFull()
	opened, err := s.Stores.Open(partition)
	if err != nil {
		return nil, s.guard.note(err, times)
	}
	return guardedStore{opened, s.guard, times}, nil
}

type guardedStore struct {
	Store
	guard *Guard
	// times is how often the disk had become full before the store was opened. Once a
	// write in the background has failed, RocksDB returns the error of that write
	// until the store is closed, even if there is space again. Guard.note
	// recognizes such an old error by this number.
	times int
}

func (s guardedStore) Apply(b *WriteBatch) error {
	if err := s.guard.Err(); err != nil {
		return fmt.Errorf("apply write batch: %w", err)
	}
	return s.guard.note(s.Store.Apply(b), s.times)
}

func (s guardedStore) Wipe() error { return s.guard.note(s.Store.Wipe(), s.times) }

func (s guardedStore) Close() error {
	if s.guard.Err() != nil {
		s.Discard() // a flush might use up the last free space, and the changelog also has the buffered changes
	}
	return s.guard.note(s.Store.Close(), s.times)
}
