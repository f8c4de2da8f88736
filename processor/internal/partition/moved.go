package partition

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

// An ingestion partition can change while a task depends on it: the partition's last records
// are lost when a broker fails, retention deletes likes before they are read, or the topic
// is deleted and created again. Then counting goes on with the records that were not counted
// yet, whatever offsets they have, and nothing is counted twice.

// truncated handles a partition that has lost its last records after they were
// read. Every record that is now at or after the first lost offset is new.
func (r *partitionRun) truncated(ctx context.Context, lost *kgo.ErrDataLoss) {
	pos := r.combiner.Position()
	if lost.ConsumedTo != pos.Next || lost.ResetTo >= pos.Next {
		// The client had fetched beyond the task's position, so the loss may affect only records that are not
		// counted yet. The task reads again from its position, and the client then reports any earlier loss.
		return
	}
	r.move(ctx, pos.Next, lost.ResetTo, lost.ResetToEpoch)
}

// outOfRange handles a position that is before the partition's start or beyond its end.
func (r *partitionRun) outOfRange(ctx context.Context) error {
	topic, next := r.Topics.Ingestion, r.combiner.Next()
	end, err := r.OffsetSince(ctx, fetch.AtEnd, topic, r.combiner.Position().Epoch)
	if err != nil {
		return err
	}
	start, err := r.Offset(ctx, fetch.AtStart, topic)
	if err != nil {
		return err
	}
	if start > next {
		r.Log.Error("likes were deleted before they were counted",
			"topic", topic, "from", next, "to", start, "remedy", r.TopicSet.RemedyForLoss(topic))
		r.Metrics.Lost.Add(float64(start - next))
		r.lose(ctx, offsetmeta.Expired, next, start)
		r.combiner.ReadEpoch(window.NoEpoch)
		r.combiner.Skip(start - 1)
		return nil
	}
	if end >= next {
		return fmt.Errorf("read %s/%d: the broker refused offset %d as out of range, "+
			"but the offset is in range now", topic, r.Partition, next)
	}
	// The broker does not know the leader epoch of the last record that was read. So the task cannot find out at which
	// offset the loss began. The task therefore continues at the partition's end. Nothing is counted twice that way,
	// because every counted record that still exists lies before the end.
	r.move(ctx, next, end, window.NoEpoch)
	return nil
}

func (r *partitionRun) lose(ctx context.Context, cause offsetmeta.Cause, first, next int64) {
	from := time.UnixMilli(r.combiner.Position().Watermark)
	r.NoteLoss(ctx, offsetmeta.Loss{Cause: cause, From: from, First: first, Next: next})
}

func (r *partitionRun) move(ctx context.Context, from, to int64, epoch int32) {
	topic := r.Topics.Ingestion
	r.Log.Error("Kafka has lost likes that were counted already: "+
		"counting goes on with the records that have replaced the lost ones, and nothing is counted twice unless a client sends a lost like again; "+
		"look for a broker that lost its disk, or an unclean leader election",
		"topic", topic, "from", to, "to", from)
	r.Metrics.Truncated.Add(float64(from - to))
	r.lose(ctx, offsetmeta.Truncated, to, from)
	r.combiner.Move(r.TopicID(topic), to, epoch)
	r.in.caughtUpAt = health.EndOffset{} // the field held the partition's end offset from before the loss
}

// continueInNewTopic moves a position to an ingestion topic that was created after the position
// was written. All records of such a topic are new, so the position moves to the topic's start.
func (t *partitionTask) continueInNewTopic(
	ctx context.Context, p *commit.Producer, pos *window.IngestionPosition, lags []int64,
) error {
	topic := t.Topics.Ingestion
	start, err := t.Offset(ctx, fetch.AtStart, topic)
	if err != nil {
		return err
	}
	t.NoteLoss(ctx, offsetmeta.Loss{Cause: offsetmeta.Replaced, From: time.UnixMilli(pos.Watermark)})
	from := pos.Next
	pos.Move(t.TopicID(topic), start, window.NoEpoch)
	if err := p.Commit(ctx, t.withLags(t.positionRecord(*pos), lags)); err != nil {
		return err
	}
	t.Log.Error("the ingestion topic was deleted and created again: "+
		"counting continues at the start of the new topic, and all counts are kept; "+
		"unread likes in the old topic are lost",
		"topic", topic, "read_up_to", from, "from", start)
	return nil
}

// copyAge is how much older than the likes that were counted a like must be to count as a copy.
const copyAge = 2 * time.Minute

// checkSuccessor returns an error that ends the process unless the ingestion topic is a new topic that has
// taken the place of the old one, whose likes were counted up to the given time, in Unix milliseconds.
// A task counts such a topic from its start, which is wrong for a copy.
func (t *partitionTask) checkSuccessor(ctx context.Context, old window.TopicID, until int64) error {
	if err := t.CheckRetired(ctx, old); err != nil {
		return err
	}
	// With CreateTime, new likes may have old timestamps. A partition that was gone has no time.
	if t.Env.CreateTime || until > time.Now().Add(task.ClocksAgree).UnixMilli() {
		return nil
	}
	first, err := t.firstLike(ctx)
	if first == nil || first.Attrs.TimestampType() != 0 || first.Timestamp.Add(copyAge).UnixMilli() >= until {
		return err
	}
	return health.Stopf("topic %s was created again, and begins with a like of %s, so it seems to be a copy of likes that are counted already: to count only later likes, keep the source of the copy, and delete this topic's records from before %s with kafka-delete-records.sh; if none of its likes is counted yet, set COUNTER_EVENT_TIME=create",
		t.Topics.Ingestion, first.Timestamp.UTC().Format(time.RFC3339),
		time.UnixMilli(until).UTC().Format(time.RFC3339))
}

// firstLike returns the first record of the ingestion partition, or nil.
func (t *partitionTask) firstLike(ctx context.Context) (first *kgo.Record, err error) {
	errFound := errors.New("reading of the ingestion topic stopped on purpose: only one record is needed")
	err = t.Kafka.ReadCommitted(ctx, t.Topics.Ingestion, t.Partition, -1, func(r *kgo.Record) error {
		if r.Attrs.IsControl() {
			return nil
		}
		first = r
		return errFound
	})
	if errors.Is(err, errFound) {
		err = nil
	}
	return first, err
}
