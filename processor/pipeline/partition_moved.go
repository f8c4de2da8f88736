package pipeline

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/window"
)

// An ingestion partition can change while a task depends on it: the partition's last records
// are lost when a broker fails, retention deletes likes before they are read, or the topic
// is deleted and created again. Then counting goes on with the records that were not counted
// yet, whatever offsets they have, and nothing is counted twice.

// truncated handles a partition that has lost its last records after they were
// read. Every record that is now at or after the first lost offset is new.
func (r *partitionRun) truncated(lost *kgo.ErrDataLoss) {
	pos := r.combiner.Position()
	if lost.ConsumedTo != pos.Next || lost.ResetTo >= pos.Next {
		// The client had fetched beyond the task's position, so the loss may affect only records that are not
		// counted yet. The task reads again from its position, and the client then reports any earlier loss.
		return
	}
	r.move(pos.Next, lost.ResetTo, lost.ResetToEpoch)
}

// outOfRange handles a position that is before the partition's start or beyond its end.
func (r *partitionRun) outOfRange(ctx context.Context) error {
	topic, next := r.w.cfg.Topics.Ingestion, r.combiner.Next()
	end, err := r.offsetSince(ctx, atEnd, topic, r.combiner.Position().Epoch)
	if err != nil {
		return err
	}
	start, err := r.offset(ctx, atStart, topic)
	if err != nil {
		return err
	}
	if start > next {
		r.log.Error("likes were deleted before they were counted, because the processors were down or too far behind; "+
			"the ingestion topic must keep likes longer: raise its retention.ms or retention.bytes",
			"topic", topic, "from", next, "to", start)
		r.w.metrics.lost.Add(float64(start - next))
		r.combiner.ReadEpoch(window.NoEpoch)
		r.combiner.Skip(start - 1)
		return nil
	}
	if end >= next {
		return fmt.Errorf("read %s/%d: the broker refused offset %d as out of range, "+
			"but the offset is in range now", topic, r.partition, next)
	}
	// The broker does not know the leader epoch of the last record that was read. So the task cannot find out at which
	// offset the loss began. The task therefore continues at the partition's end. Nothing is counted twice that way,
	// because every counted record that still exists lies before the end.
	r.move(next, end, window.NoEpoch)
	return nil
}

func (r *partitionRun) move(from, to int64, epoch int32) {
	topic := r.w.cfg.Topics.Ingestion
	r.log.Error("Kafka has lost likes that were counted already: "+
		"counting goes on with the records that have replaced the lost ones, and nothing is counted twice; "+
		"look for a broker that lost its disk, or an unclean leader election",
		"topic", topic, "from", to, "to", from)
	r.w.metrics.truncated.Add(float64(from - to))
	r.combiner.Move(r.w.ids[topic], to, epoch)
	r.caughtUpAt = endOffset{} // the field held the partition's end offset from before the loss
}

// continueInNewTopic moves a position to an ingestion topic that was created after the position
// was written. All records of such a topic are new, so the position moves to the topic's start.
func (t *partitionTask) continueInNewTopic(ctx context.Context, p *producer, pos *window.IngestionPosition) error {
	topic := t.w.cfg.Topics.Ingestion
	start, err := t.offset(ctx, atStart, topic)
	if err != nil {
		return err
	}
	from := pos.Next
	pos.Move(t.w.ids[topic], start, window.NoEpoch)
	if err := p.commit(ctx, []*kgo.Record{t.positionRecord(*pos)}); err != nil {
		return err
	}
	t.log.Error("the ingestion topic was deleted and created again: "+
		"counting continues at the start of the new topic, and all counts are kept; "+
		"unread likes in the old topic are lost",
		"topic", topic, "read_up_to", from, "from", start)
	return nil
}
