package audit

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/record"
	"distributed-counter/internal/procedure"
	"distributed-counter/internal/spool"
)

// readPairs enters the pairs of each video, and checks the tallies and the positions against them.
func (b *Books) readPairs(ctx context.Context) error {
	// Kafka ends a transaction partition by partition. The wait makes sure that each counted sum is in the pairs.
	ranges, err := b.settled(ctx, b.cfg.Topics.Pairs)
	if err != nil {
		return err
	}
	b.positions = make([]record.ViewerPosition, len(ranges))
	for _, r := range ranges {
		r.To = 0
		if err := b.readPairsOf(ctx, r); err != nil {
			return err
		}
	}
	return nil
}

func (b *Books) readPairsOf(ctx context.Context, r reader.Range) error {
	var rows spool.Sorter
	defer rows.Close()
	var position []byte
	err := b.catchUp(ctx, &r, func(rec *kgo.Record) error {
		if record.IsViewerPosition(rec.Key) {
			position = append(position[:0], rec.Value...)
		}
		if !record.IsViewerRow(rec.Key) {
			return nil
		}
		if _, err := record.ParseViewerRow(rec.Key, rec.Value); err != nil {
			b.report.Foreign++
			return nil
		}
		return rows.Add(rec.Key, rec.Value)
	})
	if err != nil {
		return err
	}
	pos, err := record.ParseViewerPosition(position)
	switch {
	case errors.Is(err, record.ErrRefill):
		return fmt.Errorf("%s/%d: %w", r.Topic, r.Partition, err)
	case err != nil:
		return errNoPosition(r)
	case pos.Owners != len(b.positions):
		return fmt.Errorf("%s has %d partitions, but its pairs are spread over %d: run counter resize --viewers %d",
			r.Topic, len(b.positions), pos.Owners, len(b.positions))
	}
	b.positions[r.Partition] = pos
	pairs, err := b.countPairs(ctx, &rows, int(r.Partition))
	if pairs != pos.Pairs {
		where := fmt.Sprintf("%s/%d", r.Topic, r.Partition)
		b.findings.add(Finding{What: PositionOff, Video: where, By: pos.Pairs - pairs, pane: record.Never})
		remedy := procedure.RewritePairs.With(procedure.Values{Broker: b.cfg.Brokers[0], Topics: []string{r.Topic}})
		b.report.contradiction = fmt.Errorf("%s has %d pairs, but its position says %d, so its rows cannot be trusted: %s",
			where, pairs, pos.Pairs, remedy)
	}
	b.report.Pairs += pairs
	return err
}

// Contradiction returns an error if the rows of a partition do not add up to the number in its position. VIEWER's
// store may then have other pairs than the books, so no total may be corrected from them.
func (b *Books) Contradiction() error { return b.report.contradiction }

// viewer is what the rows say about one viewer.
type viewer struct {
	id           string
	tally, pairs int64
	hasTally     bool // a viewer with few pairs needs none
}

// countPairs takes the newest row of each key of a partition, and returns the number of pairs.
func (b *Books) countPairs(ctx context.Context, rows *spool.Sorter, partition int) (pairs int64, err error) {
	closed := make(map[string]bool)
	for _, c := range b.positions[partition].Closed {
		closed[c.Video] = true
	}
	var newest []byte
	var who viewer // the keys of a viewer begin alike, so they come one after the other
	err = eachKey(rows, func(value []byte) error {
		newest = append(newest[:0], value...)
		return nil
	}, func(key []byte) error {
		if len(newest) == 0 {
			return nil // a tombstone
		}
		row, err := record.ParseViewerRow(key, newest)
		if err != nil {
			return fmt.Errorf("read the sorted records: %w", err)
		}
		if row.Viewer != who.id {
			b.checkViewer(who, partition)
			who = viewer{id: row.Viewer}
		}
		if row.Video == "" {
			who.tally, who.hasTally = row.Pairs, true
			return ctx.Err()
		}
		pairs++
		who.pairs++
		b.accounts.of(row.Video).Pairs++
		if b.onPair != nil && !closed[row.Video] {
			return cmp.Or(b.onPair(row), b.accounts.err)
		}
		return b.accounts.err
	})
	b.checkViewer(who, partition)
	return pairs, err
}

func (b *Books) checkViewer(who viewer, partition int) {
	if who.hasTally && who.tally != who.pairs {
		b.findings.add(Finding{What: TallyOff, Viewer: who.id, By: who.tally - who.pairs, pane: record.Never})
	}
	if who.pairs == 0 {
		return
	}
	b.report.Viewers++
	if record.Partition(who.id, len(b.positions)) != partition {
		b.findings.add(Finding{What: Misplaced, Viewer: who.id, By: who.pairs, pane: record.Never})
		if b.report.misplacement == nil {
			remedy := procedure.MovePairs.With(procedure.Values{Partitions: len(b.positions) + 1})
			b.report.misplacement = fmt.Errorf("%s has misplaced pairs: %s", b.cfg.Topics.Pairs, remedy)
		}
	}
}
