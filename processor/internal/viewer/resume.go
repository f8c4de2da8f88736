package viewer

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/internal/recovery"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/internal/viewer/ledger"
)

// lead fences the predecessor, restores the store, and works. The fence comes first, since an open transaction of
// the predecessor holds up a partition of the ingestion topic.
func (t *viewerTask) lead(ctx context.Context) error {
	owners, err := t.checkOwners(ctx)
	if err != nil {
		return err
	}
	producer, barrier, err := t.Fence(ctx, t.pairs)
	if err != nil {
		return err
	}
	defer producer.Close()
	t.stage.Service.show(t.Partition, view{})
	if err := task.Recall(ctx, t.Task); err != nil { // reads must know which receipts are lost
		return err
	}
	r := &leader{
		producer: producer, written: barrier.Offset, writtenAt: time.Now(), steppedAt: time.Now(),
		lists: newLongLists(),
		limits: ledger.Config{
			Pane: t.Pane, PerHour: t.stage.Viewers.PerHour, MaxPairs: pairs.MaxPairs,
			Step: t.stage.Viewers.ErasureStep, Pause: t.stage.Viewers.ErasurePause,
		},
	}
	if err := t.restore(ctx, r, barrier, owners); err != nil {
		return err
	}
	return r.work(ctx)
}

// checkOwners returns the number of partitions, if all agree on it. It comes before the fence, so that a task does
// not disturb `counter resize`, which writes the position of partition 0 last.
func (t *viewerTask) checkOwners(ctx context.Context) (int, error) {
	if err := t.TopicSet.Unsafe(t.intents, t.pairs); err != nil {
		return 0, err
	}
	asked, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	listed, err := t.Kafka.Admin.ListTopics(asked, t.intents, t.pairs)
	if err == nil {
		err = listed.Error()
	}
	if err != nil {
		return 0, fmt.Errorf("list the topics of viewers, %s and %s: %w", t.intents, t.pairs, err)
	}
	intents, rows := len(listed[t.intents].Partitions), len(listed[t.pairs].Partitions)
	last, err := t.stage.lastStable(ctx, 0)
	if err != nil {
		return 0, err
	}
	owners := rows
	if last != nil {
		pos, err := pairs.ParsePosition(last.Value)
		if err != nil {
			return 0, t.UnknownRecord(last, err)
		}
		owners = pos.Owners
	}
	if last == nil && rows < intents {
		return 0, health.Holdf("%s is new, and has fewer partitions than %s: add the missing ones with kafka-topics.sh --bootstrap-server %s --alter --topic %[1]s --partitions %[4]d",
			t.pairs, t.intents, t.Brokers[0], intents)
	}
	if intents != rows || owners != rows {
		return 0, t.otherOwners(intents, rows, owners)
	}
	return owners, nil
}

func (t *viewerTask) otherOwners(intents, rows, owners int) error {
	return health.Holdf("%s has %d partitions and %s has %d, and the viewers are spread over %d: stop all processors, and run counter resize --viewers %d",
		t.intents, intents, t.pairs, rows, owners, max(intents, rows, owners))
}

// restore brings the store up to the barrier, and gives the leader its ledger.
func (t *viewerTask) restore(ctx context.Context, r *leader, barrier *kgo.Record, owners int) error {
	if err := t.openStore(); err != nil {
		return err
	}
	last, err := t.stage.lastPosition(ctx, t.Partition, barrier.Offset)
	if err != nil {
		return err
	}
	s := restorer{viewerTask: t, last: last, leader: r, barrier: barrier, owners: owners}
	action, err := s.run(ctx)
	if err != nil {
		return err
	}
	if action == recovery.Rewrite {
		r.follower = &follower{viewerTask: t, logged: time.Now()}
		r.head = pairstore.Head{Topic: t.TopicID(t.pairs), Current: t.Fenced.UnixMilli()}
		err = r.refill(ctx, &s.pos)
	} else {
		err = r.catchUp(ctx, &s)
	}
	r.ledger = ledger.New(r.limits.Sparing(rand.IntN), s.pos, t.store)
	r.ledger.Replay(s.replay)
	return err
}

