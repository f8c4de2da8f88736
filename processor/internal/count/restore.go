// This file restores a COUNT task's store from the changelog, so that a task can go on after a crash or a lost disk.
// countTask.follow applies the changelog from where the store left off, which for an empty store is the beginning.
// Before the task becomes active, it fences the earlier owner, and reads up to a barrier record that it has written
// itself. Only then is it sure to have every commit of that owner.
//
// recover.go runs these steps, and handles a store that is damaged or does not fit the changelog.

package count

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/schema"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// restored holds the results of a restore. They are what a COUNT task needs to become active:
// the position, a producer that has fenced all earlier producers, and a store that is
// up to date with the changelog.
type restored struct {
	producer  *commit.Producer
	store     state.Store
	position  window.Position
	headStart headStart // what the task has folded as a standby
	repair    changelogRepair
	resend    bool  // an operator wants running counts of all videos
	byEraser  int64 // the offset after the last marker of an erasure, which has the eraser's position
	epoch     int32 // leader epoch of the changelog's last position

	sub *fetch.Subscription // to the changelog, or nil; it ends with the restore
}

func (r *restored) unsubscribe() {
	if r.sub != nil {
		r.sub.Close()
		r.sub = nil
	}
}

// close closes the producer and the store. The store keeps its data for next
// time.
func (r *restored) close() error {
	if r.producer != nil {
		r.producer.Close()
	}
	if err := r.store.Close(); err != nil {
		return fmt.Errorf("close store: %w", err)
	}
	return nil
}

// setProducer replaces the producer.
func (r *restored) setProducer(p *commit.Producer) {
	if r.producer != nil {
		r.producer.Close()
	}
	r.producer = p
}

// restore keeps the store up to date with the changelog for as long as the task
// is a standby. Then it fences the transactional id, and applies the rest of the changelog.
// Package recovery decides what happens if store and changelog do not fit.
func (t *countTask) restore(ctx context.Context) (*restored, error) {
	r := &restored{epoch: window.NoEpoch}
	s := restorer{countTask: t, r: r}
	err := s.run(ctx)
	if err == nil {
		t.differs = nil
		return r, nil
	}
	if r.store == nil {
		return nil, err
	}
	// If the error ends the process, an empty store is deleted, so that the store cannot later be
	// mistaken for a copy of the counts.
	stop := (*health.StopError)(nil)
	empty := errors.As(err, &stop) && isEmpty(r.store)
	if err = errors.Join(err, r.close()); empty || task.Damaged(err) {
		err = errors.Join(err, t.stage.Stores.Destroy(int(t.Partition)))
	}
	if stop != nil {
		t.stage.awaitRewrites(ctx)
	}
	return nil, err
}

// isEmpty reports whether a store has applied nothing of the changelog.
func isEmpty(store state.Store) bool {
	head, _, err := store.Head()
	return err == nil && !head.HasPosition && head.Changelog == 0
}

// restoreBatch is the least number of changelog records that a restore applies to the store
// at once, unless Options.PartRecords is smaller. It is also the number of videos
// that are read from the store at once when the changelog is rewritten.
const restoreBatch = 10_000

// follow applies the changelog to the store, from where the store left off. While
// the task is a standby, follow applies whatever is committed. Then it fences the
// transactional id, and applies everything up to the barrier. A standby keeps *head
// up to date with the store, since the caller may need it after an error. The result last is the head at the barrier.
func (t *countTask) follow(
	ctx context.Context, r *restored, head *state.Head,
) (last state.Head, barrier *kgo.Record, err error) {
	topic := t.Topics.Changelog
	if head.HasPosition && head.Position.To != t.TopicID(topic) {
		return last, nil, fmt.Errorf("%w: the changelog was deleted and created again", errStoreDiffers)
	}
	if err := t.checkEpoch(ctx, head); err != nil {
		return last, nil, err
	}
	from := kgo.NewOffset().At(head.Changelog - 1) // read the store's last record again, so that [fits] can check it
	if head.Changelog == 0 {
		from = kgo.NewOffset().AtStart()
		t.restoreBegan = time.Now().Round(0)
	}
	r.sub = t.Kafka.Reader.SubscribeBriefly(topic, t.Partition, from, 0)
	var f *state.Follower
	if !t.Leads() {
		end, err := t.Offset(ctx, fetch.AtEnd, topic)
		if err == nil {
			f, err = t.newFollower(ctx, r, head, end)
		}
		if err == nil {
			err = t.standBy(ctx, r, r.sub, head, f)
		}
		if err != nil {
			return last, nil, err
		}
	}
	producer, barrier, err := t.Fence(ctx, topic)
	if err != nil {
		return last, nil, err
	}
	r.setProducer(producer)
	r.repair.written = barrier.Offset
	if barrier.Offset < head.Changelog {
		return last, nil, fmt.Errorf("%w: the store has the changelog up to offset %d, but the changelog ends at %d", errStoreDiffers, head.Changelog, barrier.Offset)
	}
	if f == nil {
		if f, err = t.newFollower(ctx, r, head, barrier.Offset); err != nil {
			return last, nil, err
		}
	}
	apply := func(rec *kgo.Record) error { return t.apply(r, rec, head, f, t.Fenced) }
	if err := t.ReadAllToBarrier(ctx, r.sub, barrier, apply); err != nil {
		return last, nil, err
	}
	last, records, err := f.End()
	if err != nil {
		return last, nil, err
	}
	if r.resend {
		last.Position.Running = window.TopicID{}
	}
	if records > restoreBatch || records > 0 && head.Changelog == 0 {
		t.Log.Info("restored from the changelog",
			"topic", t.Topics.Changelog, "records", records, "from", head.Changelog)
	}
	return last, barrier, nil
}

