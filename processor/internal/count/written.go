package count

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// Final counts are committed together with a position in the changelog. Kafka can
// lose that position but keep the final counts. To rebuild the totals in the changelog, the task then
// recounts the likes of these final counts. But it does not write the final counts a
// second time. The last records of the aggregation topics show which final counts exist.
//
// A changelog partition can lose its end only when another broker becomes its leader. The leader
// epoch in each record reveals such a change. So a task that becomes active reads the topics of
// final counts in only three cases: if its changelog partition has no position, if that partition
// differs from the store, or if that partition got a new leader after the last position was written.

// logWritten logs that [countTask.findWritten] has found final counts.
func (t *countTask) logWritten() {
	t.Log.Error("the changelog lacks counts that were already published: they are rebuilt from the likes, and no final count is written twice; find out whether a broker lost its disk, or the changelog was deleted",
		"topic", t.Topics.Changelog)
}

// findWritten looks for final counts that are already in the aggregation topics, although the
// position shows them as unpublished. It records them in [window.Position.Written], and
// reports whether there are any. The producer is nil if the task has not fenced yet.
func (t *countTask) findWritten(ctx context.Context, producer *commit.Producer, pos *window.Position) (bool, error) {
	if producer != nil {
		if err := producer.Settle(ctx, t.stage.outputs(t.Partition)...); err != nil {
			return false, err
		}
	}
	ahead := false
	for i, topic := range t.Topics.Aggregations {
		for p := range max(1, t.Env.OutputPartitions[i]) {
			err := t.lastFinals(ctx, i, int32(p), func(pane likes.Pane, video string) {
				ahead = pos.SkipFinals(i, pane, video) || ahead
			})
			if err != nil {
				return false, fmt.Errorf("find the last final counts of %s/%d: %w", topic, p, err)
			}
		}
	}
	return ahead, nil
}

// firstLook is how many records lastFinals reads at first.
const firstLook = 1 << 10

// lastFinals finds the newest final counts that this task or a predecessor has
// written to a partition of a window's topic. If there are any, it finds at least
// one. For each count that it finds, it passes the window's last pane and the video's id to the
// callback. The search goes backwards from the partition's end. It has to go far only if
// the newest final counts all come from other tasks.
func (t *countTask) lastFinals(ctx context.Context, win int, partition int32, see func(likes.Pane, string)) error {
	topic := t.Topics.Aggregations[win]
	start, end, err := t.Kafka.Bounds(ctx, topic, partition)
	if err != nil {
		return err
	}
	_, err = kclient.LastRecord(t.Kafka.Ranges(ctx, topic, partition), start, end, firstLook, func(r *kgo.Record) bool {
		if likes.Partition(r.Key, t.RepartitionPartitions) != int(t.Partition) {
			return false
		}
		f, err := likes.ParseFinal(r.Value)
		if err != nil || f.Type != likes.Windows[win].Name || string(f.Video) != string(r.Key) ||
			f.End.IsZero() || f.End.After(time.Now().Add(task.ClocksAgree)) {
			return false // the record is not from a processor
		}
		see(likes.PaneOf(f.End.UnixMilli(), t.Pane)-1, string(f.Video))
		return true
	})
	return err
}

// A task that has neither a store nor a position begins all totals at 0. That is correct at the
// very first start, or if Kafka still has every like that was ever counted. If the topics
// suggest that counted likes are gone, the process ends, so that a processor with a store of
// the partition can take over. If the repartition topic and the final counts were
// deleted along with the changelog, the task cannot see the loss and assumes a first start.

// checkFirstStart is for a changelog without a complete position. It returns an error that ends the process if the
// topics suggest that totals would be lost. Otherwise it sets r.position to the start of the repartition topic.
func (t *countTask) checkFirstStart(ctx context.Context, r *restored, head state.Head) error {
	start, _, err := t.Kafka.Bounds(ctx, t.Topics.Repartition, t.Partition)
	switch {
	case head.HasPosition:
		return t.unfinishedRewrite()
	case err != nil:
		return err
	case head.Changelog > 0:
		return t.noPosition(noStore)
	case start > 0:
		if err := t.stillOurs(ctx, r.producer, t.Topics.Changelog); err != nil {
			// If another processor has fenced this task, it may have published since, and deleted old sums.
			// Then a start offset above 0 is no sign of a lost position.
			return err
		}
		return t.noPosition(noStore)
	}
	if err := t.checkOutputs(ctx, true); err != nil {
		return err
	}
	first, err := t.firstSums(ctx)
	if err != nil {
		return err
	}
	if first != nil && first.From != 0 {
		// The first batch does not begin its chain, so earlier likes are not in the repartition topic.
		// Either the topic was created again, or "counter resize" has filled it.
		return t.noPosition(noStore)
	}
	r.position = window.Position{
		Identity: t.countIdentity(), Published: likes.Never,
		At: window.Progress{Frontier: likes.Never}, Running: t.TopicID(t.Topics.Live),
	}
	published, err := t.findWritten(ctx, r.producer, &r.position)
	if err != nil {
		return err
	}
	if published && first == nil {
		if all, err := t.stage.hasAllLikes(ctx); err != nil {
			return err
		} else if !all {
			return t.noPosition(noStore)
		}
	}
	if published {
		t.logWritten()
	}
	return nil
}

// firstSums returns the first batch of the repartition partition, or nil if it has none.
func (t *countTask) firstSums(ctx context.Context) (first *window.Batch, err error) {
	topic := t.Topics.Repartition
	errFound := errors.New("reading of the repartition topic stopped on purpose: only the first batch is needed")
	err = t.Kafka.ReadCommitted(ctx, topic, t.Partition, -1, func(r *kgo.Record) error {
		b, err := window.ParseBatch(r.Value)
		if r.Attrs.IsControl() || err != nil || !b.For(t.TopicID(topic)) {
			return nil
		}
		first = &b
		return errFound
	})
	if errors.Is(err, errFound) {
		err = nil
	}
	return first, err
}

// hasAllLikes reports whether the ingestion topic is sure to have every like that was ever counted.
// For that, all its partitions must begin at offset 0, and no PARTITION task may have a stored position.
// Such a position could mean that likes were counted from an earlier ingestion topic, which was then replaced.
func (s *stage) hasAllLikes(ctx context.Context) (bool, error) {
	topics := s.Topics
	starts, err := s.startOffsets(ctx, topics.Ingestion, topics.Positions)
	if err != nil {
		return false, err
	}
	all := true
	for _, start := range starts[topics.Ingestion] {
		all = all && start.Offset == 0
	}
	for p := range starts[topics.Positions] {
		err := s.Kafka.ReadCommitted(ctx, topics.Positions, p, -1, func(r *kgo.Record) error {
			all = all && string(r.Key) != string(task.PositionKey)
			return nil
		})
		if err != nil {
			return false, err
		}
	}
	return all, nil
}

// startOffsets returns the first offset of each partition of some topics.
func (s *stage) startOffsets(ctx context.Context, topics ...string) (kadm.ListedOffsets, error) {
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	starts, err := s.Kafka.Admin.ListStartOffsets(ctx, topics...)
	if err == nil {
		err = starts.Error()
	}
	if err != nil {
		return nil, fmt.Errorf("list the start offsets of %v: %w", topics, err)
	}
	return starts, nil
}
