package viewers

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/reader"
	"distributed-counter/internal/pairs"
	"distributed-counter/internal/spool"
)

// rows holds records of the likes, in a temporary file if there are many. It must be closed.
type rows struct{ spool.Sorter }

// add takes the next record of a partition, if it is a row that keep accepts.
func (r *rows) add(rec *kgo.Record, keep func(pairs.Row) bool) error {
	if row, err := pairs.ParseRow(rec.Key, rec.Value); err == nil && keep(row) {
		return r.Add(rec.Key, rec.Value)
	}
	return nil
}

// each calls see for every row whose last record is no tombstone, in the order of the keys.
func (r *rows) each(see func(pairs.Row) error) error {
	var key, value []byte
	flush := func() error {
		if len(value) == 0 {
			return nil
		}
		row, err := pairs.ParseRow(key, value)
		if err != nil {
			return fmt.Errorf("read the sorted records: %w", err)
		}
		return see(row)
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

// Snapshot holds all pairs, each partition's at one of its positions. It must be closed.
type Snapshot struct {
	AsOf  time.Time // every pair that was committed before then is included
	State State
	rows  rows
}

// Each calls see for every pair, in the order of viewers and videos. Videos that are being erased are left out.
func (s *Snapshot) Each(see func(pairs.Row) error) error {
	closed := s.State.Closed()
	return s.rows.each(func(row pairs.Row) error {
		if _, erased := slices.BinarySearch(closed, row.Video); erased {
			return nil
		}
		return see(row)
	})
}

// Close releases the temporary file.
func (s *Snapshot) Close() { s.rows.Close() }

// Snapshot reads all pairs, while VIEWER goes on. It needs only the topic of likes, which may be a copy. The function
// progress gets the number of offsets read so far, and the number known to exist.
func (t *Topics) Snapshot(ctx context.Context, progress func(done, all int64)) (_ *Snapshot, err error) {
	if len(t.Likes.Partitions) == 0 {
		return nil, t.bothExist()
	}
	s := &Snapshot{AsOf: time.Now(), State: make(State, len(t.Likes.Partitions))}
	defer func() {
		if err != nil {
			s.Close()
		}
	}()
	ranges, err := t.Committed(ctx)
	if err != nil {
		return nil, err
	}
	m := newMeter(ranges, progress)
	for p, r := range ranges {
		if s.State[p], err = t.readWhole(ctx, r, &s.rows, m); err != nil {
			return nil, err
		}
	}
	now, err := Find(ctx, t.Kafka)
	if err != nil {
		return nil, err
	}
	if now == nil || now.Likes.ID != t.Likes.ID || len(now.Likes.Partitions) != len(ranges) {
		return nil, fmt.Errorf("topic %s was replaced or got more partitions while it was read: try again", t.Pairs.Likes)
	}
	return s, t.settled(s.State, len(ranges))
}

// readWhole reads the pairs of a partition, and returns the position that they belong to.
//
// Where offsets are missing, compaction may have removed a row in favor of one beyond the end of the range. That one
// lies before any end that is listed afterwards, so reading goes on until a range has no gap.
func (t *Topics) readWhole(ctx context.Context, r reader.Range, to *rows, m *meter) (pos *pairs.Position, _ error) {
	const maxRounds = 100
	// A resize leaves tombstones, which must not hide the rows in their new partitions.
	owned := func(row pairs.Row) bool {
		return !row.IsTally() && pairs.Owner(row.Viewer, len(t.Likes.Partitions)) == r.Partition
	}
	for range maxRounds {
		next, gap := r.From, false
		err := t.read(ctx, r, m, func(rec *kgo.Record) (err error) {
			if gap, next = gap || rec.Offset > next, rec.Offset+1; !isPosition(rec) {
				return to.add(rec, owned)
			}
			next++ // a position ends its transaction, so the marker follows
			pos, err = parsePosition(rec)
			return err
		})
		if err != nil || !gap && next >= r.To {
			return pos, err
		}
		now, err := t.Committed(ctx)
		if err != nil {
			return nil, err
		}
		if r.From, r.To = r.To, now[r.Partition].To; r.To < r.From {
			return nil, fmt.Errorf("%s/%d has lost its end while it was read: try again", r.Topic, r.Partition)
		}
	}
	return nil, fmt.Errorf("topic %s is compacted faster than it can be read: raise its min.compaction.lag.ms", r.Topic)
}

// read passes the records of a range to see. It fails at a damaged batch.
func (t *Topics) read(ctx context.Context, r reader.Range, m *meter, see func(*kgo.Record) error) error {
	const every = 50_000
	at := r.From
	err := reader.AllIntact(ctx, t.Options, t.Brokers, r, func(rec *kgo.Record) error {
		if rec.Offset >= at+every {
			m.add(rec.Offset - at)
			at = rec.Offset
		}
		return see(rec)
	})
	if _, damaged := errors.AsType[*reader.UnreadableError](err); damaged {
		return fmt.Errorf("%w: let another replica lead the partition", err)
	}
	m.add(r.To - at)
	return err
}

// meter reports how many offsets are read.
type meter struct {
	done, all int64
	report    func(done, all int64)
}

func newMeter(ranges []reader.Range, report func(done, all int64)) *meter {
	m := &meter{report: report}
	for _, r := range ranges {
		m.all += r.To - r.From
	}
	return m
}

func (m *meter) add(n int64) {
	m.done += n
	m.report(m.done, max(m.done, m.all))
}
