package count

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/procedure"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// errStoreDiffers is the error for a store that does not fit the changelog: the
// changelog has lost its end, or was deleted and created again. A store is written only after
// a commit, so any counts that only the store has were once committed, and Kafka has lost them.
var errStoreDiffers = errors.New("the store and the changelog differ")

// fits returns errStoreDiffers if a position in the changelog shows that the store was not
// built from this changelog. The last record that a store has applied is normally a
// position; the exception is a store whose restore was interrupted. The next restore reads
// this position again and passes it to fits, provided that compaction has not removed it.
func fits(head *state.Head, offset int64, pos *window.Position) error {
	if pos.Incomplete() && head.HasPosition && !head.Position.Incomplete() && !behind(&head.Position, pos) {
		return fmt.Errorf("%w: a processor has begun to rewrite the changelog from its store", errStoreDiffers)
	}
	same := !behind(pos, &head.Position) && !behind(&head.Position, pos)
	if !head.HasPosition || same || offset >= head.Changelog && !behind(pos, &head.Position) {
		return nil
	}
	return fmt.Errorf("%w: the position at offset %d does not fit the store", errStoreDiffers, offset)
}

// behind reports whether position a has published less than position b, or the same with fewer imports.
func behind(a, b *window.Position) bool {
	return cmp.Or(cmp.Compare(a.Published, b.Published), cmp.Compare(a.Cursor, b.Cursor),
		cmp.Compare(a.Imports.Steps, b.Imports.Steps)) < 0
}

// fenceAgain replaces the producer, and returns its barrier.
func (t *countTask) fenceAgain(ctx context.Context, r *restored) (*kgo.Record, error) {
	producer, barrier, err := t.Fence(ctx, t.Topics.Changelog)
	if err != nil {
		return nil, err
	}
	r.setProducer(producer)
	// Read the barrier back: its timestamp shows the brokers' clock.
	return barrier, t.readTo(ctx, barrier, kgo.NewOffset().At(barrier.Offset), func(*kgo.Record) error { return nil })
}

// awaitRewrites waits until no task of this process is reconciling its store with the changelog. A task calls
// awaitRewrites before it ends the process. In a fleet, each processor may have the store of one partition,
// and exit because it lacks the store of another. If these exits interrupted the rewrites of the changelog,
// the changelog might never be complete again.
func (s *stage) awaitRewrites(ctx context.Context) {
	const interval = 100 * time.Millisecond
	for s.rewrites.Load() > 0 && wait.Sleep(ctx, interval) {
	}
}

// rewriteAll handles a changelog that has lost its newest records while this task was active.
// The task has appended more records after the loss, so a later restore would not notice the gap. Therefore
// all videos are written again. rewriteAll always returns an error, so that the
// task begins again.
func (c *countRun) rewriteAll(ctx context.Context) error {
	head, _, err := c.store.Head()
	if err != nil {
		return err
	}
	lost := errors.New("the offsets of the changelog went backward")
	if err := c.task.complete(ctx, c.restored, head, likes.Never, lost); err != nil {
		return err
	}
	return lost
}

// complete repairs a changelog that has lost counts, and logs the loss. It copies from the store to the
// changelog all videos that have counts in the given pane or in a later one.
func (t *countTask) complete(ctx context.Context, r *restored, head state.Head, since likes.Pane, why error) error {
	topic := t.Topics.Changelog
	t.Log.Error("the changelog has lost counts that were published: writing them again from the store, and recounting newer likes unless they have expired; run counter audit, and find out whether a broker lost its disk or the topic was deleted",
		"topic", topic, "err", why)
	written, err := t.rewrite(ctx, r, head, since)
	if err != nil {
		return fmt.Errorf("complete the changelog from the store: %w", err)
	}
	t.Log.Info("the changelog is complete again", "topic", topic, "videos", written)
	return nil
}

