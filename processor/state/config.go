package state

import "errors"

// Config configures the stores of a process: whether they are in RocksDB or in
// memory, and how much memory the RocksDB stores may use.
type Config struct {
	// Kind selects where the stores are kept. The default is [Auto].
	Kind Kind
	// RocksDB returns the stores below a directory. It is nil in a program without RocksDB.
	RocksDB func(dir string, c Config) Folder
	// CacheBytes is the size of the cache of blocks, indexes and filters that
	// all stores share.
	CacheBytes int
	// WriteBufferBytes is how much a store collects in memory before it writes a file. The store
	// can use twice that amount of memory, or twice the size of a write batch if the batch is
	// larger. WriteBufferBytes also limits how much of the changelog is read again after a
	// crash.
	//
	// Each open store has a buffer of its own: RocksDB can share one budget
	// among stores, but the C interface of version 7.8 does not offer that.
	WriteBufferBytes int
	// WriteBackBytes is the size of the write-back buffer, a part of Go's memory that holds a
	// store's recent publications. While a full buffer is written to RocksDB, new publications
	// go into a second buffer of this size. Writing a full buffer takes additional memory of
	// three times its size. A process needs this additional memory only once, because only one
	// store writes at a time. With 0, a store has no write-back buffer.
	WriteBackBytes int
}

// Kind specifies where the stores of a process are kept.
type Kind string

const (
	// InRocksDB keeps the stores on disk. It needs a program built with cgo.
	InRocksDB Kind = "rocksdb"
	// InMemory keeps the stores in memory. They last until they are destroyed
	// or the process ends, so each start restores them from the changelog.
	InMemory Kind = "memory"
	// Auto is InRocksDB if the program was built with RocksDB, otherwise InMemory.
	Auto Kind = "auto"
)

// kind returns the kind that c selects, never Auto.
func (c Config) kind() (Kind, error) {
	switch {
	case c.Kind == InMemory, c.Kind != InRocksDB && c.RocksDB == nil:
		return InMemory, nil
	case c.RocksDB == nil:
		return "", errors.New("this program was built without RocksDB: set COUNTER_STORE to memory or auto, " +
			"or build it with CGO_ENABLED=1 where RocksDB is installed")
	}
	return InRocksDB, nil
}

// newStores returns the stores of a process. RocksDB stores are kept in the directory dir.
func newStores(k Kind, dir string, c Config) Folder {
	if k == InMemory {
		return &memoryDisks{byPartition: make(map[int]*Disk)}
	}
	return c.RocksDB(dir, c)
}
