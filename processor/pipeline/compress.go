package pipeline

import (
	"time"

	"distributed-counter/processor/transaction"
)

// A task stops compressing when it lags by more than Grace + IdleAfter +
// compressWithin. In a backlog, it needs all CPU time to catch up.
const compressWithin = time.Minute

// compress compresses what a task writes to a partition of an internal topic, unless the task is
// behind. The task's progress in event time is passed in reached. The public topics
// are never compressed, since some clients in other languages lack the codecs.
func (w *worker) compress(p *transaction.Partition, reached time.Time) {
	if w.cfg.Compress && time.Since(w.clock.toOurs(reached)) <= w.cfg.Grace+w.cfg.IdleAfter+compressWithin {
		p.Compress(w.compressor)
	}
}
