package pipeline

import (
	"sync/atomic"
	"time"
)

// tempo chooses the interval of the beat. While transactions are quick, the brokers and this process have room
// for more of them, so tasks use the short interval. Under load, transactions take longer, and tasks return to
// the configured intervals. A tempo is safe for concurrent use.
type tempo struct {
	short time.Duration // Config.ShortInterval
	usual atomic.Int64  // moving average of the duration of this process's transactions
}

// committed notes how long a transaction took. If two calls overlap, one of them may have no effect.
func (t *tempo) committed(took time.Duration) {
	usual := time.Duration(t.usual.Load())
	took = min(took, 2*t.short) // capped, so that a single pause of a broker is not mistaken for load
	t.usual.Store(int64(usual + (took-usual)/16))
}

// interval returns the interval to use now in place of a configured one. The short interval
// must have room for two transactions in a row: one of PARTITION, and then one of COUNT.
func (t *tempo) interval(configured time.Duration) time.Duration {
	if 2*time.Duration(t.usual.Load()) < t.short {
		return min(t.short, configured)
	}
	return configured
}

// commitInterval returns the present time between two transactions of PARTITION.
func (w *worker) commitInterval() time.Duration { return w.tempo.interval(w.cfg.CommitInterval) }

// committed notes that a task's transaction has committed, and how long it took.
func (t *task) committed(took time.Duration) {
	t.w.tempo.committed(took)
	t.w.metrics.committed(t.stage.name, took)
}