// rewrite copies videos from the store to the changelog. It copies every video that has counts
// in the given pane or in a later one, after the tombstones that the changelog has lost. Then it writes the store's
// position. If the copy takes several transactions, each transaction except the last writes a position that is marked
// as incomplete, so that no other processor starts from incomplete counts.
func (t *countTask) rewrite(
	ctx context.Context, r *restored, head state.Head, since likes.Pane,
) (written int, err error) {
	topic := t.Topics.Changelog
	if err := t.TopicSet.CheckReplaced(ctx, topic); err != nil {
		return 0, err
	}
	pos := head.Position
	pos.To = t.TopicID(topic)
	pos.Running = window.TopicID{} // Kafka has probably lost running counts as well, so all are sent again
	t.resentTo = ""
	incomplete := pos
	incomplete.To = window.TopicID{}
	var records []*kgo.Record
	commit := func(pos window.Position) (last *kgo.Record, err error) {
		last = &kgo.Record{Topic: topic, Partition: t.Partition, Key: task.PositionKey, Value: pos.Append(nil)}
		records = append(records, last)
		began := time.Now()
		err = r.producer.Commit(ctx, records)
		t.Size.Done(len(records), commit.RecordBytes(records), time.Since(began), err != nil)
		records = nil
		return last, err
	}
	add := func(rec *kgo.Record) error {
		if len(records) >= t.Size.Records() {
			last, err := commit(incomplete)
			if err != nil {
				return err
			}
			next := last.Offset + 1
			t.Progress.NoteRestore(topic, next, next, next)
		}
		rec.Topic, rec.Partition = topic, t.Partition
		records = append(records, rec)
		return nil
	}
	erased, err := t.findErased(ctx, r.store, &pos)
	if err != nil {
		return 0, err
	}
	for _, id := range erased {
		if err := add(schema.Tombstone(id, pos.Unpublished([]byte(id)).Start(pos.Pane))); err != nil {
			return 0, err
		}
	}
	for after, more := "", true; more; {
		page, err := r.store.List(after, restoreBatch)
		if err != nil {
			return written, err
		}
		more = len(page) == restoreBatch
		for i := range page {
			after = page[i].ID
			if page[i].Video.Last() < since {
				continue
			}
			if err := add(&kgo.Record{Key: []byte(after), Value: page[i].Video.Append(nil)}); err != nil {
				return written, err
			}
			written++
		}
	}
	last, err := commit(pos)
	if err != nil {
		return written, err
	}
	var batch state.WriteBatch
	r.repair.written = last.Offset
	head = state.Head{Position: pos, HasPosition: true, Changelog: last.Offset + 1, Epoch: last.LeaderEpoch}
	batch.SetHead(head)
	if err := r.store.Apply(&batch); err != nil {
		return written, err
	}
	return written, t.takePosition(ctx, r, pos)
}

// findErased returns the videos that the changelog has counts of, but not the store, which is ahead of it.
func (t *countTask) findErased(ctx context.Context, store state.Store, pos *window.Position) ([]string, error) {
	if pos.Imports.Steps == 0 { // nothing was ever erased
		return nil, nil
	}
	topic := t.Topics.Changelog
	start, end, err := t.Kafka.Bounds(ctx, topic, t.Partition)
	if err != nil {
		return nil, err
	}
	erased := make(map[string]bool)
	err = t.Kafka.Ranges(ctx, topic, t.Partition)(start, end, func(rec *kgo.Record) error {
		t.Progress.NoteRestore(topic, start, rec.Offset+1, end)
		_, notCounts := window.ParseVideo(rec.Value)
		if isVideo := notCounts == nil && likes.CheckVideoID(rec.Key) == nil && task.HasData(rec); !isVideo {
			return nil
		}
		var stored [1]window.Video
		err := store.Videos([]string{string(rec.Key)}, stored[:])
		if err == nil && !stored[0].Published() {
			erased[string(rec.Key)] = true
		}
		return err
	})
	return slices.Sorted(maps.Keys(erased)), err
}

// unfinishedRewrite returns the error that ends the process if another processor began to rewrite
// the changelog but did not finish, and this processor's store lacks some of the counts that are needed.
func (t *countTask) unfinishedRewrite() error {
	return health.Stopf("%s/%d is incomplete because another processor did not finish rewriting it: start that processor again with the same COUNTER_DATA_DIR; if that folder is lost, %s",
		t.Topics.Changelog, t.Partition, procedure.RebuildTopics.With(t.Deleting(t.Topics.Changelog)))
}

// noStore is the usual reason that is passed to [countTask.noPosition].
const noStore = "this processor has no store of the partition"

