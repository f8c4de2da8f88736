package pipeline

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// A task that has neither a store nor a position begins all totals at 0. That is correct at the
// very first start, or if Kafka still has every like that was ever counted. If the topics
// suggest that counted likes are gone, the process ends, so that a processor with a store of
// the partition can take over. If the repartition topic and the final counts were
// deleted along with the changelog, the task cannot see the loss and assumes a first start.

// writeFirstPosition writes a position that points to the start of the repartition topic, unless
// the topics suggest that totals would be lost.
func (t *countTask) writeFirstPosition(ctx context.Context, r *leadership) error {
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
		At: window.Progress{Frontier: likes.Never}, Running: t.w.ids[t.w.cfg.Topics.Live],
	}
	published, err := t.findWritten(ctx, &r.position)
	if err != nil {
		return err
	}
	if published && first == nil {
		if all, err := t.w.hasAllLikes(ctx); err != nil {
			return err
		} else if !all {
			return t.noPosition(noStore)
		}
	}
	if published {
		t.logWritten()
	}
	return t.writePosition(ctx, r)
}

// firstSums returns the first batch of the repartition partition, or nil if it has none.
func (t *countTask) firstSums(ctx context.Context) (first *window.Batch, err error) {
	topic := t.w.cfg.Topics.Repartition
	errFound := errors.New("reading of the repartition topic stopped on purpose: only the first batch is needed")
	err = t.w.readCommitted(ctx, topic, t.partition, -1, func(r *kgo.Record) error {
		b, err := window.ParseBatch(r.Value)
		if r.Attrs.IsControl() || err != nil || !b.For(t.w.ids[topic]) {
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
func (w *worker) hasAllLikes(ctx context.Context) (bool, error) {
	topics := w.cfg.Topics
	starts, err := w.startOffsets(ctx, topics.Ingestion, topics.Positions)
	if err != nil {
		return false, err
	}
	all := true
	for _, start := range starts[topics.Ingestion] {
		all = all && start.Offset == 0
	}
	for p := range starts[topics.Positions] {
		err := w.readCommitted(ctx, topics.Positions, p, -1, func(r *kgo.Record) error {
			all = all && string(r.Key) != string(positionKey)
			return nil
		})
		if err != nil {
			return false, err
		}
	}
	return all, nil
}

// startOffsets returns the first offset of each partition of some topics.
func (w *worker) startOffsets(ctx context.Context, topics ...string) (kadm.ListedOffsets, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	starts, err := w.admin.ListStartOffsets(ctx, topics...)
	if err == nil {
		err = starts.Error()
	}
	if err != nil {
		return nil, fmt.Errorf("list the start offsets of %v: %w", topics, err)
	}
	return starts, nil
}
