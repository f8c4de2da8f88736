package cluster

import (
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/books"
	"distributed-counter/counter/internal/reader"
)

// Books returns the way to read the fleet.
func (c *Cluster) Books() books.Source {
	t := c.Topics
	return books.Source{
		Brokers: c.Brokers, Kafka: c.Kafka, List: c.List,
		Topics: books.Topics{Ingestion: t.Ingestion, Repartition: t.Repartition, Changelog: t.Changelog},
	}
}

// ReadBooks calls [books.Read], and says how far it has come.
func (c *Cluster) ReadBooks(ctx context.Context, o books.Options) (*books.Books, error) {
	o.Progress = func(done, all int64) { c.Progress("read", done, all, "records") }
	return books.Read(ctx, c.Books(), o)
}

// Ranges returns the first n of [books.Source.Ranges], which waits for open transactions.
func (c *Cluster) Ranges(ctx context.Context, topic string, n int) ([]reader.Range, error) {
	return firstRanges(ctx, c.Books().Ranges, topic, n)
}

// RangesCutShort returns the first n of [books.Source.RangesCutShort], which end where an open transaction begins.
func (c *Cluster) RangesCutShort(ctx context.Context, topic string, n int) ([]reader.Range, error) {
	return firstRanges(ctx, c.Books().RangesCutShort, topic, n)
}

func firstRanges(
	ctx context.Context, list func(context.Context, string) ([]reader.Range, error), topic string, n int,
) ([]reader.Range, error) {
	if n == 0 { // the topic need not exist
		return nil, nil
	}
	ranges, err := list(ctx, topic)
	if err != nil {
		return nil, err
	}
	if len(ranges) < n {
		return nil, fmt.Errorf("list offsets of %s: Kafka does not know partition %d", topic, len(ranges))
	}
	return ranges[:n], nil
}

// Read passes the committed records of a range to see, as [reader.All] does.
func (c *Cluster) Read(ctx context.Context, r reader.Range, see func(*kgo.Record) error) error {
	return c.Books().Read(ctx, r, see)
}

// ReadKept is like [Cluster.Read], but skips the records that are deleted before it reaches them.
func (c *Cluster) ReadKept(ctx context.Context, r reader.Range, see func(*kgo.Record) error) error {
	for {
		err := c.Read(ctx, r, func(rec *kgo.Record) error {
			r.From = rec.Offset + 1
			return see(rec)
		})
		if !errors.Is(err, kerr.OffsetOutOfRange) {
			return err
		}
		starts, _ := c.List.Start(ctx, r.Topic)
		start := starts[r.Topic][r.Partition].Offset
		if start <= r.From { // no deletion explains the error
			return err
		}
		r.From = min(start, r.To)
	}
}

// Last returns the last record of a range that matches, or nil.
func (c *Cluster) Last(ctx context.Context, r reader.Range, match func(*kgo.Record) bool) (*kgo.Record, error) {
	return c.Books().Last(ctx, r, match)
}

// UnlessDeleted returns err, unless it means that records were deleted after their offsets had been listed.
func UnlessDeleted(err error) error {
	if errors.Is(err, kerr.OffsetOutOfRange) {
		return nil
	}
	return err
}
