package pipeline

import (
	"cmp"
	"context"
	"time"
)

// Kafka can lose the end of the changelog. If the partition then moves to a processor that
// has an older store or no store, the new task begins at an earlier position. That task folds
// (adds up) likes that were already published. A late like is counted in the first open pane, so its pane depends
// on the records before it. The task must therefore fold the same records as its predecessor, or a late like could
// end up in two final counts or in none. For this reason, the repartition topic keeps each record for a while after
// its likes were published.

// tidy deletes old records of the repartition partition that no replay needs any more,
// at most once per pane length. It deletes only up to the replay offset that it noted at
// the previous deletion. The current replay offset is not safe to use: if there is nothing to
// publish, it can be the partition's end, and deleting up to there could remove the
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
			c.log.Debug("cannot find out which records of the repartition topic are old enough to delete",
				"topic", topic, "err", err)
			return
		}
		c.deleteBefore(ctx, topic, min(below, old))
	})
}
