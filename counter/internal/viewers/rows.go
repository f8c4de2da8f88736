package viewers

import (
	"bytes"
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/spool"
)

// Rows holds records of the likes, in a temporary file if there are many. It must be closed.
type Rows struct{ spool.Sorter }

// Take takes the next record of a partition, if it is a row that keep accepts.
func (r *Rows) Take(rec *kgo.Record, keep func(pairs.Row) bool) error {
	if row, err := pairs.ParseRow(rec.Key, rec.Value); err == nil && keep(row) {
		return r.Add(rec.Key, rec.Value)
	}
	return nil
}

// Put takes a row, which replaces an earlier one with its key.
func (r *Rows) Put(row pairs.Row) error {
	value := row.AppendValue(nil)
	if row.Windowed {
		value = append(value, windowed...)
	}
	return r.Add(row.AppendKey(nil), value)
}

// windowed follows the value of a row that is [pairs.Row.Windowed].
const windowed = "w"

// All calls see for every row and tombstone, in the order of the keys, and for each key in the order of their arrival.
func (r *Rows) All(see func(pairs.Row) error) error {
	return r.Each(func(key, value []byte) error { return seeSorted(key, value, see) })
}

func seeSorted(key, value []byte, see func(pairs.Row) error) error {
	stored, marked := bytes.CutSuffix(value, []byte(windowed))
	if len(stored) == 0 {
		stored = nil // a tombstone
	}
	row, err := pairs.ParseRow(key, stored)
	if err != nil {
		return fmt.Errorf("read the sorted records: %w", err)
	}
	row.Windowed = marked
	return see(row)
}

// Live calls see for every row whose last record is no tombstone, in the order of the keys.
func (r *Rows) Live(see func(pairs.Row) error) error {
	var key, value []byte
	flush := func() error {
		if len(value) == 0 {
			return nil
		}
		return seeSorted(key, value, see)
	}
	err := r.Each(func(k, v []byte) error {
		if !bytes.Equal(k, key) {
			if err := flush(); err != nil {
				return err
			}
		}
		key, value = append(key[:0], k...), append(value[:0], v...)
		return nil
	})
	if err != nil {
		return err
	}
	return flush()
}

// Read passes the records of a range to see. It fails at a damaged batch.
func (t *Topics) Read(ctx context.Context, r reader.Range, m *books.Meter, see func(*kgo.Record) error) error {
	return books.WithRemedy(t.intact(m).Read(ctx, r, see))
}

// ReadWhole is like [Topics.Read] for a whole partition of the pairs, which it reads as [books.CatchUp] does.
func (t *Topics) ReadWhole(ctx context.Context, partition int32, m *books.Meter, see func(*kgo.Record) error) error {
	from := []books.Bookmark{{Partition: partition}}
	return books.WithRemedy(books.CatchUp(ctx, t.intact(m), t.PairsTopic(), from, see))
}

func (t *Topics) intact(m *books.Meter) books.Source {
	s := t.Cluster.Books()
	s.Intact, s.Meter = true, m
	return s
}
