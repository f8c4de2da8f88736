package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/wait"
)

// Bounds holds the first and the last stable offsets of some partitions.
type Bounds struct{ Start, Stable kadm.ListedOffsets }

// Bounds lists the offsets of a topic. It fails unless each partition has answered, since it would seem empty.
func (c *Cluster) Bounds(ctx context.Context, topic string) (b Bounds, err error) {
	ctx, cancel := context.WithTimeout(ctx, RequestTimeout)
	defer cancel()
	b.Start, err = c.List.Start(ctx, topic)
	if err == nil {
		b.Stable, err = c.List.Stable(ctx, topic)
	}
	if err := cmp.Or(err, b.Start.Error(), b.Stable.Error()); err != nil {
		return b, fmt.Errorf("list offsets of %s: %w", topic, err)
	}
	return b, nil
}

// Readable returns the range of a partition that can be read. It is empty if the partition has no leader.
func (b Bounds) Readable(topic string, partition int32) reader.Range {
	r := reader.Range{Topic: topic, Partition: partition}
	start, listed := b.Start[topic][partition]
	if end := b.Stable[topic][partition]; listed && start.Err == nil && end.Err == nil {
		r.From, r.To = start.Offset, end.Offset
	}
	return r
}

// Ranges returns the readable ranges of the first n partitions of a topic. It fails unless each has a leader.
func (c *Cluster) Ranges(ctx context.Context, topic string, n int) ([]reader.Range, error) {
	if n == 0 {
		return nil, nil
	}
	b, err := c.Bounds(ctx, topic)
	if err != nil {
		return nil, err
	}
	if known := min(len(b.Start[topic]), len(b.Stable[topic])); known < n {
		return nil, fmt.Errorf("list offsets of %s: Kafka does not know partition %d", topic, known)
	}
	ranges := make([]reader.Range, n)
	for p := range ranges {
		ranges[p] = b.Readable(topic, int32(p))
	}
	return ranges, nil
}

// Read passes the committed records of a range to see, as [reader.All] does.
func (c *Cluster) Read(ctx context.Context, r reader.Range, see func(*kgo.Record) error) error {
	return reader.All(ctx, c.Kafka, c.Brokers, r, see)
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
	return reader.Last(ctx, c.Kafka, c.Brokers, r, match)
}

// SettledEnds returns the end offsets of topics, once no open transaction hides a record before them.
func (c *Cluster) SettledEnds(ctx context.Context, topics ...string) (kadm.ListedOffsets, error) {
	ends, open, err := c.List.SettledEnds(ctx, RequestTimeout, topics...)
	if errors.Is(err, wait.ErrTooLong) {
		return nil, fmt.Errorf("an open transaction hides the end of topic %s: stop any copying, run counter transactions --abort, and try again", open)
	}
	return ends, err
}

// UnlessDeleted returns err, unless it means that records were deleted after their offsets had been listed.
func UnlessDeleted(err error) error {
	if errors.Is(err, kerr.OffsetOutOfRange) {
		return nil
	}
	return err
}