// catchUp applies the changelog up to the barrier, and writes the position if it has changed.
func (r *leader) catchUp(ctx context.Context, s *restorer) error {
	f, sub := s.follow(s.last, s.oldest)
	defer sub.Close()
	empty := f.head.Next == 0
	if err := s.ReadToBarrier(ctx, sub, s.barrier, f.see); err != nil {
		return err
	}
	f.head.Current = s.Fenced.UnixMilli()
	if err := f.flush(); err != nil {
		return err
	}
	if empty && s.last != nil {
		s.Log.Info("restored from the changelog", "topic", s.pairs, "pairs", s.pos.Pairs)
	}
	// No position follows these rows: they are a part of a transaction whose end was lost, or another program wrote
	// them. What the store has for their keys takes their place.
	strays := f.rows
	if s.last == nil && len(strays) > 0 {
		return s.incomplete("has rows, but no position")
	}
	for i, row := range strays {
		strays[i] = pairs.Row{Viewer: row.Viewer, Video: row.Video}
	}
	if err := s.store.Lookup(strays); err != nil {
		return err
	}
	r.follower, f.rows = f, nil
	if s.changed || len(strays) > 0 {
		return r.write(ctx, &ledger.Changes{Rows: strays, Position: s.pos})
	}
	r.show(&s.pos)
	return nil
}

// position returns the position that the changelog gives, and whether it differs from the last one, which may be nil.
func (t *viewerTask) position(last *kgo.Record, owners int) (pos pairs.Position, changed bool, err error) {
	own := t.stage.idOf(t.pairs)
	if last == nil {
		return pairs.Position{
			Group: t.stage.Viewers.Group, Owners: owners, Ingestion: t.Partition % int32(t.TopicSet.Summed()),
			Mark: t.start(), Shares: pairs.Always, PairsID: own,
		}, true, nil
	}
	if pos, err = pairs.ParsePosition(last.Value); err != nil {
		return pos, false, t.UnknownRecord(last, err)
	}
	if pos.PairsID == "" {
		pos.PairsID, changed = own, true
	}
	return pos, changed, t.checkPosition(&pos, owners)
}

func (t *viewerTask) start() pairs.Mark {
	return pairs.Mark{Topic: t.stage.idOf(t.intents), Partition: t.Partition, Epoch: -1}
}

func (t *viewerTask) checkPosition(pos *pairs.Position, owners int) error {
	switch group := t.stage.Viewers.Group; {
	case pos.Group != group:
		return health.Holdf("%s was written by group %q, but this processor is in group %q: correct KAFKA_GROUP_ID_FOR_WORKER, or give this fleet topics of its own", t.PositionIn(t.pairs), pos.Group, group)
	case pos.Owners != owners:
		return t.otherOwners(owners, owners, pos.Owners)
	case pos.PairsID != t.stage.idOf(t.pairs):
		return health.Holdf("topic %s is a copy of another topic: stop the copying and all processors, and run counter adopt", t.pairs)
	}
	return nil
}

// followTopics moves a position to topics that were created again, and reports whether it did. The position has
// the intents up to the given time.
func (t *viewerTask) followTopics(ctx context.Context, pos *pairs.Position, until time.Time) (moved bool, err error) {
	if start := t.start(); pos.Topic != start.Topic {
		if err := t.checkIntentsGone(ctx, pos.Topic); err != nil {
			return false, err
		}
		t.Log.Error("the topic of intents was deleted and created again: all pairs are kept, and intents that waited in the old topic are lost", "topic", t.intents)
		t.NoteLoss(ctx, offsetmeta.Loss{Cause: offsetmeta.Replaced, From: until})
		pos.Mark, moved = start, true
	}
	if n := int32(t.TopicSet.Summed()); pos.Ingestion >= n { // the new ingestion topic has fewer partitions
		pos.Ingestion, moved = t.Partition%n, true
	}
	return moved, nil
}

// checkIntentsGone holds a task whose position is in a topic of intents that exists under another name. If the present
// name is only a slip, the old intents would be applied again after it is corrected. A start notices the slip, too,
// but only while the group has offsets.
func (t *viewerTask) checkIntentsGone(ctx context.Context, id string) error {
	name, err := t.nameOf(ctx, id)
	if name != "" && name != t.intents && !slices.Contains(t.TopicSet.NewNames, t.intents) {
		return health.Holdf("the pairs in %s come from the intents in %s, but this processor is set to %s: correct VIEWER_INTENTS_TOPIC_NAME; to change that name for good, start all processors with COUNTER_NEW_NAMES=%[3]s",
			t.pairs, name, t.intents)
	}
	return err
}

