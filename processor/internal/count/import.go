package count

import (
	"context"
	"fmt"
	"math"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// Folding pauses at a parcel of "counter import" until the parcel is applied. So no position passes
// a parcel that is still needed, and no earlier leader has sent running counts of later likes.

// takeParcel makes a record the parcel to apply next, unless it is repeated or follows a gap.
// The command sends again what is missing.
func (c *countRun) takeParcel(rec *kgo.Record) {
	p, err := window.ParseParcel(rec.Value)
	if err == nil && (p.Partitions != c.RepartitionPartitions || p.Partition != int(c.Partition)) {
		err = fmt.Errorf("the imported totals are for partition %d of %d", p.Partition, p.Partitions)
	}
	if err != nil {
		c.PassOver(c.Log, rec.Topic, rec.Offset, len(rec.Value), err)
		return
	}
	if pos := c.counter.Position(); p.Continues(&pos.Imports) {
		c.parcel = p
	}
}

// importParcel begins a transaction with the next totals of the parcel.
func (c *countRun) importParcel(ctx context.Context) (err error) {
	const recordsPerVideo = 2 // its state and its running counts
	if c.step, err = c.counter.PlanImport(c.store, c.parcel, max(c.room()/recordsPerVideo, 1)); err != nil {
		return err
	}
	records := c.producer.Begin()
	changelog := records.To(c.Topics.Changelog, c.Partition)
	for i := range c.step.Values {
		v := &c.step.Values[i]
		c.value = v.Video.Append(c.value[:0])
		changelog.Add(v.ID, c.value)
	}
	c.addRunning(records, c.step.Running)
	c.last = &kgo.Record{Topic: c.Topics.Changelog, Partition: c.Partition, Key: task.PositionKey,
		Value: c.step.Position.Append(nil)}
	changelog.AddRecord(c.last)
	c.commit(ctx)
	return nil
}

// finishImport applies a committed step to the store and the counter.
func (c *countRun) finishImport(ctx context.Context) error {
	step := c.step
	c.step = nil
	c.producer.Locate(c.last)
	c.batch.Reset()
	for i := range step.Values {
		c.batch.Put(step.Values[i].ID, &step.Values[i].Video, math.MaxInt64) // an import changes no row
	}
	c.batch.SetHead(state.Head{Position: step.Position, HasPosition: true, Changelog: c.last.Offset + 1,
		Epoch: c.last.LeaderEpoch})
	if err := c.store.Apply(&c.batch); err != nil {
		return fmt.Errorf("apply imported totals: %w", err)
	}
	c.counter.ApplyImport(step)
	c.Progress.NoteResult()
	if len(step.Running) < len(step.Values) {
		c.allUpTo = "" // a resend under way may have passed these videos
	}
	if !c.parcel.Continues(&step.Position.Imports) {
		c.parcel = nil
	}
	return c.checkChangelog(ctx, c.last, len(step.Values)+1)
}
