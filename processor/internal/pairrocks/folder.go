//go:build cgo

package pairrocks

import (
	"fmt"
	"path/filepath"
	"sync"

	"github.com/linxGnu/grocksdb"

	"distributed-counter/internal/openfiles"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/internal/rocks"
)

const (
	// The bounds of a write buffer. A crash loses at most two buffers of a store.
	leastBuffer, mostBuffer = 256 << 10, 8 << 20
	// A write buffer begins with its filter, and grows by one block at a time. Both are small, for many stores.
	bufferFilter, bufferBlock = 0.01, 32 << 10
	// Compactions are kept short, since one thread does them for all stores of the process, COUNT's included.
	fileBytes, levelBytes, compactionBytes = 16 << 20, 32 << 20, 256 << 20
	// Merging flushed tables rewrites the whole next level, so twice the usual number are collected. Look-ups have to
	// ask more tables, but a [filter] spares a busy store most of them.
	flushedTables = 8
	// The bounds of [openFiles]. Each open table takes some memory.
	leastFiles, mostFiles = 80, 512
)

// InFolder returns the stores in a folder. It suits [pairstore.Engine].
func InFolder(dir string, c pairstore.Config) pairstore.Stores {
	return &folder{dir: dir, Config: c, compacting: make(chan struct{}, 1)}
}

// folder holds the stores of a process, each in a folder pairs-<partition>.
type folder struct {
	pairstore.Config
	dir        string
	compacting chan struct{} // full while a store is compacted in full

	mu      sync.Mutex // guards the rest
	users   int        // stores that are open, or being opened
	filters int        // bytes that filters have taken from the cache
	shared  *shared    // nil while there is no user
}

func (f *folder) path(partition int32) string {
	return filepath.Join(f.dir, pairstore.FolderOf(partition))
}

func (f *folder) Open(partition int32) (pairstore.Store, error) {
	s := &rocksStore{folder: f, shared: f.acquire(), gate: f.Guard.Gate()}
	if err := s.gate.Write(func() error { return s.open(f.path(partition)) }); err != nil {
		f.release()
		return nil, fmt.Errorf("open store %s: %w", f.path(partition), err)
	}
	return s, nil
}

func (f *folder) Destroy(partition int32) error { return rocks.DestroyDB(f.path(partition)) }

func (f *folder) Partitions() ([]int32, error) {
	numbers, err := rocks.Numbered(f.dir, pairstore.FolderPrefix)
	var partitions []int32
	for _, n := range numbers {
		partitions = append(partitions, int32(n))
	}
	return partitions, err
}

func (f *folder) acquire() *shared {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.users++; f.users == 1 {
		f.shared = newShared(f.Memory / 2)
	}
	return f.shared
}

func (f *folder) release() {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.users--; f.users == 0 {
		f.shared.free()
		f.shared = nil
	}
}

// bufferShare returns how large the write buffer of an open store may grow. Each store has a second one while the
// first is flushed. The C interface of RocksDB 7.8 has no budget for several databases.
func (f *folder) bufferShare() uint64 {
	f.mu.Lock()
	defer f.mu.Unlock()
	return uint64(f.Memory / 2 / 2 / f.users)
}

// filterShare returns how large the filter of an open store may be, in bytes. All together get half of the cache.
func (f *folder) filterShare() int {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.Memory / 2 / 2 / f.users
}

// takeFromCache shrinks the cache for a filter, if the other filters leave room. A negative size is given back.
func (f *folder) takeFromCache(size int) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.filters+size > f.Memory/2/2 {
		return false
	}
	f.filters += size
	f.shared.cache.SetCapacity(uint64(f.Memory/2 - f.filters))
	return true
}

// shared is the cache and the options of all stores. They are allocated in C.
type shared struct {
	cache            *grocksdb.Cache
	options          *grocksdb.Options
	table            *grocksdb.BlockBasedTableOptions
	read, scan       *grocksdb.ReadOptions
	write            *grocksdb.WriteOptions
	flush, flushSoon *grocksdb.FlushOptions
	compact          *grocksdb.CompactRangeOptions
}

func newShared(cacheBytes int) *shared {
	s := &shared{
		cache: grocksdb.NewLRUCache(uint64(cacheBytes)),
		read:  grocksdb.NewDefaultReadOptions(), scan: grocksdb.NewDefaultReadOptions(),
		write: grocksdb.NewDefaultWriteOptions(),
		flush: grocksdb.NewDefaultFlushOptions(), flushSoon: grocksdb.NewDefaultFlushOptions(),
		compact: grocksdb.NewCompactRangeOptions(),
	}
	s.scan.SetFillCache(false)
	s.scan.SetIgnoreRangeDeletions(true) // there are none; see [rocksStore.Likes]
	s.read.SetIgnoreRangeDeletions(true)
	s.write.SetMemtableInsertHintPerBatch(true) // the keys of a batch are sorted
	s.write.DisableWAL(true)
	s.flushSoon.SetWait(false)
	s.compact.SetExclusiveManualCompaction(false)
	s.compact.SetBottommostLevelCompaction(grocksdb.KForceOptimized)
	s.options, s.table = rocks.DBOptions(s.cache, mostBuffer)
	s.options = withoutManifestGrowth(s.options)
	tune(s.options, s.table)
	return s
}

// withoutManifestGrowth replaces o with options under which the limit on the manifest's size holds. From 10.9, RocksDB
// otherwise lets the manifest grow to six times its first size. The binding has no setter for this option.
func withoutManifestGrowth(o *grocksdb.Options) *grocksdb.Options {
	changed, err := grocksdb.GetOptionsFromString(o, "max_manifest_space_amp_pct=0")
	if err != nil {
		return o // an older RocksDB has neither the option nor the growth
	}
	o.Destroy()
	return changed
}

// tune adapts the options to pairs. Every level keeps its Bloom filters, because a new like looks for two rows that
// usually do not exist, the pair and the tally.
func tune(o *grocksdb.Options, t *grocksdb.BlockBasedTableOptions) {
	o.SetCompression(grocksdb.NoCompression) // packed ids hardly compress
	o.SetBlockBasedTableFactory(t)

	o.SetLevelCompactionDynamicLevelBytes(true)
	o.SetLevel0FileNumCompactionTrigger(flushedTables)
	o.SetTargetFileSizeBase(fileBytes)
	o.SetMaxBytesForLevelBase(levelBytes)
	o.SetMaxCompactionBytes(compactionBytes)
	o.SetMemTablePrefixBloomSizeRatio(bufferFilter)
	o.SetArenaBlockSize(bufferBlock)
	o.SetMaxOpenFiles(openFiles(openfiles.Limit()))
	// The manifest names the first and last key of each table. Written anew at each change, it forgets erased viewers.
	o.SetMaxManifestFileSize(1)
}

// openFiles returns how many files a store may keep open, if the process may open limit files. Viewers are spread over
// all tables, so a store with more tables than that keeps reopening them, which triples the cost of a like.
func openFiles(limit uint64) int {
	const share = 64 // leaves files for many other stores, and for connections
	return int(min(max(limit/share, leastFiles), mostFiles))
}

func (s *shared) free() {
	for _, part := range []interface{ Destroy() }{
		s.options, s.table, s.read, s.scan, s.write, s.flush, s.flushSoon, s.compact, s.cache,
	} {
		part.Destroy()
	}
}