// findReplay returns the intents after the position whose sums are in the ingestion topic. There are some only if the
// changelog has lost its end. A task cannot tell that from the changelog, so it looks whenever intents wait.
func (r *leader) findReplay(
	ctx context.Context, t *viewerTask, pos *pairs.Position, firstStart bool,
) (ledger.Replay, error) {
	asked := time.Now()
	start, end, err := t.stage.Readers.Bounds(ctx, t.intents, t.Partition)
	if err != nil {
		return ledger.Replay{}, err
	}
	r.goal = health.EndOffset{Time: asked, Offset: end}
	replay, err := r.findMarked(ctx, t, pos, firstStart, start, end)
	if err == nil && (firstStart || pos.Next < start) {
		err = t.checkNothingLost(ctx, pos, replay)
	}
	if err == nil && replay.Next > 0 {
		t.Log.Error("the topic has lost its end: intents are applied again, without counting their likes twice if Kafka still has all intents and sums",
			"topic", t.pairs, "from", pos.Next, "to", replay.Next)
	}
	return replay, err
}

// findMarked does the search of findReplay, for a partition of intents with the given bounds.
func (r *leader) findMarked(
	ctx context.Context, t *viewerTask, pos *pairs.Position, firstStart bool, start, end int64,
) (ledger.Replay, error) {
	first, err := t.stage.first(ctx, at(t.intents, t.Partition), max(pos.Next, start), end)
	if err != nil || first == nil {
		return ledger.Replay{}, err
	}
	r.asOf = t.Clock.ToOurs(first.Timestamp)
	// The search would wait behind what the predecessor has left open, if Kafka has lost its marker.
	both, ctx := errgroup.WithContext(ctx)
	both.Go(func() error { return r.producer.Settle(ctx, at(t.Topics.Ingestion, pos.Ingestion)) })
	var mark pairs.Mark
	var sum *kgo.Record
	both.Go(func() (err error) {
		mark, sum, err = t.stage.lastMark(ctx, pos, first.Timestamp)
		return err
	})
	err = both.Wait()
	if err != nil || mark.Next <= pos.Next || mark.Epoch >= 0 && first.LeaderEpoch > mark.Epoch {
		return ledger.Replay{}, err
	}
	// The lost position knew whether the shares have the pairs. The sums show it too, by naming their kind.
	isKind := func(h kgo.RecordHeader) bool { return h.Key == likes.KindHeader }
	if firstStart && !slices.ContainsFunc(sum.Headers, isKind) {
		pos.Shares = ""
	}
	until := sum.Timestamp.Add(task.BrokersAgree).UnixMilli()
	return ledger.Replay{Next: mark.Next, Epoch: mark.Epoch, Until: until}, nil
}

// checkNothingLost holds a task whose group has handled intents beyond its position, unless a replay brings their
// pairs back. Another processor's store may have them, and would be of no use once this task has gone on.
func (t *viewerTask) checkNothingLost(ctx context.Context, pos *pairs.Position, replay ledger.Replay) error {
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	offsets, err := offsetmeta.Fetch(ctx, t.Kafka.Admin, pos.Group)
	if err != nil {
		return err
	}
	if o := offsets[t.intents][t.Partition]; o.At <= pos.Next || o.Foreign || o.Topic != pos.Topic {
		return nil
	}
	if whole, err := t.hasAllIntents(ctx, pos.Owners); err != nil || whole && replay.Next > 0 {
		return err
	}
	return health.Holdf("%s/%d was deleted or has lost its end, and the intents cannot bring its pairs back: %s; if no processor has them, stop all processors, delete the consumer group %s, start them again, and load the last backup with counter restore --only-pairs",
		t.pairs, t.Partition, t.useOtherStore(), pos.Group)
}

// hasAllIntents reports whether the task's partition has all intents of its viewers. After `counter resize`, the
// early ones are in other partitions, which shows in the first intents of partition 0.
func (t *viewerTask) hasAllIntents(ctx context.Context, owners int) (bool, error) {
	const sample = 1000
	own, err := t.Offset(ctx, fetch.AtStart, t.intents)
	if err != nil || own > 0 {
		return false, err
	}
	start, end, err := t.stage.Readers.Bounds(ctx, t.intents, 0)
	if err != nil || start > 0 {
		return false, err
	}
	moved, err := t.stage.last(ctx, at(t.intents, 0), fetch.AtStart, min(end, sample), func(r *kgo.Record) bool {
		return len(r.Key) > 0 && pairs.Owner(string(r.Key), owners) != 0
	})
	return moved == nil, err
}

func (t *viewerTask) useOtherStore() string {
	return fmt.Sprintf("start the processor whose folder viewers/pairs-%d has the pairs, and stop this one until that one has written them back",
		t.Partition)
}

func (t *viewerTask) incomplete(how string) error {
	return health.Holdf("%s/%d %s: %s; if no processor has them, %s",
		t.pairs, t.Partition, how, t.useOtherStore(), t.RestorePairs())
}
