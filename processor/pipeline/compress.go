package pipeline

import (
	"time"

	"distributed-counter/processor/transaction"
)

// compressWithin is how far a task may be behind, beyond Grace and IdleAfter, and still compress. In a
// backlog, all CPU time goes to catching up.
const compressWithin = time.Minute

// compress compresses what a task writes to a partition of an internal topic, unless the task is
// behind. The parameter reached is the task's progress in event time. The public topics
// are never compressed, since some clients in other languages lack the codecs.
func (w *worker) compress(p *transaction.Partition, reached time.Time) {
	if w.cfg.Compress && time.Since(w.clock.toOurs(reached)) <= w.cfg.Grace+w.cfg.IdleAfter+compressWithin {
		p.Compress(w.compressor)
	}
}
