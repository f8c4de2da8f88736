package cluster

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/processor/window"
)

// UnreadableError is the error for a record that cannot be parsed, but that a processor may have written.
type UnreadableError struct {
	Record *kgo.Record
	Err    error
}

func (e *UnreadableError) Error() string {
	return fmt.Sprintf("%s/%d holds a record at offset %d that this version cannot read (%v)",
		e.Record.Topic, e.Record.Partition, e.Record.Offset, e.Err)
}

// Versioned reports whether a value begins as those of every version of the processor do: with a byte from 1
// to 7. Processors skip other records that they cannot parse, but stop at these.
func Versioned(value []byte) bool { return len(value) > 0 && value[0] >= 1 && value[0] <= 7 }

// LastPosition returns the last position in a range and its record, or nil twice if there is none.
func LastPosition[P any](
	ctx context.Context, c *Cluster, r reader.Range, parse func([]byte) (P, error),
) (*P, *kgo.Record, error) {
	rec, err := c.Books().LastPosition(ctx, r, Versioned)
	if err != nil || rec == nil {
		return nil, nil, err
	}
	pos, err := parse(rec.Value)
	if err != nil {
		return nil, nil, &UnreadableError{rec, err}
	}
	return &pos, rec, nil
}

// Position returns the newest position of a repartition partition, or nil if there is none.
func (c *Cluster) Position(ctx context.Context, partition int32) (*window.Position, error) {
	r, err := c.Books().RangeCutShort(ctx, c.Topics.Changelog, partition)
	if err != nil {
		return nil, err
	}
	pos, _, err := LastPosition(ctx, c, r, window.ParsePosition)
	return pos, err
}

// Positions returns the newest position of each repartition partition, or nil where there is none.
func (c *Cluster) Positions(ctx context.Context) ([]*window.Position, error) {
	owners, err := c.Owners(ctx)
	if err != nil {
		return nil, err
	}
	positions := make([]*window.Position, owners)
	for p := range positions {
		if positions[p], err = c.Position(ctx, int32(p)); err != nil {
			return nil, err
		}
	}
	return positions, nil
}
