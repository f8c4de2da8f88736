package pipeline

import (
	"cmp"

	"distributed-counter/processor/window"
)

// Memory bounds how much data a processor holds. Sizes are in bytes. If a field is zero, its default applies.
type Memory struct {
	// Fetches bounds the total size of the fetched records that wait for their tasks. Once this bound is reached,
	// records are fetched only for tasks that have nothing left to process. The default is 128 MiB.
	Fetches int64
	// Fetch bounds the compressed size of the records that one fetch returns for one partition. The default is 1 MiB.
	Fetch int32
	// KeyFetch bounds the compressed size of a fetch when a partition's idempotency keys
	// are read back from Kafka. The default is 1 MiB.
	KeyFetch int32
	// Transaction bounds the size of the keys and values that a task writes in one
	// transaction. The default is 32 MiB.
	Transaction int
	// Sums bounds the number of sums that a task of PARTITION holds between two
	// transactions. The default is [window.MaxSum].
	Sums int
	// Videos bounds the memory for videos with unpublished likes, in all tasks of
	// COUNT together. If the videos need more, they are counted in several parts. Zero means no limit.
	Videos int
	// Restore is the size of the changes that a task of COUNT collects from the changelog before it applies them
	// to its store. Large batches make a restore faster. Whatever this size is, a batch holds at least 10,000
	// records, or Config.PartRecords if that is less.
	Restore int
}

func (m Memory) withDefaults() Memory {
	m.Fetches = cmp.Or(m.Fetches, 128<<20)
	m.Fetch = cmp.Or(m.Fetch, 1<<20)
	m.KeyFetch = cmp.Or(m.KeyFetch, 1<<20)
	m.Transaction = cmp.Or(m.Transaction, mostTransaction)
	m.Sums = cmp.Or(m.Sums, window.MaxSum)
	return m
}

// measureMemory updates the gauges of the memory that videos and fetched records take.
func (w *worker) measureMemory() {
	w.metrics.memory.WithLabelValues("videos").Set(float64(w.videoBytes.Load()))
	w.metrics.memory.WithLabelValues("fetches").Set(float64(w.reader.memory.held.Load()))
}