// noPosition returns the error that ends the process if the changelog has no
// position although something was published. Once this process has ended, the
// partition goes to another processor, which may have a store of it. The
// argument explains why this processor cannot repair the changelog.
func (t *countTask) noPosition(why string) error {
	topics := t.Topics
	values := t.Deleting(topics.Changelog, topics.Repartition, topics.Positions, topics.Live)
	values.Topics = append(values.Topics, topics.Aggregations[:]...)
	values.Group = t.Group
	return health.Stopf("%s/%d has lost its position, and %s: to keep all counts, start another processor that has the folder count-%d; if none has it, %s",
		topics.Changelog, t.Partition, why, t.Partition, procedure.CountAgain.With(values))
}

// checkEpoch returns errStoreDiffers if the changelog has lost records that the store
// has. The leader epoch of the store's last record reveals such a loss (KIP-320), even if
// the changelog has since grown beyond its old end. A store whose head has the previous
// version has no epoch, so only its position is checked: see [fits].
func (t *countTask) checkEpoch(ctx context.Context, head *state.Head) error {
	if head.Changelog == 0 || head.Epoch == window.NoEpoch {
		return nil
	}
	topic := t.Topics.Changelog
	end, err := t.EpochEnd(ctx, topic, head.Epoch)
	if err != nil || end < 0 || end >= head.Changelog {
		return err
	}
	// The store's epoch ends before the store's last record, but that need not mean a loss. If the partition
	// got a new leader right before a task wrote this record, the task noted the previous epoch in the store.
	// In that case the record is still in the changelog, so look for it.
	same, err := t.hasPosition(ctx, head)
	if err != nil || same {
		return err
	}
	return fmt.Errorf("%w: the store has the changelog up to offset %d, but Kafka has lost records before that offset", errStoreDiffers, head.Changelog)
}

// hasPosition reports whether the changelog still has the last record that the store
// has applied. The record at that offset is taken to be the same record only if its value equals the store's position.
func (t *countTask) hasPosition(ctx context.Context, head *state.Head) (same bool, err error) {
	errFirst := errors.New("reading of the changelog stopped on purpose: only one record is needed")
	err = t.Kafka.ReadCommitted(ctx, t.Topics.Changelog, t.Partition, head.Changelog-1, func(r *kgo.Record) error {
		same = head.HasPosition && r.Offset == head.Changelog-1 && bytes.Equal(r.Value, head.Position.Append(nil))
		return errFirst
	})
	if errors.Is(err, errFirst) {
		err = nil
	}
	return same, err
}

// checkReplaceable returns nil if the changelog can replace a store that has a flaw, such as another version's layout.
// Unlike a damaged store, it may be the last copy of the totals. So every record of the changelog must be readable,
// and its last position must be complete and not behind the store's. Otherwise the error is a [health.HoldError].
func (t *countTask) checkReplaceable(ctx context.Context, store *state.Head, flaw string) error {
	topic := t.Topics.Changelog
	t.Log.Info("reading the changelog before it replaces a store", "topic", topic, "cause", "the store "+flaw)
	start, end, err := t.Kafka.Bounds(ctx, topic, t.Partition)
	if err != nil {
		return err
	}
	var last window.Position // incomplete, unless the changelog has a position
	err = t.Kafka.ReadCommitted(ctx, topic, t.Partition, start, func(rec *kgo.Record) (err error) {
		t.Progress.NoteRestore(topic, start, rec.Offset+1, end)
		switch {
		case rec.Attrs.IsControl() || !task.IsOurValue(rec.Value):
		case string(rec.Key) == string(task.PositionKey):
			last, err = window.ParsePosition(rec.Value)
		case likes.CheckVideoID(rec.Key) == nil:
			_, err = window.ParseVideo(rec.Value)
		}
		if err != nil {
			return t.UnknownRecord(rec, err)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("keep the store count-%d, which %s: %w", t.Partition, flaw, err)
	}
	if last.Incomplete() || store.HasPosition && behind(&last, &store.Position) {
		return health.Holdf("the store count-%d %s, "+
			"and %s/%[1]d lacks counts that the store may have: check KAFKA_BROKERS and COUNTER_DATA_DIR; "+
			"to go on without these counts, move the folder count-%[1]d out of COUNTER_DATA_DIR, and keep it",
			t.Partition, flaw, topic)
	}
	return nil
}
