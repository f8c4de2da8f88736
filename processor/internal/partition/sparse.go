package partition

import (
	"context"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// mostDense is the greatest number of repartition partitions for which each commit writes to all. Sparse commits would
// save little there.
const mostDense = 12

// flush returns what the next transaction writes.
func (r *partitionRun) flush() window.Commit {
	if r.mustLevel() {
		return r.combiner.Flush(r.TopicSet.Summed())
	}
	return r.combiner.FlushSparse(r.TopicSet.Summed())
}

// mustLevel reports whether the next commit has to write to all repartition partitions.
func (r *partitionRun) mustLevel() bool {
	switch {
	case r.RepartitionPartitions <= mostDense:
		return true
	case r.Yields.Load(): // any commit may be the last
		return true
	case len(r.dead.letters) > 0: // a rebuild begins at the earliest end, and would write these letters again
		return true
	}
	return r.batchLost()
}

// endsSinceCommit returns the newest end offsets, or nil unless they were listed after the last transaction.
func (r *partitionRun) endsSinceCommit() kadm.ListedOffsets {
	if l := r.Kafka.LastSnapshot.Load(); l != nil && l.Time.After(r.written.at) {
		return l.Ends
	}
	return nil
}

// batchLost reports whether a repartition partition ends before this attempt's last batch there.
func (r *partitionRun) batchLost() bool {
	ends := r.endsSinceCommit()
	if ends == nil {
		return false
	}
	for p, last := range r.written.lastBatch {
		if end, ok := health.OffsetOf(ends, r.Topics.Repartition, p); ok && end <= last {
			return true
		}
	}
	return false
}

// lastCommitStands reports whether this attempt has committed, and the end offsets show no sign that it was fenced
// since, or that Kafka has lost its batches. Only another commit would bring either to light. A marker that is still on
// its way looks like such a sign, so this must not decide about leveling: busy brokers would get ever more to do.
func (r *partitionRun) lastCommitStands() bool {
	if r.written.position == nil || r.batchLost() {
		return false
	}
	end, ok := health.OffsetOf(r.endsSinceCommit(), r.Topics.Positions, r.Partition)
	return !ok || end == r.written.positionsEnd
}

// locate notes where the records of a committed transaction lie.
func (r *partitionRun) locate() {
	for p, written := range r.written.batches {
		r.written.lastBatch[p], _ = written.Last()
	}
	r.producer.Locate(r.written.position)
	r.written.positionsEnd = r.written.position.Offset + 2 // the last record, and its transaction's marker
	if r.combiner.Lags() != nil {
		r.written.position.Offset-- // the lags follow it
	}
}

// stop ends the task's work, and leaves its chains level if it can.
func (r *partitionRun) stop(ctx context.Context) error {
	if err := r.finish(ctx); err != nil || r.combiner.Lags() == nil {
		return err
	}
	if err := r.CheckHold(); err != nil {
		return err
	}
	r.Yields.Store(true) // which also shortens the commit's timeout
	r.commit(ctx)
	return r.finish(ctx)
}
