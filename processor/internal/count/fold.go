package count

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// input is how far a task has come in its repartition partition.
type input struct {
	batches   *fetch.Subscription
	remaining fetch.Fetched  // of the last fetch, not yet folded
	folded    int64          // all batches before this offset are folded
	replayTo  int64          // the batches before this offset may have been folded before
	inParts   bool           // the counter is partial, or was partial and has not caught up yet
	parcel    *window.Parcel // imported totals that are not all applied yet, or nil
	gaps      gaps

	deleteTo  int64     // the replay offset at the last deletion; the next deletion stops there at the latest
	deletedAt time.Time // the time of the last deletion
}

func (in *input) replaying() bool { return in.folded < in.replayTo }

// subscribe starts to read the repartition partition.
func (c *countRun) subscribe(from kgo.Offset) {
	c.in.batches = c.env.Kafka.Reader.Subscribe(c.env.Topics.Repartition, c.task.Partition, from)
}

// fold folds what remains of the last fetch of the repartition topic or, if nothing
// remains, the next fetch. It stops early if folding has to pause.
func (c *countRun) fold() error {
	topic, now := c.env.Topics.Repartition, time.Now()
	f := c.in.remaining
	if len(f.Records) > 0 {
		c.in.remaining = fetch.Fetched{}
		c.in.batches.Signal() // there may be another fetch
	} else {
		f = c.in.batches.Take()
	}
	var sum window.FoldResult
	partitions := c.counter.IngestionPartitions()
	for i, rec := range f.Records {
		if c.paused() {
			c.in.remaining, f = f, fetch.Fetched{Records: f.Records[:i]}
			c.in.remaining.Records = c.in.remaining.Records[i:] // at least one
			c.in.batches.Signal()
			break
		}
		c.in.folded = rec.Offset + 1
		if rec.Attrs.IsControl() {
			continue
		}
		if string(rec.Key) == window.ParcelKey {
			c.takeParcel(rec)
			continue
		}
		folded, err := c.counter.Fold(rec.Offset, rec.Value)
		if errors.Is(err, window.ErrGap) {
			c.passGap(rec, err)
			continue
		}
		if err != nil {
			// Skip the record. If it was a batch from PARTITION after all, the next batch
			// will not continue the chain, so the task will notice the gap.
			if err := c.task.PassRecord(rec, err); err != nil {
				return err
			}
			continue
		}
		c.closeGap(rec)
		c.schedule.Folded(now, folded.From, folded.Likes+folded.Unlikes > 0)
		c.traced.ReadBatch(rec)
		sum.Likes += folded.Likes
		sum.Late += folded.Late
		sum.Unlikes += folded.Unlikes
	}
	if n := c.counter.IngestionPartitions(); n < partitions {
		c.task.Log.Warn("the ingestion topic was created again with fewer partitions: windows no longer wait for the partitions that are gone", "topic", c.env.Topics.Ingestion, "partitions", n, "before", partitions)
	}
	if len(f.Records) > 0 {
		c.env.Metrics.Counted.Add(float64(sum.Likes))
		c.env.Metrics.Late.Add(float64(sum.Late))
		c.env.Metrics.Unlikes.Add(float64(sum.Unlikes))
		c.advance(f.Records[0].Offset)
	}
	if len(c.in.remaining.Records) == 0 {
		c.in.batches.Processed()
	}
	if f.Unreadable != nil {
		if err := c.task.PassBatch(topic, f.Unreadable); err != nil {
			return err
		}
		// Count the skipped batch as progress. Otherwise the task would seem stuck until another batch
		// arrives, which may take a while.
		c.in.folded = f.Unreadable.Next
		c.advance(f.Unreadable.First)
	}
	return c.in.batches.Failed(f)
}

// deletedUnread handles a repartition topic that no longer has the next record.
// A successor that has fenced this task may have published the likes of that record,
// and then deleted the record. In that case nothing is wrong. If this task is still the
// active one, its next attempt asks the PARTITION tasks for the missing sums.
func (c *countRun) deletedUnread(ctx context.Context) error {
	if err := c.finish(ctx); err != nil {
		return err
	}
	if err := c.task.stillOurs(ctx, c.producer, c.env.Topics.Changelog); err != nil {
		return fmt.Errorf("the repartition topic %s no longer has offset %d: %w",
			c.env.Topics.Repartition, c.counter.Next(), err)
	}
	return fmt.Errorf("%s/%d no longer has offset %d, although the likes from that offset on are not published yet",
		c.env.Topics.Repartition, c.task.Partition, c.counter.Next())
}

// limitVideos gives the counter its share of the memory for videos with
// unpublished likes. All active COUNT tasks of this process get the same share.
// limitVideos also records the counter's memory use, which a metric reports.
func (c *countRun) limitVideos() {
	c.task.useMemory(c.counter.Memory())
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
	if !c.in.inParts {
		c.task.Log.Info("the videos of the open panes do not fit into memory: counting them in several parts, while running counts wait", "remedy", health.RemedyMemory)
	}
	c.in.inParts = true
	c.task.Progress.MemoryFull.Set(true)
	c.env.Metrics.Parts.Inc()
	c.task.Progress.Crowded.Set(time.Now())
	if next.LacksPanes() { // a resend that has begun must begin again
		c.resentTo, c.task.resentTo = "", ""
	}
	c.in.replayTo = max(c.in.replayTo, c.in.folded)
	c.in.batches.Close()
	c.counter, c.in.folded, c.in.remaining, c.in.parcel = next, 0, fetch.Fetched{}, nil
	c.subscribe(kgo.NewOffset().At(next.Next()))
}

// advance notes that the records from the given offset up to c.in.folded have been folded.
func (c *countRun) advance(first int64) {
	c.leaveParts()
	if !c.in.inParts {
		c.task.Progress.Advance(c.in.folded)
	}
	if c.in.inParts || first < c.in.replayTo {
		c.task.Progress.NoteRestore(c.env.Topics.Repartition, first, c.in.folded, max(c.in.folded, c.in.replayTo))
	}
}

// leaveParts ends the counting in parts once the counter holds all videos again,
// and has folded at least as far as the counters of all earlier parts.
func (c *countRun) leaveParts() {
	if c.in.inParts && !c.counter.Partial() && !c.in.replaying() {
		c.in.inParts = false
		c.task.Progress.MemoryFull.Set(false)
	}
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
	if time.Since(c.in.deletedAt) < c.env.Pane {
		return
	}
	below, keep := c.in.deleteTo, cmp.Or(c.stage.KeepSums, keepSums)
	c.in.deleteTo, c.in.deletedAt = c.counter.Position().Replay, time.Now()
	c.task.CleanUp(ctx, func() {
		topic := c.env.Topics.Repartition
		old, err := c.task.Offset(ctx, fetch.AtTime(time.Now().Add(-keep).UnixMilli()), topic)
		if err != nil {
			c.task.Log.Debug("cannot find out which records of the repartition topic are old enough to delete",
				"topic", topic, "err", err)
			return
		}
		c.task.DeleteBefore(ctx, topic, min(below, old))
	})
}
