package pairstore

import (
	"cmp"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"

	"distributed-counter/internal/aside"
	"distributed-counter/processor/state"
)

// Config configures the stores in RocksDB.
type Config struct {
	// Memory is what all stores together use outside of Go's memory, in bytes: half for a cache and filters, and half
	// for write buffers. The default is 128 MiB.
	Memory int
	// Guard keeps stores from being opened or written while the disk is full. It may be nil.
	Guard *state.Guard
}

// DefaultMemory is the default of Config.Memory.
const DefaultMemory = 128 << 20

// An Engine returns the stores in a folder.
type Engine func(dir string, c Config) Stores

// Open returns the stores of a data directory: in its folder "viewers" if the directory keeps stores in RocksDB, and
// otherwise in memory. It creates nothing before a store is opened, and holds nothing while none is open.
func Open(dir *state.Dir, inRocksDB Engine, c Config) Stores {
	if dir.Kind() != state.InRocksDB {
		return NewMemory()
	}
	c.Memory = cmp.Or(c.Memory, DefaultMemory)
	return inRocksDB(filepath.Join(dir.Path(), folders), c)
}

// folders holds the stores, in the data directory.
const folders = "viewers"

// FolderPrefix begins the name of each store's folder.
const FolderPrefix = "pairs-"

// FolderOf returns the name of a store's folder.
func FolderOf(partition int32) string { return FolderPrefix + strconv.Itoa(int(partition)) }

// SetAside moves a closed store in RocksDB to where only an operator deletes it, and returns that folder. The error
// is [fs.ErrNotExist] if the data directory, which may be "", has no such store.
func SetAside(dataDir string, partition int32) (string, error) {
	folder := filepath.Join(dataDir, folders, FolderOf(partition))
	if _, err := os.Stat(folder); err != nil || dataDir == "" {
		return "", cmp.Or(err, fs.ErrNotExist)
	}
	return aside.Move(dataDir, folder)
}
