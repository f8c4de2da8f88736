package books

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/record"
)

// Log is what [CatchUp] needs of a [Source].
type Log interface {
	RangesCutShort(ctx context.Context, topic string) ([]reader.Range, error)
	Read(ctx context.Context, r reader.Range, see func(*kgo.Record) error) error
}

// Bookmark says how far a partition of a compacted topic has been read. The zero Next is its beginning.
type Bookmark struct {
	Partition int32
	Next      int64
}

// Bookmarks returns a bookmark at the beginning of each of n partitions.
func Bookmarks(n int) []Bookmark {
	all := make([]Bookmark, n)
	for p := range all {
		all[p].Partition = int32(p)
	}
	return all
}

// maxRounds bounds the rounds of [CatchUp]. Each reads what was written during the one before.
const maxRounds = 100

// CatchUp reads partitions of the changelog or of the pairs from their bookmarks on, and advances those, until see has
// got the newest record of every key before them. The bookmarks are then the last stable offsets of one moment. Each
// lies between two transactions of its partition's only writer, so there is no need to wait for an open one.
//
// If an offset is missing, compaction may have dropped a record in favor of one beyond the end. That one exists
// already, so another round finds it.
func CatchUp(ctx context.Context, log Log, topic string, bookmarks []Bookmark, see func(*kgo.Record) error) error {
	for range maxRounds {
		now, err := log.RangesCutShort(ctx, topic)
		if err != nil {
			return err
		}
		whole := true
		for i, at := range bookmarks {
			if int(at.Partition) >= len(now) || now[at.Partition].To < at.Next {
				return fmt.Errorf("%s/%d has lost its end while it was read: try again", topic, at.Partition)
			}
			unread := now[at.Partition]
			unread.From = max(unread.From, at.Next)
			gap, err := readForGaps(ctx, log, unread, see)
			if err != nil {
				return err
			}
			bookmarks[i].Next = unread.To
			whole = whole && !gap
		}
		if whole {
			return nil
		}
	}
	return fmt.Errorf("topic %s is compacted faster than it can be read: raise its min.compaction.lag.ms", topic)
}

// readForGaps passes the records of a range to see, and reports whether an offset is missing.
func readForGaps(ctx context.Context, log Log, r reader.Range, see func(*kgo.Record) error) (gap bool, err error) {
	next := r.From
	err = log.Read(ctx, r, func(rec *kgo.Record) error {
		gap = gap || rec.Offset > next
		next = rec.Offset + 1
		if record.IsPosition(rec.Key) && rec.Attrs.IsTransactional() {
			next++ // a position ends its transaction, so the marker follows
		}
		return see(rec)
	})
	return gap || next < r.To, err
}

// unbroken is a [Log] that never skips a damaged batch in silence. Such a batch may have the only record of a total or
// a pair, whereas processors make up for one in the other topics.
type unbroken struct {
	Source
	despite func(error) // gets the error in place of the caller; may be nil
}

func (u unbroken) Read(ctx context.Context, r reader.Range, see func(*kgo.Record) error) error {
	u.Intact = true
	for {
		err := u.Source.Read(ctx, r, see)
		bad, damaged := errors.AsType[*reader.UnreadableError](err)
		if !damaged {
			return err
		}
		err = WithRemedy(err)
		if u.despite == nil {
			return err
		}
		u.despite(err)
		r.From = bad.To
	}
}

// WithRemedy adds the remedy to an error, if that is about a damaged batch.
func WithRemedy(err error) error {
	if _, damaged := errors.AsType[*reader.UnreadableError](err); !damaged {
		return err
	}
	return fmt.Errorf("%w: let another replica lead the partition; "+
		"if there is none, follow the remedy in the processors' log", err)
}
