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

const IngestName = ingestName

// Property returns one of RocksDB's properties, such as "rocksdb.levelstats".
func (r *rocksStore) Property(name string) string { return r.db.GetProperty(name) }

// StopCompactions turns off the store's compactions.
func (r *rocksStore) StopCompactions() error {
	return r.db.SetOptions([]string{"disable_auto_compactions"}, []string{"true"})
}
