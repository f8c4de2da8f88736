package partition

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/internal/every"
	"distributed-counter/processor/internal/health"
)

// chores is the work that follows a commit now and then, in the background.
type chores struct {
	deletedAt time.Time // when old positions were last deleted
	clockAt   time.Time // when the brokers' clock was last checked
	looking   sync.WaitGroup
	atClock   atomic.Bool // set while the brokers' clock is being checked
}

// startChores starts the chores that are due. Both need the position record that has just committed.
func (r *partitionRun) startChores(ctx context.Context) {
	now := time.Now()
	position, began := r.written.position, r.txn.began
	if now.Sub(r.chores.clockAt) >= every.ClockCheck {
		r.chores.clockAt = now
		if r.Clock.ClaimComparison(now) {
			r.chores.looking.Go(func() { r.lookAtClock(ctx, position, began, now) })
		}
	}
	if now.Sub(r.chores.deletedAt) >= every.PositionTrim {
		r.chores.deletedAt = now
		r.DeleteBefore(ctx, r.Topics.Positions, position.Offset)
	}
}

// lookAtClock compares the clocks. It reads back a record that this task has
// committed between two instants of our clock, because only the broker's copy has
// the broker's timestamp. lookAtClock does nothing while an earlier call is still running,
// because a partition can have only one subscription. Calls can overlap, since a call may take
// longer than every.ClockCheck.
func (r *partitionRun) lookAtClock(ctx context.Context, rec *kgo.Record, before, after time.Time) {
	if !r.chores.atClock.CompareAndSwap(false, true) {
		return
	}
	defer r.chores.atClock.Store(false)
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	sub := r.Kafka.Reader.Subscribe(rec.Topic, rec.Partition, kgo.NewOffset().At(rec.Offset))
	defer sub.Close()
	f, err := sub.Wait(ctx)
	if err == nil && len(f.Records) > 0 && f.Records[0].Offset == rec.Offset {
		r.LearnClock(r.Log, f.Records[0], before, after)
	}
}
