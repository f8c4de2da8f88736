package pipeline

import (
	"bytes"
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// checkEpoch returns errStoreDiffers if the changelog has lost records that the store
// has. The leader epoch of the store's last record reveals such a loss (KIP-320), even if
// the changelog has since grown beyond its old end. A store that an earlier version of the
// program wrote has no epoch, so only its position is checked: see [fits].
func (t *countTask) checkEpoch(ctx context.Context, head *state.Head) error {
	if head.Changelog == 0 || head.Epoch == window.NoEpoch {
		return nil
	}
	topic := t.w.cfg.Topics.Changelog
	end, err := t.epochEnd(ctx, topic, head.Epoch)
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
	err = t.w.readCommitted(ctx, t.w.cfg.Topics.Changelog, t.partition, head.Changelog-1, func(r *kgo.Record) error {
		same = head.HasPosition && r.Offset == head.Changelog-1 && bytes.Equal(r.Value, head.Position.Append(nil))
		return errFirst
	})
	if errors.Is(err, errFirst) {
		err = nil
	}
	return same, err
}
