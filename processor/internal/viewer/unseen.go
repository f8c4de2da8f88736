package viewer

import (
	"context"
	"math"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/pairs"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/viewer/ledger"
	"distributed-counter/processor/window"
)

// unseen holds what viewers have taken back in a range of the intents. Parcels that are sent together share it.
type unseen struct {
	from, to int64
	removals pairs.Removals
}

// leaveOutRemoved removes the pairs from a parcel that were taken back while it was on its way. Its sender has left
// out those of all earlier intents. The result depends only on the topic, so a replay repeats it.
func (r *leader) leaveOutRemoved(ctx context.Context, e *ledger.Entry) error {
	p, u := e.Parcel, &r.unseen
	if p.Seen < e.Offset-pairs.MaxUnseen {
		p.Rows = nil
		return nil
	}
	if u.removals == nil || u.from != p.Seen {
		*u = unseen{p.Seen, p.Seen, make(pairs.Removals)}
	}
	if u.to < e.Offset {
		in := at(r.intents, r.Partition)
		start, err := r.stage.Readers.Offset(ctx, fetch.AtStart, in, window.NoEpoch)
		if err != nil {
			return err
		}
		err = r.stage.Readers.ReadRange(ctx, in, max(u.to, start), e.Offset, func(rec *kgo.Record) error {
			if len(rec.Key) > 0 && !rec.Attrs.IsControl() {
				if intent, err := pairs.ParseIntent(rec.Key, rec.Value); err == nil {
					u.removals.Note(intent, math.MaxInt64) // it is later than any pair of a file that was read before
				}
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	u.to = e.Offset + 1
	p.Rows = slices.DeleteFunc(p.Rows, u.removals.Cover)
	return nil
}
