package task

import (
	"bytes"
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// BrokersAgree is how far the clocks of two brokers may differ.
const BrokersAgree = time.Minute

// PutBackCause says why a store is set aside if [Task.PutBack] is true.
const PutBackCause = "the folder of Kafka was put back from an older copy, so counting goes on from that copy"

// Input is how far a store has the records of a partition from which it was made.
type Input struct {
	health.TopicPartition
	Next  int64
	Epoch int32     // the leader epoch of the record before Next
	Until time.Time // no record before Next was stored later
}

// PutBack reports whether Kafka's folder was put back from a copy. It is for a task whose changelog has lost the
// store's last record, which had the given leader epoch. If so, it notes the loss.
//
// After any other loss, new records have a later leader epoch, which tells them from the lost ones. A copy uses the
// same epochs again, so a task that went on from its store would take new input for counted, and skip it.
func (t *Task) PutBack(ctx context.Context, barrier *kgo.Record, epoch int32, inputs ...Input) (bool, error) {
	start, err := t.Offset(ctx, fetch.AtStart, barrier.Topic)
	if err != nil {
		return false, err
	}
	// The copy was made after its last position.
	read := t.Kafka.Ranges(ctx, barrier.Topic, t.Partition)
	last, err := kclient.LastRecord(read, start, barrier.Offset, kclient.NearEnd,
		func(r *kgo.Record) bool { return bytes.Equal(r.Key, PositionKey) })
	if err != nil {
		return false, err
	}
	loss := offsetmeta.Loss{Cause: offsetmeta.PutBack}
	if last != nil {
		loss.From = last.Timestamp
	}
	if reused, err := t.reusesEpochs(ctx, barrier, epoch, loss.From, inputs); err != nil || !reused {
		return false, err
	}
	for _, in := range inputs {
		if in.Topic == t.info.Topic {
			loss.Next = in.Next
		}
	}
	t.NoteLoss(ctx, loss)
	return true, nil
}

// reusesEpochs looks for two signs of a copy. One is that the new barrier has no later epoch than the store's last
// changelog record. The other is that an offset which the task has counted now holds a record newer than the store.
//
// A record is newer if the broker stored it more than [BrokersAgree] after the store's last input. This second sign
// finds a broker that took likes under an old epoch, and then got a later one by another restart. A store's input
// counts as no older than the last position that Kafka has kept, because a held watermark understates its time.
func (t *Task) reusesEpochs(
	ctx context.Context, barrier *kgo.Record, epoch int32, kept time.Time, inputs []Input,
) (bool, error) {
	changelog := health.TopicPartition{Topic: barrier.Topic, Partition: barrier.Partition}
	stored, err := t.recordAt(ctx, changelog, barrier.Offset) // the producer knows only a lower bound of its epoch
	if err != nil || epoch == window.NoEpoch {
		return false, err
	}
	if stored != nil && stored.LeaderEpoch <= epoch {
		return true, nil
	}
	// The epoch is new, but the broker may have taken input under an old one, and have been restarted once more.
	for _, in := range inputs {
		if kept.After(in.Until) {
			in.Until = kept
		}
		later := in.Until.Add(BrokersAgree)
		offset, err := t.Kafka.Offset(ctx, fetch.AtTime(later.UnixMilli()), in.TopicPartition, window.NoEpoch)
		if err != nil {
			return false, err
		}
		if offset >= in.Next {
			continue
		}
		r, err := t.recordAt(ctx, in.TopicPartition, offset)
		if err != nil {
			return false, err
		}
		stamped := r != nil && r.Attrs.TimestampType() == commit.AppendTime
		if stamped && r.Timestamp.After(in.Until) && r.LeaderEpoch <= in.Epoch {
			return true, nil
		}
	}
	return false, nil
}

// recordAt returns the record at an offset, or nil if there is no committed one.
func (t *Task) recordAt(ctx context.Context, in health.TopicPartition, offset int64) (found *kgo.Record, err error) {
	end, err := t.Kafka.Offset(ctx, fetch.AtEnd, in, window.NoEpoch)
	if err != nil {
		return nil, err
	}
	err = t.Kafka.ReadRange(ctx, in, offset, min(offset+1, end), func(r *kgo.Record) error {
		found = r
		return nil
	})
	return found, err
}
