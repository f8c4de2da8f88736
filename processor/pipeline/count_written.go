package pipeline

import (
	"context"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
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

// checkEnd handles a changelog partition that got a new leader after its last position was written.
// If the changelog has lost later positions, checkEnd writes the last remaining position again,
// now with a note of which final counts are already in their topics.
func (t *countTask) checkEnd(ctx context.Context, r *leadership, head *state.Head) error {
	r.position = head.Position
	ahead, err := t.findWritten(ctx, &r.position)
	if err != nil || !ahead {
		return err
	}
	if err := t.checkReplay(ctx, &r.position); err != nil {
		return err
	}
	t.logWritten()
	head.Position = r.position
	return t.writePosition(ctx, r)
}

// logWritten logs that [countTask.findWritten] has found final counts.
func (t *countTask) logWritten() {
	t.log.Error("the changelog lacks counts that were already published: they are rebuilt from the likes, and no final count is written twice; find out whether a broker lost its disk, or the changelog was deleted",
		"topic", t.w.cfg.Topics.Changelog)
}

// findWritten looks for final counts that are already in the aggregation topics, although the
// position shows them as unpublished. It records them in [window.Position.Written], and
// reports whether there are any.
func (t *countTask) findWritten(ctx context.Context, pos *window.Position) (bool, error) {
	ahead := false
	for i, topic := range t.w.cfg.Topics.Aggregations {
		for p := range max(1, t.w.cfg.OutputPartitions[i]) {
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

const (
	// firstLook is how many records lastFinals reads at first.
	firstLook = 1 << 10
	// clocksAgree is how far the clocks of processors may differ.
	clocksAgree = 10 * time.Minute
)

// lastFinals finds the newest final counts that this task or a predecessor has
// written to a partition of a window's topic. If there are any, it finds at least
// one. For each count that it finds, it passes the window's last pane and the video's id to the
// callback. The search goes backwards from the partition's end. It has to go far only if
// the newest final counts all come from other tasks.
func (t *countTask) lastFinals(ctx context.Context, win int, partition int32, see func(likes.Pane, string)) error {
	topic := t.w.cfg.Topics.Aggregations[win]
	start, end, err := t.w.bounds(ctx, topic, partition)
	if err != nil {
		return err
	}
	found := false
	for back := int64(firstLook); !found; back *= 16 {
		from := max(start, end-back)
		err := t.w.readCommitted(ctx, topic, partition, from, func(r *kgo.Record) error {
			if r.Attrs.IsControl() || likes.Partition(r.Key, t.w.cfg.RepartitionPartitions) != int(t.partition) {
				return nil
			}
			f, err := likes.ParseFinal(r.Value)
			if err != nil || f.Type != likes.Windows[win].Name || string(f.Video) != string(r.Key) ||
				f.End.IsZero() || f.End.After(time.Now().Add(clocksAgree)) {
				return nil // the record is not from a processor; it may be from an older program
			}
			found = true
			see(likes.PaneOf(f.End.UnixMilli(), t.w.cfg.Pane)-1, string(f.Video))
			return nil
		})
		if err != nil || from == start {
			return err
		}
	}
	return nil
}
