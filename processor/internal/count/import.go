package count

import (
	"context"
	"fmt"
	"math"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/window"
)

// Folding pauses at a parcel of "counter import" until the parcel is applied. So no position passes
// a parcel that is still needed, and no earlier leader has sent running counts of later likes.

// takeParcel makes a record the parcel to apply next, unless it is repeated or follows a gap.
// The command sends again what is missing.
func (c *countRun) takeParcel(rec *kgo.Record) {
	p, err := window.ParseParcel(rec.Value)
	if err == nil && (p.Partitions != c.env.RepartitionPartitions || p.Partition != int(c.task.Partition)) {
		err = fmt.Errorf("the imported totals are for partition %d of %d", p.Partition, p.Partitions)
	}
	if err != nil {
		c.env.PassOver(c.task.Log, rec.Topic, rec.Offset, len(rec.Value), err)
		return
	}
	if pos := c.counter.Position(); p.Continues(&pos.Imports) {
		c.in.parcel = p
	}
}

// importParcel begins a transaction with the next totals of the parcel.
func (c *countRun) importParcel(ctx context.Context, limit int) error {
	const recordsPerVideo = 2 // its state and its running counts
	step, err := c.counter.PlanImport(c.store, c.in.parcel, max(limit/recordsPerVideo, 1))
	if err != nil {
		return err
	}
	records := c.producer.Begin()
	changelog := records.To(c.env.Topics.Changelog, c.task.Partition)
	for i := range step.Values {
		v := &step.Values[i]
		c.value = v.Video.Append(c.value[:0])
		changelog.Add(v.ID, c.value)
	}
	c.addRunning(records, step.Running)
	position := &kgo.Record{Topic: c.env.Topics.Changelog, Partition: c.task.Partition, Key: task.PositionKey,
		Value: step.Position.Append(nil)}
	changelog.AddRecord(position)
	apply := func(ctx context.Context) error { return c.applyImport(ctx, step, position) }
	c.commit(ctx, underWay{apply: apply})
	return nil
}

// applyImport applies a committed step to the store and the counter. It gets the step's position record.
func (c *countRun) applyImport(ctx context.Context, step *window.ImportStep, position *kgo.Record) error {
	c.batch.Reset()
	for i := range step.Values {
		c.batch.Put(step.Values[i].ID, &step.Values[i].Video, math.MaxInt64) // an import changes no row
	}
	if err := c.storeBatch(step.Position, position); err != nil {
		return fmt.Errorf("apply imported totals: %w", err)
	}
	c.counter.ApplyImport(step)
	c.task.Progress.NoteResult()
	if len(step.Running) < len(step.Values) {
		c.resentTo = "" // a resend under way may have passed these videos
	}
	if !c.in.parcel.Continues(&step.Position.Imports) {
		c.in.parcel = nil
	}
	return c.checkChangelog(ctx, position, len(step.Values)+1)
}
