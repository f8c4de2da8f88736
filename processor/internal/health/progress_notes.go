package health

import (
	"sync"
	"time"

	"distributed-counter/processor/internal/pace"
)

// notes are what a task tells the metrics and its group's offsets. No verdict of [Progress] depends on them.
type notes struct {
	Pace Note[pace.Pace] // the commit interval that the task uses
	// Watermark is the watermark up to which PARTITION has nothing to commit, or the frontier of COUNT.
	Watermark Note[time.Time]

	// These are PARTITION's.
	Keys Note[*time.Duration] // how long idempotency keys are remembered; nil unless that is less than configured
	Hold Note[*time.Duration] // how long a hold of the watermark has waited for VIEWER in vain; nil without a hold

	// These are COUNT's.
	Sent       Note[*int64]    // committed running counts include the batches before this offset
	Final      Note[time.Time] // the final counts of all panes before this instant are committed
	Waiting    Note[time.Time] // since when running counts have waited for their turn; zero if none does
	MemoryFull Note[bool]      // the task lacks memory for all videos, so it counts only some of them at a time
	Crowded    Note[time.Time] // when the task last began a part for that reason
}

// Waited returns how long the oldest running counts have waited for their turn.
func (n *notes) Waited() time.Duration {
	if since := n.Waiting.Get(); !since.IsZero() {
		return time.Since(since)
	}
	return 0
}

// A Note is a value that a task sets, and other goroutines read. It is zero until it is set.
type Note[T any] struct {
	mu    sync.Mutex
	value T
}

// Set replaces the value.
func (n *Note[T]) Set(value T) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.value = value
}

// Get returns the value.
func (n *Note[T]) Get() T {
	n.mu.Lock()
	defer n.mu.Unlock()
	return n.value
}
