package export

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/viewers"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/terminal"
)

// Pairs holds all pairs, each partition's at one of its positions. It must be closed.
type Pairs struct {
	AsOf  time.Time // every pair that was committed before then is included
	State viewers.State
	topic string
	rows  viewers.Rows
	found []int64 // how many pairs the last call of Each has found in each partition
}

// Each calls see for every pair, in the order of viewers and videos. Videos that are being erased are left out.
func (s *Pairs) Each(see func(pairs.Row) error) error {
	closed := s.State.Closed()
	s.found = make([]int64, len(s.State))
	return s.rows.Live(func(row pairs.Row) error {
		s.found[pairs.Owner(row.Viewer, len(s.State))]++ // a position also counts pairs that wait for their erasure
		if _, erased := slices.BinarySearch(closed, row.Video); erased {
			return nil
		}
		return see(row)
	})
}

// Contradictions returns an error for each partition in which [Pairs.Each] has found another number of pairs than
// the position says. Each must have finished.
func (s *Pairs) Contradictions() (all []error) {
	for p, found := range s.found {
		if said := s.State[p].Pairs; found != said {
			all = append(all, fmt.Errorf("found %s in %s/%d, but its checkpoint says %d",
				terminal.Count(found, "like[s]"), s.topic, p, said))
		}
	}
	return all
}

// Close releases the temporary file.
func (s *Pairs) Close() { s.rows.Close() }

// ReadPairs reads all pairs, while VIEWER goes on. It needs only the topic of likes, which may be a copy. The function
// progress gets the number of offsets read so far, and the number known to exist.
func ReadPairs(ctx context.Context, t *viewers.Topics, progress func(done, all int64)) (_ *Pairs, err error) {
	if len(t.Pairs.Partitions) == 0 {
		return nil, t.BothExist()
	}
	s := &Pairs{AsOf: time.Now(), State: make(viewers.State, len(t.Pairs.Partitions)), topic: t.Config.Pairs}
	defer func() {
		if err != nil {
			s.Close()
		}
	}()
	ranges, err := t.PairRangesCutShort(ctx)
	if err != nil {
		return nil, err
	}
	m := books.NewMeter(ranges, progress)
	for p, r := range ranges {
		if s.State[p], err = readPairsOf(ctx, t, r.Partition, &s.rows, m); err != nil {
			return nil, err
		}
	}
	now, err := viewers.Find(ctx, t.Cluster)
	if err != nil {
		return nil, err
	}
	if now == nil || now.Pairs.ID != t.Pairs.ID || len(now.Pairs.Partitions) != len(ranges) {
		return nil, fmt.Errorf("topic %s was replaced or got more partitions while it was read: try again", t.Config.Pairs)
	}
	return s, t.CheckSpread(s.State, len(ranges))
}

// readPairsOf reads the pairs of a partition, and returns the position that they belong to.
func readPairsOf(
	ctx context.Context, t *viewers.Topics, partition int32, to *viewers.Rows, m *books.Meter,
) (pos *pairs.Position, _ error) {
	// A resize leaves tombstones, which must not hide the rows in their new partitions.
	owned := func(row pairs.Row) bool {
		return !row.IsTally() && pairs.Owner(row.Viewer, len(t.Pairs.Partitions)) == partition
	}
	var unusable error // of the last position; a later one ends a refill, or replaces a foreign record
	err := t.ReadWhole(ctx, partition, m, func(rec *kgo.Record) error {
		if !viewers.IsPosition(rec) {
			return to.Take(rec, owned)
		}
		if pos, unusable = viewers.ParsePosition(rec); errors.Is(unusable, pairs.ErrNewer) {
			return unusable
		}
		return nil
	})
	return pos, cmp.Or(err, unusable)
}
