package pipeline

import (
	"cmp"
	"context"
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/window"
)

// Kafka can lose the end of the changelog. If the processor that leads the partition next
// has an older store or none, its task begins at an earlier position, and folds again
// what was published since. If it folds the same records as before, each late like gets
// into the same pane as before, and so into exactly one final count. Therefore the
// repartition topic keeps each record for a while after its likes were published.

// tidy deletes old records of the repartition partition that no replay needs any more,
// at most once per pane length. It deletes only up to the replay offset of the previous
// deletion, not up to the current one. If there is nothing to publish, the current
// replay offset can be the partition's end, and deleting up to there could remove the
// newest records before other readers have read them.
func (c *countRun) tidy(ctx context.Context) {
	if time.Since(c.deletedAt) < c.w.cfg.Pane {
		return
	}
	below, keep := c.deleteTo, cmp.Or(c.w.cfg.KeepSums, keepSums)
	c.deleteTo, c.deletedAt = c.counter.Position().Replay, time.Now()
	c.w.background(func() {
		topic := c.w.cfg.Topics.Repartition
		old, err := c.offset(ctx, atTime(time.Now().Add(-keep).UnixMilli()), topic)
		if err != nil {
			c.log.Debug("cannot find old records", "topic", topic, "err", err)
			return
		}
		c.deleteBefore(ctx, topic, min(below, old))
	})
}

// hasFirstSums reports whether the repartition partition is empty, or has all records
// since counting began. A topic that was created again, or that "counter resize" has
// filled, begins in the middle of the chain: all earlier likes are published already.
func (t *countTask) hasFirstSums(ctx context.Context) (bool, error) {
	topic, has := t.w.cfg.Topics.Repartition, true
	errFound := errors.New("only the first batch is needed")
	err := t.w.readCommitted(ctx, topic, t.partition, -1, func(r *kgo.Record) error {
		b, err := window.ParseBatch(r.Value)
		if r.Attrs.IsControl() || err != nil || b.Topic != t.w.ids[topic] {
			return nil
		}
		has = b.From == 0
		return errFound
	})
	if errors.Is(err, errFound) {
		err = nil
	}
	return has, err
}