// newFollower returns a Follower for the changelog, whose end offset is end.
//
// If there is much to read, newFollower first finds out from the changelog's last position
// which panes the store will keep. Otherwise a restore from nothing would write the last ten
// panes of every video that was ever liked, and delete most of these rows at the end.
func (t *countTask) newFollower(
	ctx context.Context, r *restored, head *state.Head, end int64,
) (*state.Follower, error) {
	limit := restoreBatch
	if n := t.stage.PartRecords; n > 0 {
		limit = min(n, restoreBatch)
	}
	since := likes.Never
	if end-head.Changelog > int64(limit) {
		last, found, err := t.LastPosition(ctx, t.Partition)
		if err != nil {
			return nil, err
		}
		since = state.Head{Position: last, HasPosition: found}.FirstKept()
	}
	return state.Follow(r.store, *head, since, state.BatchSize{Records: limit, Bytes: t.stage.Restore}), nil
}

// apply applies one changelog record to the store. It skips records that other programs wrote,
// and it skips records that the store already had before the restore.
func (t *countTask) apply(r *restored, rec *kgo.Record, had *state.Head, f *state.Follower, now time.Time) error {
	if f.Read(rec.Offset, now); !task.HasData(rec) {
		return nil
	}
	next := rec.Offset + 1
	if string(rec.Key) == string(task.PositionKey) {
		pos, err := window.ParsePosition(rec.Value)
		if err != nil {
			return t.PassRecord(rec, err)
		}
		r.epoch = rec.LeaderEpoch
		if err := fits(had, rec.Offset, &pos); err != nil {
			return err
		}
		if rec.Offset < had.Changelog {
			return f.Resumes()
		}
		// This position supersedes an operator's earlier request for running counts of all videos:
		// the position itself shows whether these counts are still to be sent. But the eraser only copies a position.
		r.resend = r.resend && rec.Offset == r.byEraser
		return f.Position(pos, next, rec.LeaderEpoch)
	}
	if rec.Offset < had.Changelog {
		return nil
	}
	if schema.IsNoCounts(rec) {
		r.repair.add(rec.Key, false) // if this store has counts of the video, repairChangelog writes them
		return nil
	}
	until, erased := schema.ErasedUntil(rec)
	switch {
	case string(rec.Key) == string(schema.ResendKey):
		r.resend = true
		t.resentTo = ""
		return nil
	case erased:
		return f.Erase(rec.Key, likes.PaneOf(until.UnixMilli(), t.Pane), next, rec.LeaderEpoch)
	case string(rec.Key) == string(schema.ErasedKey):
		r.byEraser = next
		return nil
	}
	if likes.CheckVideoID(rec.Key) != nil {
		t.PassKey(rec)
		return nil
	}
	v, err := window.ParseVideo(rec.Value)
	if err != nil {
		r.repair.add(rec.Key, true)
		return t.PassRecord(rec, err)
	}
	if len(r.repair.videos) > 0 {
		delete(r.repair.videos, string(rec.Key))
	}
	t.resentTo = "" // it may be an imported total, without running counts
	return f.Video(rec.Key, &v, next, rec.LeaderEpoch)
}

func (t *countTask) countIdentity() window.Identity {
	return window.Identity{
		Group: t.Group, Pane: t.Pane,
		From: t.TopicID(t.Topics.Repartition), To: t.TopicID(t.Topics.Changelog),
	}
}

// takePosition sets the position at which the task begins to lead.
func (t *countTask) takePosition(ctx context.Context, r *restored, pos window.Position) error {
	topics := t.Topics
	r.position = pos
	start, end, err := t.Kafka.Bounds(ctx, topics.Repartition, t.Partition)
	if err == nil {
		err = t.CheckChangelogPosition(ctx, t.Partition, &r.position)
	}
	if err != nil {
		return err
	}
	same := r.position.From == t.countIdentity().From
	r.position.Identity = t.countIdentity()
	// If the repartition topic has lost unpublished likes, the PARTITION tasks send these likes
	// again. Either the tasks notice that the topic was replaced, or askForGaps sends them a request.
	const (
		effect = "counting goes on with the likes that are not published yet, unless they have expired"
		remedy = "run counter audit"
	)
	switch replay := r.position.Replay; {
	case !same:
		t.Log.Error("the repartition topic was deleted and created again",
			"topic", topics.Repartition, "effect", effect, "remedy", remedy)
		r.position.Replay = start
	case replay < start || replay > end:
		t.Log.Error("Kafka has lost a part of the repartition topic",
			"topic", topics.Repartition, "offset", replay, "start", start, "end", end,
			"effect", effect, "remedy", remedy)
		r.position.Replay = min(max(replay, start), end)
	case r.resend: // the position must show the request, since the next attempt may not read it again
	default:
		return nil
	}
	return t.writePosition(ctx, r)
}

// writePosition writes the position to the changelog and the store.
func (t *countTask) writePosition(ctx context.Context, r *restored) error {
	if err := t.TopicSet.CheckReplaced(ctx, t.Topics.Changelog); err != nil {
		return err
	}
	rec := &kgo.Record{Topic: t.Topics.Changelog, Partition: t.Partition, Key: task.PositionKey,
		Value: r.position.Append(nil)}
	if err := r.producer.Commit(ctx, []*kgo.Record{rec}); err != nil {
		return fmt.Errorf("write position: %w", err)
	}
	r.repair.written = rec.Offset
	var batch state.WriteBatch
	batch.SetHead(state.Head{Position: r.position, HasPosition: true, Changelog: rec.Offset + 1,
		Epoch: rec.LeaderEpoch})
	return r.store.Apply(&batch)
}
