package pipeline

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// lookAtClock compares the clocks. It reads back a record that this task has
// committed between two instants of our clock, because only the broker's copy has
// the broker's timestamp. lookAtClock does nothing while an earlier call is still running,
// because a partition can have only one subscription. Calls can overlap, since a call may take
// longer than clockInterval.
func (r *partitionRun) lookAtClock(ctx context.Context, rec *kgo.Record, before, after time.Time) {
	if !r.atClock.CompareAndSwap(false, true) {
		return
	}
	defer r.atClock.Store(false)
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	sub := r.w.reader.subscribe(rec.Topic, rec.Partition, kgo.NewOffset().At(rec.Offset))
	defer sub.close()
	f, err := sub.wait(ctx)
	if err == nil && len(f.records) > 0 && f.records[0].Offset == rec.Offset {
		r.w.learnClock(r.log, f.records[0], before, after)
	}
}
