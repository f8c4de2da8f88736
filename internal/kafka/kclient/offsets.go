package kclient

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

// PartitionIn returns partition n of a topic.
func PartitionIn(topic string, n int32) Partition { return Partition{topic, n} }

func (p Partition) String() string { return fmt.Sprintf("%s/%d", p.Topic, p.N) }

// Offsets holds an offset for each partition: where it starts or ends, or the next record to process.
type Offsets map[Partition]int64

// Cover reports whether all records before the given ends have been processed.
func (s Offsets) Cover(ends Offsets) bool {
	for at, end := range ends {
		if s[at] < end {
			return false
		}
	}
	return true
}

// ListOffsets returns the answer to a request for offsets. It fails unless each partition has one.
func ListOffsets(
	ctx context.Context, request func(context.Context, ...string) (kadm.ListedOffsets, error), topics ...string,
) (Offsets, error) {
	listed, err := request(ctx, topics...)
	if err == nil {
		err = listed.Error()
	}
	if err != nil {
		return nil, fmt.Errorf("list offsets of %v: %w", topics, err)
	}
	all := make(Offsets)
	listed.Each(func(o kadm.ListedOffset) { all[PartitionIn(o.Topic, o.Partition)] = o.Offset })
	return all, nil
}
