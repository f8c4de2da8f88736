package count

import (
	"cmp"
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// publish begins a transaction with the next chunk of a publication. A pane must be due.
func (c *countRun) publish(ctx context.Context, limit int) error {
	chunk, err := c.counter.Plan(c.store, min(cmp.Or(c.stage.PartRecords, PartRecords), limit))
	if err != nil {
		return err
	}
	position := c.addChunk(c.producer.Begin(), chunk)
	apply := func(ctx context.Context) error { return c.applyChunk(ctx, chunk, position) }
	c.commit(ctx, underWay{apply: apply})
	return nil
}

// applyChunk applies a committed chunk to the store and the counter. It gets the chunk's position record.
func (c *countRun) applyChunk(ctx context.Context, chunk *window.Chunk, position *kgo.Record) error {
	if len(chunk.Running) > 0 {
		c.noteRunningSent()
	}
	c.batch.Reset()
	finals, values := 0, 0
	for i := range chunk.Panes {
		p := &chunk.Panes[i]
		for j := range p.Values {
			c.batch.Publish(p.Values[j].ID, &p.Values[j].Video, p.Pane)
		}
		if len(p.Finals) > 0 {
			c.env.Metrics.FinalDelay.Observe(time.Since((p.Pane + 1).Start(c.env.Pane)).Seconds())
		}
		finals += len(p.Finals)
		values += len(p.Values)
	}
	if err := c.storeBatch(chunk.Position, position); err != nil {
		return fmt.Errorf("apply publication: %w", err)
	}
	c.counter.Apply(chunk)
	c.noteFinal()
	c.task.Progress.NoteResult()
	c.env.Metrics.Published.Add(float64(finals))
	c.deleteOldSums(ctx)
	return c.checkChangelog(ctx, position, values+1)
}

// storeBatch applies c.batch to the store, together with a position whose record is committed.
func (c *countRun) storeBatch(pos window.Position, record *kgo.Record) error {
	// The epoch is the one that the producer knows: reading the position back would cost a request per publication.
	c.producer.Locate(record)
	head := state.Head{Position: pos, HasPosition: true, Changelog: record.Offset + 1, Epoch: record.LeaderEpoch}
	c.batch.SetHead(head)
	return c.store.Apply(&c.batch)
}

// addChunk adds the records of a chunk to a transaction: first the final counts, then the changelog
// records, the running counts, and the position. It returns the position's record.
func (c *countRun) addChunk(records *transaction.Records, chunk *window.Chunk) *kgo.Record {
	topics := &c.env.Topics
	for i := range chunk.Panes {
		c.addFinals(records, &chunk.Panes[i])
	}
	changelog := records.To(topics.Changelog, c.task.Partition)
	for i := range chunk.Panes {
		c.env.Compress(changelog, (chunk.Panes[i].Pane + 1).Start(c.env.Pane))
		for j := range chunk.Panes[i].Values {
			v := &chunk.Panes[i].Values[j]
			c.value = v.Video.Append(c.value[:0])
			changelog.Add(v.ID, c.value)
		}
	}
	c.addRunning(records, chunk.Running)
	position := &kgo.Record{Topic: topics.Changelog, Partition: c.task.Partition, Key: task.PositionKey,
		Value: chunk.Position.Append(nil)}
	changelog.AddRecord(position)
	return position
}

// addFinals adds the final counts of a pane to a transaction.
func (c *countRun) addFinals(records *transaction.Records, p *window.ChunkPane) {
	var e likes.Encoder
	var spans [len(likes.Windows)]likes.Final // what the final counts of all videos have in common
	var to [len(likes.Windows)][]*transaction.Partition
	end := (p.Pane + 1).Start(c.env.Pane)
	for i, w := range likes.Windows {
		spans[i] = likes.Final{Type: w.Name, Start: w.First(p.Pane).Start(c.env.Pane), End: end}
		for n := range max(c.env.OutputPartitions[i], 1) {
			to[i] = append(to[i], c.env.ToPublic(records, c.env.Topics.Aggregations[i], int32(n)))
		}
	}
	for i := range p.Finals {
		f := &p.Finals[i]
		out := &spans[f.Window]
		out.Video, out.Total = likes.VideoID(f.ID), f.Total
		out.Count, out.Late, out.Unlikes = f.Count.Likes, f.Count.Late, f.Count.Unlikes
		partition := 0
		if n := len(to[f.Window]); n > 1 {
			partition = likes.Partition([]byte(f.ID), n)
		}
		c.value = e.Final(c.value[:0], out)
		c.stage.addCount(to[f.Window][partition], c.env.Topics.Aggregations[f.Window], f.ID, c.value, nil)
	}
}
