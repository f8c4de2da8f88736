package pipeline

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// checkReplaceable returns nil if the changelog can replace a store whose layout this program
// cannot read. Unlike a damaged store, such a store is of use to the version that wrote it, and may
// be the last copy of the totals. So every record of the changelog must be readable, and its last
// position must be complete and not behind the store's. Otherwise the error is a [holdError].
func (t *countTask) checkReplaceable(ctx context.Context, store *state.LayoutError) error {
	topic := t.w.cfg.Topics.Changelog
	t.log.Info("reading the changelog before it replaces a store of another version", "layout", store.Version)
	start, end, err := t.w.bounds(ctx, topic, t.partition)
	if err != nil {
		return err
	}
	var last window.Position // incomplete, unless the changelog has a position
	err = t.w.readCommitted(ctx, topic, t.partition, start, func(rec *kgo.Record) (err error) {
		t.stall.read(topic, start, rec.Offset+1, end)
		switch {
		case rec.Attrs.IsControl() || !ours(rec.Value):
		case string(rec.Key) == string(positionKey):
			last, err = window.ParsePosition(rec.Value)
		case likes.CheckVideoID(rec.Key) == nil:
			_, err = window.ParseVideo(rec.Value)
		}
		if err != nil {
			return t.unknownRecord(rec, err)
		}
		return nil
	})
	if err != nil {
		return fmt.Errorf("keep the store count-%d, which has layout version %d: %w", t.partition, store.Version, err)
	}
	if last.Incomplete() || store.Position != nil && behind(&last, store.Position) {
		return holdf("the store count-%d has layout version %d, which this processor cannot read, "+
			"and %s/%[1]d lacks counts that the store may have: check KAFKA_BROKERS and COUNTER_DATA_DIR; "+
			"to go on without these counts, move the folder count-%[1]d out of COUNTER_DATA_DIR, and keep it",
			t.partition, store.Version, topic)
	}
	return nil
}
