package books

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

// Fault is a way in which the topic of pairs contradicts itself.
type Fault struct {
	Kind  FaultKind
	Where string // a viewer, or a partition if the kind is PositionOff
	By    int64
}

// FaultKind is a kind of [Fault].
type FaultKind int

// Kinds of faults. Each kind's comment says what the field By counts.
const (
	TallyOff    FaultKind = iota // the number in the viewer's tally, minus the viewer's pairs
	PositionOff                  // the number in a partition's position, minus the partition's pairs
	Misplaced                    // pairs in a partition that does not own their viewer
)

func (b *Books) found(f Fault) {
	if b.options.OnFault != nil {
		b.options.OnFault(f)
	}
}

// readPairs enters the pairs of each video, and checks the tallies and the positions against them.
func (b *Books) readPairs(ctx context.Context) error {
	// Kafka ends a transaction partition by partition. The wait makes sure that each counted sum is in the pairs.
	ranges, err := b.ranges(ctx, b.options.Pairs)
	if err != nil {
		return err
	}
	b.positions = make([]record.ViewerPosition, len(ranges))
	for _, r := range ranges {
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
	take := func(rec *kgo.Record) error {
		if record.IsViewerPosition(rec.Key) {
			position = append(position[:0], rec.Value...)
		}
		if !record.IsViewerRow(rec.Key) {
			return nil
		}
		if _, err := record.ParseViewerRow(rec.Key, rec.Value); err != nil {
			b.Foreign++
			return nil
		}
		return rows.Add(rec.Key, rec.Value)
	}
	var pos record.ViewerPosition
	at := []Bookmark{{Partition: r.Partition}}
	err := awaitFirstCommit(ctx, r.Topic, r.Partition, func() (found bool, err error) {
		if err := CatchUp(ctx, b.compacted(), r.Topic, at, take); err != nil {
			return false, err
		}
		if pos, err = record.ParseViewerPosition(position); errors.Is(err, record.ErrRefill) {
			return false, fmt.Errorf("%s/%d: %w", r.Topic, r.Partition, err)
		}
		return err == nil, nil
	})
	if err != nil {
		return err
	}
	if pos.Owners != len(b.positions) {
		return fmt.Errorf("%s has %d partitions, but its likes are spread over %d: run counter resize --viewers %d",
			r.Topic, len(b.positions), pos.Owners, len(b.positions))
	}
	b.positions[r.Partition] = pos
	pairs, err := b.countPairs(ctx, &rows, int(r.Partition))
	if pairs != pos.Pairs {
		where := fmt.Sprintf("%s/%d", r.Topic, r.Partition)
		b.found(Fault{PositionOff, where, pos.Pairs - pairs})
		remedy := procedure.RewritePairs.With(procedure.Values{Broker: b.source.Brokers[0], Topics: []string{r.Topic}})
		b.contradiction = fmt.Errorf("%s has %d likes, but its checkpoint says %d, so its rows cannot be trusted: %s",
			where, pairs, pos.Pairs, remedy)
	}
	b.Pairs += pairs
	return err
}

// Contradiction returns an error if the rows of a partition do not add up to the number in its position. VIEWER's
// store may then have other pairs than the books, so no total may be corrected from them.
func (b *Books) Contradiction() error { return b.contradiction }

// Misplacement returns an error with the remedy if some pairs are [Misplaced].
func (b *Books) Misplacement() error { return b.misplacement }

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
		if b.options.OnPair != nil && !closed[row.Video] {
			return cmp.Or(b.options.OnPair(row), b.accounts.err)
		}
		return b.accounts.err
	})
	b.checkViewer(who, partition)
	return pairs, err
}

func (b *Books) checkViewer(who viewer, partition int) {
	if who.hasTally && who.tally != who.pairs {
		b.found(Fault{TallyOff, who.id, who.tally - who.pairs})
	}
	if who.pairs == 0 {
		return
	}
	b.Viewers++
	if record.Partition(who.id, len(b.positions)) != partition {
		b.found(Fault{Misplaced, who.id, who.pairs})
		if b.misplacement == nil {
			remedy := procedure.MovePairs.With(procedure.Values{Partitions: len(b.positions) + 1})
			b.misplacement = fmt.Errorf("%s has misplaced pairs: %s", b.options.Pairs, remedy)
		}
	}
}
