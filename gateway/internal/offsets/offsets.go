// Package offsets has the places in Kafka of which the parts of the feed tell each other.
package offsets

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kadm"
)

// Partition is a partition of a topic.
type Partition struct {
	Topic string
	N     int32
}

// In returns partition n of a topic.
func In(topic string, n int32) Partition { return Partition{topic, n} }

func (p Partition) String() string { return fmt.Sprintf("%s/%d", p.Topic, p.N) }

// Set holds an offset for each partition: where it starts or ends, or the next record to process.
type Set map[Partition]int64

// Cover reports whether all records before the given ends have been processed.
func (s Set) Cover(ends Set) bool {
	for at, end := range ends {
		if s[at] < end {
			return false
		}
	}
	return true
}

// List returns the answer to a request for offsets. It fails unless each partition has one.
func List(
	ctx context.Context, request func(context.Context, ...string) (kadm.ListedOffsets, error), topics ...string,
) (Set, error) {
	listed, err := request(ctx, topics...)
	if err == nil {
		err = listed.Error()
	}
	if err != nil {
		return nil, fmt.Errorf("list offsets of %v: %w", topics, err)
	}
	all := make(Set)
	listed.Each(func(o kadm.ListedOffset) { all[In(o.Topic, o.Partition)] = o.Offset })
	return all, nil
}
