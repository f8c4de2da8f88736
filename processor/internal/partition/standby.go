package partition

import (
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

// standBy reads the topic of positions until the task has to lead. It returns the subscription, which the
// caller must close.
//
// The active task deletes old positions, and may delete a position that this task is about to read. That is
// harmless, since only the last position matters: standBy starts over. But if that happens twice within
// task.AgainInterval, standBy returns the error.
func (t *partitionTask) standBy(ctx context.Context, last *committedPosition) (*fetch.Subscription, error) {
	for again := (time.Time{}); ; again = time.Now() {
		sub := t.Kafka.Reader.Subscribe(t.Topics.Positions, t.Partition, kgo.NewOffset().AtStart())
		if t.Leads() {
			return sub, nil
		}
		err := t.follow(ctx, sub, last)
		if err == nil {
			return sub, nil
		}
		sub.Close()
		if !errors.Is(err, kerr.OffsetOutOfRange) || time.Since(again) < task.AgainInterval {
			return nil, err
		}
		*last = committedPosition{}
	}
}

// follow reads the positions that the active task commits, and the idempotency keys of the likes up to the latest
// position. It returns when this task has to lead. By then, the task has all keys except those of the likes that
// came in roughly the last second. If the positions show that no like has a key, the standby reads no likes. A
// standby writes nothing to Kafka.
func (t *partitionTask) follow(ctx context.Context, sub *fetch.Subscription, last *committedPosition) error {
	end, err := t.Offset(ctx, fetch.AtEnd, sub.At.Topic)
	if err != nil {
		return err
	}
	t.Standby.Next.Store(0) // each attempt reads the topic of positions from its start
	t.Log.Info("following the positions as a standby")
	defer t.Standby.Current.Store(false)
	for {
		select {
		case <-t.Lead:
			t.Log.Info("a standby takes over", "current", t.Standby.Current.Load())
			return nil
		case <-ctx.Done():
			return ctx.Err()
		case <-t.Kafka.Reader.Done:
			return context.Canceled
		case e := <-t.Standby.EndOffsets:
			next := t.Standby.Next.Load()
			if next < e.Offset {
				sub.Expect(time.Time{})
			}
			if next < end {
				continue // the last position is not known yet
			}
			if err := t.followKeys(ctx, last); err != nil {
				return err
			}
		case <-sub.Ready:
			if err := t.followPositions(sub, last); err != nil {
				return err
			}
		}
	}
}

// followPositions takes the next fetch of the topic of positions.
func (t *partitionTask) followPositions(sub *fetch.Subscription, last *committedPosition) error {
	defer sub.Processed()
	fetch := sub.Take()
	for _, rec := range fetch.Records {
		t.Standby.Next.Store(rec.Offset + 1)
		if rec.Attrs.IsControl() || string(rec.Key) == string(task.BarrierKey) {
			continue
		}
		if err := last.see(t, rec); err != nil {
			return err
		}
	}
	if fetch.Unreadable != nil {
		if err := t.PassBatch(sub.At.Topic, fetch.Unreadable); err != nil {
			return err
		}
		t.Standby.Next.Store(fetch.Unreadable.Next)
	}
	return sub.Failed(fetch)
}

// followKeys reads the keys up to the last position. It stops at once when the task
// has to lead, because fencing the previous owner is more urgent.
func (t *partitionTask) followKeys(ctx context.Context, last *committedPosition) error {
	if last.found && last.pos.From == t.TopicID(t.Topics.Ingestion) {
		reading, stop := context.WithCancel(ctx)
		defer stop()
		go func() {
			select {
			case <-t.Lead:
				stop()
			case <-reading.Done():
			}
		}()
		r := &partitionRun{partitionTask: t, combiner: window.NewCombiner(window.CombinerConfig{Keys: t.stage.Keys},
			last.pos)}
		if err := r.findKeys(reading); t.Leads() {
			return nil
		} else if err != nil {
			return err
		}
	}
	if !t.Standby.Current.Swap(true) {
		t.Log.Info("the standby is current: it can lead at once")
	}
	return nil
}

// knownKeys are the idempotency keys that a task has read without counting likes.
type knownKeys struct {
	in   *window.Combiner // holds only keys of records before its own position; nil if no keys were read
	next int64            // the combiner has all keys of the records before this offset
}

// findKeys gives the combiner the idempotency keys that it must remember. It reuses the keys that this task knows
// already, and reads the remaining keys from Kafka.
func (r *partitionRun) findKeys(ctx context.Context) error {
	known := &r.known
	if known.in != nil {
		fit, err := r.continues(ctx, known.in.Position())
		if err != nil {
			return err
		}
		if fit {
			r.combiner.TakeKeys(known.in, known.next)
		}
		known.in.CloseKeys(r.combiner)
	}
	// Save the keys now, so that a later call can reuse them even if readKeys fails.
	*known = knownKeys{r.combiner, r.combiner.KeysFrom()}
	if err := r.readKeys(ctx); err != nil {
		if r.combiner.KeysErr() != nil {
			r.combiner.CloseKeys(nil) // they are incomplete, and their space may be needed
		}
		return err
	}
	known.next = r.combiner.Next()
	return nil
}

// continues reports whether the combiner's position is a continuation of the given earlier position. That is
// the case only if the partition still has the records before the earlier position.
func (r *partitionRun) continues(ctx context.Context, earlier window.IngestionPosition) (bool, error) {
	now := r.combiner.Position()
	if earlier.From != now.From || earlier.Next > now.Next {
		return false, nil
	}
	if earlier.Base == now.Base {
		return true, nil
	}
	// The field Base differs between the two positions. It changes when another task becomes the active task, which is
	// harmless, and when Kafka loses records. To find out whether records were lost, ask the broker where the leader
	// epoch of the earlier position ends.
	if earlier.Epoch == window.NoEpoch {
		return false, nil
	}
	end, err := r.EpochEnd(ctx, r.Topics.Ingestion, earlier.Epoch)
	return err == nil && end >= earlier.Next, err
}
