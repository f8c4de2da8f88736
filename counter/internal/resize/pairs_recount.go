package resize

import (
	"context"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
)

// recount sets the numbers in positions and tallies from the pairs. A viewer whose rows were misplaced may have got
// further rows meanwhile, so a moved pair may have replaced its twin, and a tally may know only some of the pairs.
func (m *mover) recount(ctx context.Context, progress func(done, all int64)) error {
	if err := m.commit(ctx); err != nil {
		return err
	}
	ranges, err := m.t.PairRanges(ctx)
	if err != nil {
		return err
	}
	meter := books.NewMeter(ranges, progress)
	for _, r := range ranges {
		if err := m.recountIn(ctx, r, meter); err != nil {
			return err
		}
	}
	return nil
}

func (m *mover) recountIn(ctx context.Context, r reader.Range, meter *books.Meter) error {
	var rows viewers.Rows
	defer rows.Close()
	err := m.t.Read(ctx, r, meter, func(rec *kgo.Record) error {
		return rows.Take(rec, func(pairs.Row) bool { return true })
	})
	if err != nil {
		return err
	}
	var all int64
	var tally pairs.Row // the last one; it comes just before its viewer's pairs
	var counted int32   // the pairs of that viewer
	correctTally := func() error {
		if tally.Pairs == counted {
			return nil
		}
		tally.Pairs = counted
		m.write(r.Partition, tally.AppendKey(nil), tally.AppendValue(nil))
		if len(m.records) < moveRows {
			return nil
		}
		return m.commit(ctx)
	}
	err = rows.Live(func(row pairs.Row) error {
		if row.IsTally() {
			err := correctTally()
			tally, counted = row, 0
			return err
		}
		all++
		if row.Viewer == tally.Viewer {
			counted++
		}
		return nil
	})
	if err != nil {
		return err
	}
	m.state[r.Partition].Pairs = all
	return correctTally()
}
