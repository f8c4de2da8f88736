// Package viewers is how the verbs of counter reach VIEWER: its topics, positions and rows, and sending intents.
package viewers

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/format/record"
)

// Topics are the two topics as [Find] saw them.
type Topics struct {
	Cluster *cluster.Cluster
	Config  pairs.Config
	// Intents and Pairs have no partitions if only the other topic exists.
	Intents, Pairs kadm.TopicDetail
}

// Find returns the topics, or nil if neither exists. Unless viewers are on, topics that this user may not
// describe count as absent: a site without viewers grants no rights to them.
func Find(ctx context.Context, c *cluster.Cluster) (*Topics, error) {
	if c.Viewers.Intents == "" || c.Viewers.Pairs == "" {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, cluster.RequestTimeout)
	defer cancel()
	listed, err := c.List.Topics(ctx, c.Viewers.Intents, c.Viewers.Pairs)
	if errors.Is(err, kerr.TopicAuthorizationFailed) && !c.Viewers.On {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("list topics %s and %s: %w", c.Viewers.Intents, c.Viewers.Pairs, err)
	}
	t := &Topics{Cluster: c, Config: c.Viewers, Intents: listed[c.Viewers.Intents], Pairs: listed[c.Viewers.Pairs]}
	for _, d := range []kadm.TopicDetail{t.Intents, t.Pairs} {
		if d.Err != nil && !errors.Is(d.Err, kerr.UnknownTopicOrPartition) {
			return nil, fmt.Errorf("list topic %s: %w", d.Topic, d.Err)
		}
	}
	if len(t.Intents.Partitions)+len(t.Pairs.Partitions) == 0 {
		return nil, nil
	}
	return t, nil
}

// FindInUse is like [Find], but fails if the processors keep pairs in a topic that this command does not see. Those
// pairs would outlive their likes.
func FindInUse(ctx context.Context, c *cluster.Cluster) (*Topics, error) {
	t, err := Find(ctx, c)
	if err != nil {
		return nil, err
	}
	offsets, err := offsetmeta.Fetch(ctx, c.Admin, c.CountGroup())
	if err != nil {
		return nil, err
	}
	fleet := offsets[c.Topics.Repartition][0].Fleet
	if topic := fleet[offsetmeta.Likes]; topic != "" && !slices.Contains(t.Names(), topic) {
		return nil, fmt.Errorf("the processors keep viewers' likes in topic %s, which this command does not see: "+
			"give it the processors' settings, and this user the permissions for viewers", topic)
	}
	return t, nil
}

// Need is like [Find], but fails if there are no topics.
func Need(ctx context.Context, c *cluster.Cluster) (*Topics, error) {
	if err := c.Ping(ctx); err != nil {
		return nil, err
	}
	t, err := Find(ctx, c)
	if t == nil && err == nil {
		err = fmt.Errorf("there is no topic %s, or this user may not see it: start the processors with COUNTER_VIEWERS=on",
			c.Viewers.Pairs)
	}
	return t, err
}

// Names returns the names of those topics that exist. t may be nil.
func (t *Topics) Names() (names []string) {
	if t != nil && len(t.Intents.Partitions) > 0 {
		names = append(names, t.Intents.Topic)
	}
	if t != nil && len(t.Pairs.Partitions) > 0 {
		names = append(names, t.Pairs.Topic)
	}
	return names
}

// Positions returns the last committed position of each partition of the likes, or nil where there is none.
func (t *Topics) Positions(ctx context.Context) ([]*pairs.Position, error) {
	ranges, err := t.PairRangesCutShort(ctx)
	if err != nil {
		return nil, err
	}
	positions := make([]*pairs.Position, len(ranges))
	reading, ctx := errgroup.WithContext(ctx)
	reading.SetLimit(cluster.Readers)
	for p, r := range ranges {
		reading.Go(func() (err error) {
			positions[p], err = t.Position(ctx, r)
			return err
		})
	}
	if err := reading.Wait(); err != nil {
		return nil, err
	}
	return positions, nil
}

// Position returns the last committed position in a range of the likes, or nil if there is none.
func (t *Topics) Position(ctx context.Context, r reader.Range) (*pairs.Position, error) {
	rec, err := t.Cluster.Books().LastPosition(ctx, r, nil)
	if rec == nil || err != nil {
		return nil, err
	}
	return ParsePosition(rec)
}

// IsPosition reports whether a record of the likes is a position.
func IsPosition(rec *kgo.Record) bool { return string(rec.Key) == pairs.PositionKey }

// ParsePosition parses the record of a position.
func ParsePosition(rec *kgo.Record) (*pairs.Position, error) {
	pos, err := pairs.ParsePosition(rec.Value)
	if pos.Refill {
		err = record.ErrRefill
	}
	if err != nil {
		return nil, fmt.Errorf("read %s/%d at offset %d: %w", rec.Topic, rec.Partition, rec.Offset, err)
	}
	return &pos, nil
}

// PairRanges returns the range of each partition of the pairs, once the transactions that are open there have ended.
func (t *Topics) PairRanges(ctx context.Context) ([]reader.Range, error) {
	return t.Cluster.Ranges(ctx, t.Config.Pairs, len(t.Pairs.Partitions))
}

// PairRangesCutShort is like [Topics.PairRanges], but does not wait. A range ends where an open transaction begins, so
// it has the pairs of every position that can be read.
func (t *Topics) PairRangesCutShort(ctx context.Context) ([]reader.Range, error) {
	return t.Cluster.RangesCutShort(ctx, t.Config.Pairs, len(t.Pairs.Partitions))
}

// PairsTopic returns the name of the topic of pairs, or "" if t is nil.
func (t *Topics) PairsTopic() string {
	if t == nil {
		return ""
	}
	return t.Config.Pairs
}
