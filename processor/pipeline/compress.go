package pipeline

import (
	"time"

	"distributed-counter/processor/transaction"
)

// A task is in a backlog when it lags by more than Grace + IdleAfter + behindAfter. Such a
// task needs all CPU time to catch up, so it does not compress what it writes.
const behindAfter = time.Minute

// behind reports whether a task that has reached the given event time is in a backlog.
func (w *worker) behind(reached time.Time) bool {
	return time.Since(w.clock.toOurs(reached)) > w.cfg.Grace+w.cfg.IdleAfter+behindAfter
}

// compress compresses what a task writes to a partition of an internal topic, unless the task is
// behind. The caller passes the event time that the task has reached. The public topics
// are never compressed, since some clients in other languages lack the codecs.
func (w *worker) compress(p *transaction.Partition, reached time.Time) {
	if w.cfg.Compress && !w.behind(reached) {
		p.Compress(w.compressor)
	}
}
