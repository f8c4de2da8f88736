package books

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/counter/internal/reader"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
)

// stuckAfter is how long a reader waits for an open transaction. Those of processors time out much sooner.
const stuckAfter = time.Minute

// StuckError is the error for a transaction that does not end.
type StuckError struct{ Topic string }

// Error names the topic and the remedy.
func (e *StuckError) Error() string {
	return fmt.Sprintf("a transaction in %s has been open for over %v, and hides the later records: "+
		"stop the program that has begun it, such as one that copies topics, "+
		"run counter transactions --abort, and try again", e.Topic, stuckAfter)
}

// AwaitTransactions waits until the transactions that are open in some topics have ended, and returns the end offsets
// that the topics had when it was called. After a minute, it returns a [StuckError].
func (s Source) AwaitTransactions(ctx context.Context, topics ...string) (kadm.ListedOffsets, error) {
	ends, err := kclient.CheckedOffsets(s.List.End(ctx, topics...))
	if err != nil {
		return nil, err
	}
	var open string
	err = wait.Until(ctx, 50*time.Millisecond, stuckAfter, func() (bool, error) {
		stable, err := kclient.CheckedOffsets(s.List.Stable(ctx, topics...))
		open = ""
		stable.Each(func(at kadm.ListedOffset) {
			if at.Offset < ends[at.Topic][at.Partition].Offset {
				open = at.Topic
			}
		})
		return open == "", err
	})
	if errors.Is(err, wait.ErrTooLong) {
		return nil, &StuckError{open}
	}
	return ends, err
}

// Ranges returns a range for each partition of a topic, with all records that were committed before the call. It waits
// as [Source.AwaitTransactions] does, and fails unless each partition has a leader.
func (s Source) Ranges(ctx context.Context, topic string) ([]reader.Range, error) {
	if _, err := s.AwaitTransactions(ctx, topic); err != nil {
		return nil, fmt.Errorf("read %s: %w", topic, err)
	}
	return s.RangesCutShort(ctx, topic)
}

// RangesCutShort is like [Source.Ranges], but does not wait. A range ends where an open transaction begins, and so may
// lack records that other writers have committed.
func (s Source) RangesCutShort(ctx context.Context, topic string) ([]reader.Range, error) {
	ctx, cancel := context.WithTimeout(ctx, kclient.BrokerRestart)
	defer cancel()
	var stable kadm.ListedOffsets
	start, err := s.List.Start(ctx, topic)
	if err = cmp.Or(err, start.Error()); err == nil {
		stable, err = s.List.Stable(ctx, topic)
	}
	if err := cmp.Or(err, stable.Error()); err != nil {
		return nil, fmt.Errorf("list offsets of %s: %w", topic, err)
	}
	ranges := make([]reader.Range, min(len(start[topic]), len(stable[topic])))
	for p := range int32(len(ranges)) {
		ranges[p] = reader.Range{Topic: topic, Partition: p, From: start[topic][p].Offset, To: stable[topic][p].Offset}
	}
	return ranges, nil
}

// RangeCutShort returns one of [Source.RangesCutShort]. It is empty if the partition does not exist.
func (s Source) RangeCutShort(ctx context.Context, topic string, partition int32) (reader.Range, error) {
	ranges, err := s.RangesCutShort(ctx, topic)
	if int(partition) >= len(ranges) {
		return reader.Range{Topic: topic, Partition: partition}, err
	}
	return ranges[partition], nil
}

// UsedRangesCutShort is like [Source.RangesCutShort], but leaves out partitions that processors do not use. Such
// partitions exist if somebody has added partitions to the repartition topic or to the changelog. They stay empty.
func (s Source) UsedRangesCutShort(ctx context.Context, topic string) ([]reader.Range, error) {
	t := s.Topics
	ranges, err := s.RangesCutShort(ctx, topic)
	if err != nil || topic != t.Repartition && topic != t.Changelog {
		return ranges, err
	}
	other := t.Repartition
	if topic == other {
		other = t.Changelog
	}
	others, err := s.RangesCutShort(ctx, other)
	return ranges[:min(len(ranges), len(others))], err
}
