package pipeline

import (
	"math"
	"runtime/debug"

	"github.com/KimMachineGun/automemlimit/memlimit"

	"distributed-counter/internal/settings"
	"distributed-counter/processor/state"
)

const (
	// defaultMemory is the memory of a processor for which neither
	// COUNTER_MEMORY_MIB nor a container sets a limit.
	defaultMemory = 512 << 20

	// transactionOverhead is the memory that the records of a transaction take, as a multiple of the size of their keys
	// and values. sumBytes is the memory that one of PARTITION's sums takes.
	transactionOverhead = 2
	sumBytes            = 160
	// rowOverhead is transactionOverhead for VIEWER, which also holds the rows that it has looked up.
	rowOverhead = 4

	leastWriteBuffer, mostWriteBuffer = 128 << 10, 8 << 20
	mostWriteBack                     = 48 << 20
	leastFetch, mostFetch             = 32 << 10, 1 << 20
	mostKeyFetch                      = 4 << 20
	leastTransaction, mostTransaction = 64 << 10, 32 << 20
	leastSums, mostSums               = 1 << 10, 1 << 15 // more sums would not fit into the CPU cache
)

// memory is how a processor divides its memory, in bytes. One process may own all
// partitions, for example if the other processors have died. So the memory for each partition is
// calculated as if this process owned all of them. The lists below show the parts, as
// fractions of all memory. The first three parts are outside of Go's memory:
//
//	1/8   RocksDB's cache
//	1/8   RocksDB's write buffers, two for each repartition partition
//	1/16  what C's allocator and the kernel need in addition
//
// The rest is the memory of Go's runtime (GOMEMLIMIT), which contains:
//
//	1/8   idempotency keys, divided among the ingestion partitions
//	1/16  fetched records that their tasks have not processed yet
//	1/16  sums that wait for the next transaction, divided among the ingestion partitions
//	1/16  transactions that are being written, divided among the repartition partitions
//	1/16  recent publications that RocksDB does not have yet, divided among the repartition partitions
//	15/64 videos with unpublished likes; at 512 MiB, that is about a million videos, or four million packed
//
// What remains is for the program itself, and for Go's garbage collector. The
// parts are seldom full at the same time.
//
// If viewers are on, VIEWER takes its parts first, and the lists above divide the remaining 11/16:
//
//	1/4   RocksDB's cache and write buffers for pairs
//	1/16  in Go's memory: the rows of transactions, divided among the partitions, and fetched records
type memory struct {
	pairs              int
	cache, writeBuffer int
	writeBack          int // size of a write-back buffer; a store may have two
	keys               int // memory for the idempotency keys of one ingestion partition
	limit              int64
	pipeline           Memory
}

// divide divides the processor's memory into its parts. The total is COUNTER_MEMORY_MIB if
// that is set, otherwise the memory limit of the container, otherwise defaultMemory. If the
// operator has set the size of a part, that size replaces the calculated one.
func divide(s settings.Settings) memory {
	total := s.MemoryMiB << 20
	if total == 0 {
		total = defaultMemory
		if limit, err := memlimit.FromCgroup(); err == nil {
			total = int(min(limit, math.MaxInt64/2))
		}
	}
	var pairs, viewer int
	if s.Pairs().On {
		pairs, viewer = total/4, total/16
		total -= pairs + viewer
	}
	ingestion, repartition := s.IngestionPartitions, s.RepartitionPartitions
	m := memory{
		pairs:       pairs,
		cache:       total / 8,
		writeBuffer: between(leastWriteBuffer, total/8/2/repartition, mostWriteBuffer),
		writeBack:   min(total/16/2/max(repartition, 3), mostWriteBack), // a write to RocksDB needs extra memory
		keys:        max(total/8/ingestion, 64<<10),
		pipeline: Memory{
			Fetches:     int64(total / 16),
			Fetch:       int32(between(leastFetch, total/32/(ingestion+repartition), mostFetch)),
			KeyFetch:    int32(between(leastFetch, total/32/ingestion, mostKeyFetch)),
			Transaction: between(leastTransaction, total/16/transactionOverhead/repartition, mostTransaction),
			Videos:      total / 64 * 15,
			Sums:        between(leastSums, total/16/sumBytes/ingestion, mostSums),
		},
	}
	if viewer > 0 {
		m.pipeline.ViewerFetches = int64(viewer / 2)
		each := viewer / rowOverhead / s.Pairs().Partitions
		m.pipeline.ViewerTransaction = between(leastTransaction, each, mostTransaction)
	}
	// A store's write-back buffers are empty during a restore, so the restore can use their memory.
	// A batch takes up to three times its size while it is collected and sorted.
	m.pipeline.Restore = min(2*m.writeBack/3, mostWriteBuffer)
	if n := s.StoreCacheMiB; n > 0 {
		m.cache = n << 20
	}
	if n := s.StoreWriteBufferMiB; n > 0 {
		m.writeBuffer = n << 20
	}
	if n := s.DedupeMiB; n > 0 {
		m.keys = n << 20
	}
	m.limit = max(int64(total-total/16-m.cache-2*m.writeBuffer*repartition), int64(total/4)) + int64(viewer)
	return m
}

func between(least, n, most int) int { return min(max(least, n), most) }

// LimitMemory sets the memory limit of Go's runtime, unless GOMEMLIMIT has set one. Call it only in a process that runs
// nothing but a processor. If state is kept in memory, LimitMemory sets no limit, since state grows with the number of
// videos.
func LimitMemory(s settings.Settings, dir *state.Dir) {
	if dir.Kind() != state.InMemory && debug.SetMemoryLimit(-1) == math.MaxInt64 {
		debug.SetMemoryLimit(divide(s).limit)
	}
}
