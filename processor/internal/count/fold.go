package count

import (
	"cmp"
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

// subscribe starts to read the repartition partition.
func (c *countRun) subscribe(from kgo.Offset) {
	c.batches = c.Kafka.Reader.Subscribe(c.Topics.Repartition, c.Partition, from)
}

// limitVideos gives the counter its share of the memory for videos with
// unpublished likes. All active COUNT tasks of this process get the same share.
// limitVideos also records the counter's memory use, which a metric reports.
func (c *countRun) limitVideos() {
	c.useMemory(c.counter.Memory())
	c.counter.Limit(c.stage.Videos / max(int(c.stage.counting.Load()), 1))
}

// nextPart replaces a counter that is full, or that has published its part of the
// videos: see [window.Counter.Successor]. It must not be called while a transaction is
// under way.
func (c *countRun) nextPart() {
	next := c.counter.Successor()
	if next == nil {
		return
	}
	if !c.inParts {
		c.Log.Info("the videos of the open panes do not fit into memory: counting them in several parts, while running counts wait", "remedy", health.RemedyMemory)
	}
	c.inParts = true
	c.Progress.SetMemoryFull(true)
	c.Metrics.Parts.Inc()
	c.runningFrom = max(c.runningFrom, c.folded)
	c.batches.Close()
	c.counter, c.folded, c.rest, c.parcel = next, 0, fetch.Fetched{}, nil
	c.subscribe(kgo.NewOffset().At(next.Next()))
}

// advance notes that the records from the given offset up to c.folded have been folded.
func (c *countRun) advance(first int64) {
	c.leaveParts()
	if !c.inParts {
		c.Progress.Advance(c.folded)
	}
	if c.inParts || first < c.runningFrom {
		c.Progress.NoteRestore(c.Topics.Repartition, first, c.folded, max(c.folded, c.runningFrom))
	}
}

// leaveParts ends the counting in parts once the counter holds all videos again,
// and has folded at least as far as the counters of all earlier parts.
func (c *countRun) leaveParts() {
	if c.inParts && !c.counter.Partial() && c.folded >= c.runningFrom {
		c.inParts = false
		c.Progress.SetMemoryFull(false)
	}
}

// The batches made from one ingestion partition form a chain: each batch begins where the previous one ended.
// A batch that breaks the chain shows that Kafka has lost records: either earlier batches, or positions of
// the PARTITION task. If positions are lost, that task sends likes that it has already sent.
// In both cases, COUNT skips the batch and asks the PARTITION task to resume at the
// end of the chain in the repartition partition. The PARTITION task then sends any
// missing likes again.

const (
	// gapPatience is how long a chain must have been broken before the PARTITION task is
	// asked to resume. The wait avoids needless requests after a restart: COUNT may then replay
	// an old gap, and the batches that mend the chain may already be in the repartition topic.
	gapPatience = 2 * time.Second
	// askAgain is the pause between the first two requests to resume. The pause doubles after
	// each request, up to askMost. A fixed pause could be too short: each request interrupts
	// the PARTITION task, so the task might never finish sending the missing likes.
	askAgain = 10 * time.Second
	askMost  = 10 * time.Minute
)

// gaps holds the gap of each ingestion partition whose chain is broken.
type gaps map[int]gap

// A gap holds the time of the next request to resume, and the pause that follows that request.
type gap struct {
	due   time.Time
	pause time.Duration
}

// passGap passes over a batch that does not continue its chain.
func (c *countRun) passGap(rec *kgo.Record, why error) {
	b, err := window.ParseBatch(rec.Value)
	if err != nil || !c.gaps[b.IngestionPartition].due.IsZero() {
		return
	}
	c.Log.Warn("passing over a record of sums: it repeats likes, or Kafka has lost an earlier one", "topic", rec.Topic, "offset", rec.Offset, "err", why)
	c.gaps[b.IngestionPartition] = gap{time.Now().Add(gapPatience), askAgain}
}

// closeGap notes that a batch was folded, so the chain of its ingestion partition is
// intact.
func (c *countRun) closeGap(rec *kgo.Record) {
	if len(c.gaps) == 0 {
		return
	}
	if b, err := window.ParseBatch(rec.Value); err == nil && b.For(c.TopicID(rec.Topic)) {
		delete(c.gaps, b.IngestionPartition)
	}
}

// askForGaps sends a request to resume to each PARTITION task whose chain is broken.
func (c *countRun) askForGaps(ctx context.Context) {
	for ingestion, g := range c.gaps {
		if time.Now().Before(g.due) {
			continue
		}
		c.gaps[ingestion] = gap{time.Now().Add(g.pause), min(2*g.pause, askMost)}
		c.Background(func() {
			err := c.ask(ctx, ingestion)
			switch {
			case err == nil:
				c.Log.Error("Kafka has lost the sums of some unpublished likes, or the record of how far likes were read: these likes are read again, all counts are kept; look for a broker that lost its disk",
					"topic", c.Topics.Repartition, "ingestion_partition", ingestion)
			case ctx.Err() == nil:
				c.Log.Debug("cannot ask the PARTITION task to send the missing likes again",
					"ingestion_partition", ingestion, "err", err)
			}
		})
	}
}

// ask writes a request to resume, using the transactional id of the PARTITION task. This
// fences the task, which then begins again.
func (c *countRun) ask(ctx context.Context, ingestion int) error {
	topic := c.Topics.Positions
	p, err := c.Producers.Open(ctx, c.stage.Name, window.TransactionalID(topic, int32(ingestion)))
	if err != nil {
		return err
	}
	defer p.Close()
	return p.Commit(ctx, []*kgo.Record{{Topic: topic, Partition: int32(ingestion), Key: task.ResumeKey}})
}

// Kafka can lose the end of the changelog. If the partition then moves to a processor that
// has an older store or no store, the new task begins at an earlier position. That task folds
// (adds up) likes that were already published. A late like is counted in the first open pane, so its pane depends
// on the records before it. The task must therefore fold the same records as its predecessor, or a late like could
// end up in two final counts or in none. For this reason, the repartition topic keeps each record for a while after
// its likes were published.

// deleteOldSums deletes old records of the repartition partition that no replay needs any more,
// at most once per pane length. It deletes only up to the replay offset that it noted at
// the previous deletion. The current replay offset is not safe to use: if there is nothing to
// publish, it can be the partition's end, and deleting up to there could remove the
// newest records before other readers have read them.
func (c *countRun) deleteOldSums(ctx context.Context) {
	if time.Since(c.deletedAt) < c.Pane {
		return
	}
	below, keep := c.deleteTo, cmp.Or(c.stage.KeepSums, keepSums)
	c.deleteTo, c.deletedAt = c.counter.Position().Replay, time.Now()
	c.CleanUp(ctx, func() {
		topic := c.Topics.Repartition
		old, err := c.Offset(ctx, fetch.AtTime(time.Now().Add(-keep).UnixMilli()), topic)
		if err != nil {
			c.Log.Debug("cannot find out which records of the repartition topic are old enough to delete",
				"topic", topic, "err", err)
			return
		}
		c.DeleteBefore(ctx, topic, min(below, old))
	})
}
