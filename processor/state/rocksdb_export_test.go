//go:build cgo

package state

// Shared and the variables below give the tests in package state_test
// access to RocksDB's stores and tables.
type Shared = rocksShared

var (
	NewShared     = newRocksShared
	DestroyStore  = destroyStore
	BlockChecksum = blockChecksum
	CheckTable    = checkTable
	ErrTable      = errTable
)
