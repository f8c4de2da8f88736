//go:build cgo

package rocks

import (
	"math/bits"
	"sync"
	"sync/atomic"

	"distributed-counter/processor/state"

	"github.com/linxGnu/grocksdb"
)

const (
	// RocksDB gets two threads, one to flush and one to compact. All stores of a
	// process share them. The number is small because a processor needs the CPU for other work.
	backgroundJobs = 2
	// Each table file holds about 32 MiB. At most maxOpenFiles of them are open per store; the others
	// are opened when they are read.
	fileBytes    = 32 << 20
	maxOpenFiles = 128
	// levelBytes is the size of level 1, the first level below the newly flushed files.
	// Compaction in level 1 and the levels below it removes the rows of old panes; the smaller
	// level 1 is, the sooner these rows are removed.
	levelBytes = 64 << 20
	// logBytes and logFiles limit RocksDB's own message log, which is in the store's directory.
	logBytes, logFiles = 1 << 20, 2
	manifestBytes      = 4 << 20
	bloomBits          = 10
	memtableFilter     = 0.02 // share of a write buffer: about 16 bits per video
	scanReadahead      = 256 << 10
	// leastShard is the smallest size of a shard of the cache. A shard at once drops a block that does not fit into
	// it, and a table whose filter is not partitioned has it in one block of a megabyte or more.
	leastShard = 32 << 20
)

// rocksShared is what all RocksDB stores of a process share: the cache and the
// options. It may be used by several goroutines.
type rocksShared struct {
	checking    sync.Mutex  // held while a store is read in full
	interrupted atomic.Bool // set when the process is about to end; stops readAll
	writeBack   int         // state.Config.WriteBackBytes
	ingestFrom  int         // size of the smallest batch that is ingested, in bytes
	writing     sync.Mutex  // held while a writeBack writes to RocksDB

	cache   *grocksdb.Cache
	table   *grocksdb.BlockBasedTableOptions
	options *grocksdb.Options
	read    *grocksdb.ReadOptions
	write   *grocksdb.WriteOptions
	flush   *grocksdb.FlushOptions
	ingest  *grocksdb.IngestExternalFileOptions
	env     *grocksdb.EnvOptions

	closed chan struct{}
}

// newRocksShared returns the cache and the options that all stores of a process share.
// They are allocated in C, so the caller must call Close.
func newRocksShared(c state.Config) *rocksShared {
	s := &rocksShared{
		cache:  newCache(c.CacheBytes),
		read:   grocksdb.NewDefaultReadOptions(),
		write:  grocksdb.NewDefaultWriteOptions(),
		flush:  grocksdb.NewDefaultFlushOptions(),
		ingest: grocksdb.NewDefaultIngestExternalFileOptions(),
		env:    grocksdb.NewDefaultEnvOptions(),

		closed: make(chan struct{}), writeBack: c.WriteBackBytes,
		ingestFrom: max(c.WriteBufferBytes/ingestShare, leastIngested),
	}
	keepSmall(s.closed)
	// Only rows are deleted in ranges. In older versions of RocksDB, the code for such ranges drops the error of a
	// table that cannot be read, so that its videos would seem to have no counts.
	s.read.SetIgnoreRangeDeletions(true)
	s.write.DisableWAL(true)
	s.table = tableOptions(s.cache)
	s.options = options(c.WriteBufferBytes)
	s.options.SetBlockBasedTableFactory(s.table)
	return s
}

// Close frees what the stores shared. All stores must be closed.
func (s *rocksShared) Close() {
	close(s.closed)
	s.options.Destroy()
	s.table.Destroy()
	s.read.Destroy()
	s.write.Destroy()
	s.flush.Destroy()
	s.ingest.Destroy()
	s.env.Destroy()
	s.cache.Destroy()
}

// newCache returns a cache with as many shards as have [leastShard] bytes each. Each shard has a lock of its own.
func newCache(size int) *grocksdb.Cache {
	o := grocksdb.NewLRUCacheOptions()
	defer o.Destroy()
	o.SetCapacity(uint(size))
	o.SetNumShardBits(bits.Len(uint(size / leastShard / 2)))
	return grocksdb.NewLRUCacheWithOptions(o)
}

func tableOptions(cache *grocksdb.Cache) *grocksdb.BlockBasedTableOptions {
	t := grocksdb.NewDefaultBlockBasedTableOptions()
	t.SetBlockCache(cache)
	// Indexes and filters are cached too, so that the cache bounds their memory.
	t.SetCacheIndexAndFilterBlocks(true)
	t.SetCacheIndexAndFilterBlocksWithHighPriority(true)
	t.SetPinL0FilterAndIndexBlocksInCache(true)
	t.SetFilterPolicy(grocksdb.NewBloomFilterFull(bloomBits))
	// They are read in parts of a few kilobytes, so a look-up stays cheap even if they do not fit into the cache.
	t.SetIndexType(grocksdb.KTwoLevelIndexSearchIndexType)
	t.SetPartitionFilters(true)
	t.SetPinTopLevelIndexAndFilter(true)
	// checkTable depends on these two settings.
	t.SetFormatVersion(tableVersion)
	t.SetChecksum(checksumCRC)
	return t
}

func options(writeBuffer int) *grocksdb.Options {
	o := grocksdb.NewDefaultOptions()
	o.SetCreateIfMissing(true)
	o.SetParanoidChecks(true)

	o.SetWriteBufferSize(uint64(writeBuffer))
	o.SetMaxWriteBufferNumber(2)
	// Most look-ups find nothing in a memtable. A filter detects that at a lower
	// cost than a search.
	o.SetMemTablePrefixBloomSizeRatio(memtableFilter)
	o.SetMemtableWholeKeyFiltering(true)
	o.SetLevel0SlowdownWritesTrigger(slowdownTables)
	o.SetTargetFileSizeBase(fileBytes)
	o.SetMaxBytesForLevelBase(levelBytes)
	o.SetMaxOpenFiles(maxOpenFiles)
	o.SetTableCacheNumshardbits(0) // or each of 64 shards would keep only one or two files open
	o.SetMaxFileOpeningThreads(1)
	o.SetMaxBackgroundJobs(backgroundJobs)
	o.SetCompression(grocksdb.LZ4Compression)

	o.SetInfoLogLevel(grocksdb.WarnInfoLogLevel)
	o.SetMaxLogFileSize(logBytes)
	o.SetKeepLogFileNum(logFiles)
	o.SetMaxManifestFileSize(manifestBytes)
	o.SetStatsDumpPeriodSec(0)
	o.SetStatsPersistPeriodSec(0)
	return o
}
