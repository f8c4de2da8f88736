// Package pairstore keeps the rows of one VIEWER task, in memory or, with package pairrocks, in RocksDB. A store is a
// copy of a partition of the topic of pairs, and the last one if Kafka loses that. It has no log of its own, so a
// crash takes it back to an earlier Apply.
package pairstore

import "distributed-counter/internal/format/pairs"

// Head says what a store is a copy of, and how far that copy goes. An empty store has the zero Head.
type Head struct {
	Topic    [16]byte // the id of the topic of pairs
	Next     int64    // the offset after the last record that was applied
	Epoch    int32    // the leader epoch of that record, or -1
	Current  int64    // in Unix milliseconds: the store has missed no tombstone from before then
	Position []byte   // the last position that was applied, encoded; nil if there is none
}

// Store holds rows. One goroutine calls Apply and Close. Any number may read, also during Apply and after Close,
// when reads return an error. Each read sees an Apply whole or not at all.
//
// Errors wrap state.ErrDamaged if the store must be destroyed, and state.ErrNoSpace if the disk is full.
// A store is too large to be checked in full after a crash, so a damaged block shows only when it is read.
type Store interface {
	// Head returns the head of the last Apply.
	Head() Head
	// Lookup fills in rows of which Viewer and Video are set. They may repeat, and come in any order.
	Lookup(rows []pairs.Row) error
	// Likes passes the likes of a viewer to see, until that returns false. They come in the order of
	// [pairs.CompareVideos], and begin after the given video, which may be empty. see must not call the store.
	Likes(viewer, after string, see func(pairs.Row) bool) error
	// MostPairs returns a number that the pairs of a viewer do not exceed. It reads nothing from the disk.
	MostPairs(viewer string) int
	// Scan looks at up to n rows from a cursor on, and returns the pairs among them that are of one of the videos,
	// and the next cursor. The first cursor is nil, and so is the one after the last row. If videos is nil, it
	// returns all rows, with the tallies.
	Scan(cursor []byte, n int, videos []string) (found []pairs.Row, next []byte, err error)
	// Apply writes the rows in order, and the head, all or nothing. It deletes the rows that do not exist.
	Apply(rows []pairs.Row, head Head) error
	// Close makes everything durable.
	Close() error
}

// Stores has the stores of a process. Several goroutines call its methods, but one at a time for a partition.
type Stores interface {
	// Open opens the store of a partition, or creates it.
	Open(partition int32) (Store, error)
	// Destroy deletes the store of a partition, which must be closed.
	Destroy(partition int32) error
	// Partitions returns the partitions that have a store.
	Partitions() ([]int32, error)
}
