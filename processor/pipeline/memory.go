package pipeline

import (
	"cmp"

	"distributed-counter/processor/window"
)

// Memory bounds what a processor holds, in bytes unless a comment states
// otherwise. A zero field means its default.
type Memory struct {
	// Fetches bounds the size of all records that were read and wait for their tasks.
	// Beyond this bound, only partitions without waiting records are read. 128 MiB by
	// default.
	Fetches int64
	// Fetch is the compressed size of a partition's part of a fetch. 1 MiB by
	// default.
	Fetch int32
	// KeyFetch is the compressed size of a fetch when a partition's idempotency keys
	// are read again. 1 MiB by default.
	KeyFetch int32
	// Transaction is the size of the keys and values that a task writes in one
	// transaction. 32 MiB by default.
	Transaction int
	// Sums is the number of sums that a task of PARTITION holds between two
	// transactions. [window.MaxSum] by default.
	Sums int
	// Videos bounds the memory for videos with unpublished likes, in all tasks of
	// COUNT together. If the videos need more, they are counted in several parts. 0
	// sets no limit.
	Videos int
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
func (w *worker) measureMemory(members []*member) {
	var videos int64
	for _, m := range members {
		m.mu.Lock()
		for _, r := range m.running {
			videos += r.task.videoBytes.Load()
		}
		m.mu.Unlock()
	}
	w.metrics.memory.WithLabelValues("videos").Set(float64(videos))
	w.metrics.memory.WithLabelValues("fetches").Set(float64(w.reader.memory.held.Load()))
}
