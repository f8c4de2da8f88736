package pipeline

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/window"
)

func (t *partitionTask) positionRecord(pos window.IngestionPosition) *kgo.Record {
	return &kgo.Record{Topic: t.w.cfg.Topics.Positions, Partition: t.partition, Key: positionKey,
		Value: pos.Append(nil)}
}

// committedPosition holds the last position that the topic of positions contains for a partition.
type committedPosition struct {
	pos   window.IngestionPosition
	found bool
	asked bool // after the position was written, COUNT asked for missing likes to be sent again
}

// see updates c with a record of the topic of positions.
func (c *committedPosition) see(t *partitionTask, r *kgo.Record) error {
	switch string(r.Key) {
	case string(positionKey):
	case string(resumeKey):
		c.asked = true
		return nil
	default:
		t.passKey(r)
		return nil
	}
	pos, err := window.ParseIngestionPosition(r.Value)
	if err != nil {
		return t.passRecord(r, err)
	}
	if topics := t.w.cfg.Topics; pos.To == t.w.ids[topics.Positions] {
		// A position of version 1 names its own topic. If the repartition topic was replaced
		// since, COUNT finds the chain broken, and asks for the missing likes.
		pos.To = t.w.ids[topics.Repartition]
	}
	*c = committedPosition{pos: pos, found: true}
	return nil
}

// findPosition reads the topic of positions for as long as the task is a standby. Then it
// fences the transactional id, and returns the position to begin at: the last position that
// was written. If there is no such position, or if it is no longer valid, findPosition
// writes a new position, and returns it. The caller closes the producer.
func (t *partitionTask) findPosition(
	ctx context.Context,
) (*producer, window.IngestionPosition, []window.Resumption, error) {
	var last committedPosition
	sub, err := t.standBy(ctx, &last)
	if err != nil {
		return nil, last.pos, nil, err
	}
	defer sub.close()
	producer, barrier, err := t.fence(ctx, sub.at.topic)
	if err != nil {
		return nil, last.pos, nil, err
	}
	err = t.readOn(ctx, sub, barrier, func(r *kgo.Record) error { return last.see(t, r) })
	var pos window.IngestionPosition
	var resume []window.Resumption
	if err == nil {
		last.pos.Resuming = last.pos.Resuming || last.asked
		pos, resume, err = t.checkPosition(ctx, producer, last.pos, last.found)
	}
	if err != nil {
		producer.close()
		return nil, pos, nil, fmt.Errorf("find position: %w", err)
	}
	return producer, pos, resume, nil
}

// checkPosition returns the position at which the task begins. The argument pos is the last position that was written,
// and the argument found reports whether there is such a position.
func (t *partitionTask) checkPosition(
	ctx context.Context, p *producer, pos window.IngestionPosition, found bool,
) (window.IngestionPosition, []window.Resumption, error) {
	topics := t.w.cfg.Topics
	id := window.Identity{Group: t.w.cfg.Group, Pane: t.w.cfg.Pane, From: t.w.ids[topics.Ingestion],
		To: t.w.ids[topics.Repartition]}
	if found {
		if err := checkIdentity(pos.Identity, id, t.positionIn(topics.Positions)); err != nil {
			return pos, nil, err
		}
		if pos.To == id.To && !pos.Resuming {
			if pos.From != id.From {
				if err := t.checkSuccessor(ctx, pos.From, pos.Watermark); err != nil {
					return pos, nil, err
				}
				err := t.continueInNewTopic(ctx, p, &pos)
				return pos, nil, err
			}
			return pos, nil, nil
		}
	}
	began, first := time.Now(), int64(0)
	if pos.From == id.From {
		first = pos.First
	}
	next, resume, known, err := t.resumeFromBatches(ctx, id, first)
	if err == nil && !known {
		next, resume = window.IngestionPosition{Identity: id, Epoch: window.NoEpoch}, nil
		next.Next, err = t.firstOffset(ctx)
		next.Next = max(next.Next, first)
		next.First = next.Next
	}
	if err == nil {
		err = p.commit(ctx, []*kgo.Record{t.positionRecord(next)})
	}
	if err != nil {
		return next, nil, err
	}
	attrs := []any{"ingestion_topic", topics.Ingestion, "from", next.Next, "took",
		time.Since(began).Round(time.Millisecond)}
	switch {
	case found && !pos.Resuming:
		t.log.Error("the repartition topic was deleted and created again: "+
			"likes that were not published yet are read again, and all counts are kept", attrs...)
	case !found && known:
		t.log.Error("the topic of positions has lost a position: "+
			"the position was rebuilt from the repartition topic, and all counts are kept", attrs...)
	}
	return next, resume, nil
}

// firstOffset returns the offset at which a task without a position begins. If another
// program, such as the counter's predecessor, has committed an offset for the group, the
// task begins at that offset. Otherwise it begins at the partition's start. An offset that a
// processor has committed for the group is ignored. An offset beyond the partition's end is also ignored,
// because it must belong to an earlier topic of the same name.
//
// Processors that write version 1 of the encodings do not mark their offsets, which therefore
// look like another program's. So the task says what it leaves out.
func (t *partitionTask) firstOffset(ctx context.Context) (int64, error) {
	topic := t.w.cfg.Topics.Ingestion
	start, end, err := t.w.bounds(ctx, topic, t.partition)
	if err != nil {
		return 0, err
	}
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	committed, err := t.w.admin.FetchOffsets(ctx, t.w.cfg.Group)
	if err != nil {
		return 0, fmt.Errorf("fetch offsets of group %s: %w", t.w.cfg.Group, err)
	}
	o, ok := committed.Lookup(topic, t.partition)
	if !ok || o.Err != nil || o.At <= start || isOurs(o.Metadata) {
		return start, nil
	}
	if o.At > end {
		t.log.Warn("the group's committed offset is beyond the partition's end: "+
			"counting begins at the partition's start",
			"topic", topic, "group", t.w.cfg.Group, "offset", o.At, "end", end, "start", start)
		return start, nil
	}
	t.log.Warn("counting begins at the group's committed offset, and leaves out the likes before it: "+
		"a recount of all likes needs the group deleted along with the topics",
		"topic", topic, "group", t.w.cfg.Group, "offset", o.At, "left_out", o.At-start)
	return o.At, nil
}
