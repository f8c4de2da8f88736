package books

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/record"
	"distributed-counter/internal/wait"
)

// LastPosition returns the last record of a range that has the key of a position, and a value that accept takes for
// one, or nil. With a nil accept, any value will do.
//
// Compaction may have removed the position in favor of one beyond the range. It then returns that one.
func (s Source) LastPosition(
	ctx context.Context, r reader.Range, accept func(value []byte) bool,
) (*kgo.Record, error) {
	match := func(rec *kgo.Record) bool { return record.IsPosition(rec.Key) && (accept == nil || accept(rec.Value)) }
	rec, err := s.Last(ctx, r, match)
	if rec != nil || err != nil || r.From == r.To {
		return rec, err
	}
	later, err := s.RangeCutShort(ctx, r.Topic, r.Partition)
	if err != nil {
		return nil, err
	}
	later.From = max(later.From, r.To)
	return s.Last(ctx, later, match)
}

// Position returns the newest position of a repartition partition, and the range of the changelog that belongs to it:
// no transaction of COUNT in that range is newer. It waits for a first commit.
func (s Source) Position(ctx context.Context, partition int32) (pos record.Position, r reader.Range, err error) {
	readable := func(value []byte) bool {
		_, err := record.ParsePosition(value)
		return err == nil
	}
	err = awaitFirstCommit(ctx, s.Topics.Changelog, partition, func() (bool, error) {
		if r, err = s.RangeCutShort(ctx, s.Topics.Changelog, partition); err != nil {
			return false, err
		}
		rec, err := s.LastPosition(ctx, r, readable)
		if rec == nil || err != nil {
			return false, err
		}
		r.To = max(r.To, rec.Offset+1)
		pos, err = record.ParsePosition(rec.Value)
		return true, err
	})
	return pos, r, err
}

// firstCommitWithin is how long a new fleet's tasks may take to write their first positions, on a busy machine.
const firstCommitWithin = 30 * time.Second

// awaitFirstCommit calls look until it has found a position in a partition.
func awaitFirstCommit(ctx context.Context, topic string, partition int32, look func() (found bool, err error)) error {
	err := wait.Until(ctx, 250*time.Millisecond, firstCommitWithin, look)
	if errors.Is(err, wait.ErrTooLong) {
		return fmt.Errorf("%s/%d has no checkpoint that this version can read: has a processor counted there yet?",
			topic, partition)
	}
	return err
}
