//go:build cgo

package rocks

import (
	"cmp"

	"distributed-counter/processor/state"

	"github.com/linxGnu/grocksdb"
)

// Shared and the variables below give the tests in package state_test
// access to RocksDB's stores and tables.
type Shared = rocksShared

var (
	NewRealShared = newRocksShared
	DestroyStore  = destroyStore
	BlockChecksum = blockChecksum
	CheckTable    = checkTable
	ErrTable      = errTable
)

const IngestName = ingestName

// NewShared is like newRocksShared, but a small write buffer makes even the small batches of tests count as large.
func NewShared(c state.Config) *Shared {
	c.CacheBytes, c.WriteBufferBytes = cmp.Or(c.CacheBytes, 64<<20), cmp.Or(c.WriteBufferBytes, 8<<20)
	s := newRocksShared(c)
	if c.WriteBufferBytes > 0 {
		s.ingestFrom = c.WriteBufferBytes / ingestShare
	}
	return s
}

// Property returns one of RocksDB's properties, such as "rocksdb.levelstats".
func (r *rocksStore) Property(name string) string { return r.db.GetProperty(name) }

// StopCompactions turns off the store's compactions.
func (r *rocksStore) StopCompactions() error {
	return r.db.SetOptions([]string{"disable_auto_compactions"}, []string{"true"})
}

// WriteWholeFilters makes new tables with one index and one filter each.
func (s *rocksShared) WriteWholeFilters() {
	s.table.SetIndexType(grocksdb.KBinarySearchIndexType)
	s.table.SetPartitionFilters(false)
	s.options.SetBlockBasedTableFactory(s.table)
}

// CacheUsage returns the bytes that the cache holds.
func (s *rocksShared) CacheUsage() int { return int(s.cache.GetUsage()) }

// Compact moves all tables out of level 0, whose filters never leave the cache.
func (r *rocksStore) Compact() { r.db.CompactRange(grocksdb.Range{}) }
