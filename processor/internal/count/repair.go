package count

import (
	"context"
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

// changelogRepair finds the records that other programs have written into a partition of the
// changelog. It also tracks the videos that have to be written again because of these
// foreign records. Kafka keeps only the last record of a key, so a foreign record under a
// video's key replaces the video's counts. Without this repair, nobody would notice the
// damage until a lost store had to be restored.
type changelogRepair struct {
	written int64 // offset of the last record that this task wrote to the changelog
	// videos has the ids of the videos whose last record has no counts. The value
	// is true if that record is foreign, and false if it was made by
	// [schema.NoCounts].
	videos  map[string]bool
	records []*kgo.Record // records that will mend the changelog, and are not written yet
}

func (r *changelogRepair) pending() bool { return len(r.videos)+len(r.records) > 0 }

func (r *changelogRepair) add(video []byte, foreign bool) {
	if r.videos == nil {
		r.videos = make(map[string]bool)
	}
	r.videos[string(video)] = foreign
}

func (r *changelogRepair) addAll(videos map[string]bool) {
	for video, foreign := range videos {
		r.add([]byte(video), foreign)
	}
}

// checkChangelog looks for foreign and for lost records in the changelog after a transaction.
// The caller passes the last changelog record of the transaction, and the number n of changelog
// records in the transaction. Since the task's previous transaction, the offset should have grown by n + 1:
// the marker that ended the previous transaction also takes an offset. A higher offset
// suggests foreign records, and a lower offset shows that records are lost.
func (c *countRun) checkChangelog(ctx context.Context, last *kgo.Record, records int) error {
	from := c.repair.written + 1
	c.repair.written = last.Offset
	if last.Offset < from+int64(records) {
		return c.rewriteAll(ctx)
	}
	if last.Offset == from+int64(records) || ctx.Err() != nil {
		return nil
	}
	return c.task.readTo(ctx, last, kgo.NewOffset().At(from), func(rec *kgo.Record) error {
		if likes.CheckVideoID(rec.Key) != nil {
			if string(rec.Key) != string(task.PositionKey) {
				c.task.PassKey(rec)
			}
			return nil
		}
		if _, err := window.ParseVideo(rec.Value); err != nil && !schema.IsNoCounts(rec) {
			c.repair.add(rec.Key, true)
			c.env.PassOver(c.task.Log, rec.Topic, rec.Offset, len(rec.Value), err)
		}
		return nil
	})
}

// repairChangelog repairs a changelog in which foreign records have replaced the counts of
// videos: it begins a transaction that writes up to limit of these counts again. Later calls write the rest.
func (c *countRun) repairChangelog(ctx context.Context, limit int) error {
	if len(c.repair.videos) > 0 {
		if err := c.lookUpReplaced(); err != nil {
			return err
		}
	}
	n := min(len(c.repair.records), limit)
	if n == 0 {
		return nil
	}
	last := c.repair.records[n-1]
	c.producer.Begin()
	c.producer.Add(c.repair.records[:n]...)
	c.repair.records = c.repair.records[n:]
	apply := func(ctx context.Context) error {
		c.producer.Locate(last)
		return c.checkChangelog(ctx, last, n)
	}
	c.commit(ctx, underWay{apply: apply})
	return nil
}

// lookUpReplaced prepares changelog records for the videos that have to be written
// again. It takes their counts from the store.
func (c *countRun) lookUpReplaced() error {
	replaced := c.repair.videos
	c.repair.videos = nil
	ids := slices.Sorted(maps.Keys(replaced))
	videos := make([]window.Video, len(ids))
	if err := c.store.Videos(ids, videos); err != nil {
		return fmt.Errorf("rewrite counts in the changelog %s: %w", c.env.Topics.Changelog, err)
	}
	for i, id := range ids {
		var rec *kgo.Record
		switch {
		case videos[i].Published():
			rec = &kgo.Record{Key: []byte(id), Value: videos[i].Append(nil)}
		case !replaced[id]:
			continue // the changelog already marks the video as having no counts, and the store has none
		default:
			c.task.Log.Warn("no counts of a video are left in the changelog: if the video had any, its total begins at 0 again",
				"topic", c.env.Topics.Changelog, "video", id)
			rec = schema.NoCounts(id)
		}
		rec.Topic, rec.Partition = c.env.Topics.Changelog, c.task.Partition
		c.repair.records = append(c.repair.records, rec)
	}
	return nil
}
