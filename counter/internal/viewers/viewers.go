// Package viewers is how an operator's commands see and change the topics of "one like per viewer".
package viewers

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/counter/reader"
	"distributed-counter/internal/pairs"
)

// Kafka says where the topics are.
type Kafka struct {
	Brokers []string
	Options []kgo.Opt    // how to reach the brokers
	Admin   *kadm.Client // stays the caller's
	Pairs   pairs.Config
	// Say gets a line for people now and then, while a method waits. It may be nil.
	Say func(line string)
}

// Topics are the two topics as [Find] saw them.
type Topics struct {
	Kafka
	// Intents and Likes have no partitions if only the other topic exists.
	Intents, Likes kadm.TopicDetail
}

const (
	listTimeout = 10 * time.Second
	readers     = 8 // partitions that are read at a time
)

// Find returns the topics, or nil if neither exists. Unless viewers are on, topics that this user may not
// describe count as absent: a site without viewers grants no rights to them.
func Find(ctx context.Context, k Kafka) (*Topics, error) {
	if k.Pairs.Intents == "" || k.Pairs.Likes == "" {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	listed, err := k.Admin.ListTopics(ctx, k.Pairs.Intents, k.Pairs.Likes)
	if errors.Is(err, kerr.TopicAuthorizationFailed) && !k.Pairs.On {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("list topics %s and %s: %w", k.Pairs.Intents, k.Pairs.Likes, err)
	}
	t := &Topics{Kafka: k, Intents: listed[k.Pairs.Intents], Likes: listed[k.Pairs.Likes]}
	for _, d := range []kadm.TopicDetail{t.Intents, t.Likes} {
		if d.Err != nil && !errors.Is(d.Err, kerr.UnknownTopicOrPartition) {
			return nil, fmt.Errorf("list topic %s: %w", d.Topic, d.Err)
		}
	}
	if len(t.Intents.Partitions)+len(t.Likes.Partitions) == 0 {
		return nil, nil
	}
	return t, nil
}

// Positions returns the last committed position of each partition of the likes, or nil where there is none.
func (t *Topics) Positions(ctx context.Context) ([]*pairs.Position, error) {
	ranges, err := t.Committed(ctx)
	if err != nil {
		return nil, err
	}
	positions := make([]*pairs.Position, len(ranges))
	reading, ctx := errgroup.WithContext(ctx)
	reading.SetLimit(readers)
	for p, r := range ranges {
		reading.Go(func() (err error) {
			if positions[p], err = t.Position(ctx, r); positions[p] != nil || err != nil || r.From == r.To {
				return err
			}
			now, err := t.Committed(ctx) // compaction may have removed the position in favor of one beyond the range
			if err == nil {
				positions[p], err = t.Position(ctx, now[p])
			}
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
	rec, err := reader.Last(ctx, t.Options, t.Brokers, r, isPosition)
	if rec == nil || err != nil {
		return nil, err
	}
	return parsePosition(rec)
}

func isPosition(rec *kgo.Record) bool { return string(rec.Key) == pairs.PositionKey }

func parsePosition(rec *kgo.Record) (*pairs.Position, error) {
	pos, err := pairs.ParsePosition(rec.Value)
	if err != nil {
		return nil, fmt.Errorf("read %s/%d at offset %d: %w", rec.Topic, rec.Partition, rec.Offset, err)
	}
	return &pos, nil
}

// Committed returns the range of each partition of the likes, from its start to its last stable offset.
func (t *Topics) Committed(ctx context.Context) ([]reader.Range, error) {
	return t.ranges(ctx, t.Likes)
}

func (t *Topics) ranges(ctx context.Context, topic kadm.TopicDetail) ([]reader.Range, error) {
	if len(topic.Partitions) == 0 {
		return nil, nil
	}
	ctx, cancel := context.WithTimeout(ctx, listTimeout)
	defer cancel()
	starts, startErr := t.Admin.ListStartOffsets(ctx, topic.Topic)
	ends, endErr := t.Admin.ListCommittedOffsets(ctx, topic.Topic)
	if err := errors.Join(startErr, endErr, starts.Error(), ends.Error()); err != nil {
		return nil, fmt.Errorf("list offsets of %s: %w", topic.Topic, err)
	}
	ranges := make([]reader.Range, len(topic.Partitions))
	for i := range ranges {
		p := int32(i)
		start, hasStart := starts.Lookup(topic.Topic, p)
		end, hasEnd := ends.Lookup(topic.Topic, p)
		if !hasStart || !hasEnd {
			return nil, fmt.Errorf("list offsets of %s: Kafka does not know partition %d", topic.Topic, p)
		}
		ranges[p] = reader.Range{Topic: topic.Topic, Partition: p, From: start.Offset, To: end.Offset}
	}
	return ranges, nil
}
