package kclient

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/kafka/recordbatch"
)

// The timestamps with which a ListOffsets request asks for something other than a time.
const (
	listStart  = -2
	listNewest = -3
)

// searchers is how many partitions [ListSince] checks at a time.
const searchers = 16

// ListSince lists the first records at or after a time in Unix milliseconds. Where there is none, it lists the end
// offset, with the timestamp -1.
func ListSince(ctx context.Context, cl *kgo.Client, at int64, topics ...string) (kadm.ListedOffsets, error) {
	listed, err := kadm.NewClient(cl).ListOffsetsAfterMilli(ctx, at, topics...) //nolint:forbidigo // checked below
	var ends []kadm.ListedOffset
	listed.Each(func(o kadm.ListedOffset) {
		if at >= 0 && o.Err == nil && o.Timestamp < 0 {
			ends = append(ends, o)
		}
	})
	var checks errgroup.Group
	checks.SetLimit(searchers)
	for i, end := range ends {
		checks.Go(func() error {
			ends[i] = CheckNoneSince(ctx, cl, at, end, 2*BrokerRestart)
			return nil
		})
	}
	_ = checks.Wait() // each offset has its own error
	for _, o := range ends {
		listed[o.Topic][o.Partition] = o
	}
	return listed, err
}

// CheckNoneSince checks a broker's answer that a partition has no record at or after a time. It returns the first such
// record, or else end, which is the partition's end offset as it was listed after that answer. The timeout applies to
// each request.
//
// Kafka searches only the first segment that has such a record, even if that record is deleted. It then finds nothing,
// for as long as it keeps the segment. That is up to five minutes if all records in the segment are deleted.
func CheckNoneSince(
	ctx context.Context, cl *kgo.Client, at int64, end kadm.ListedOffset, timeout time.Duration,
) kadm.ListedOffset {
	s := search{cl: cl, at: at, end: end, timeout: timeout}
	first, err := s.run(ctx)
	if err != nil {
		first = end
		first.Err = fmt.Errorf("search %s/%d by time: %w", end.Topic, end.Partition, err)
	}
	return first
}

// search looks for the first record of a partition whose timestamp is at least at.
type search struct {
	cl      *kgo.Client
	at      int64
	end     kadm.ListedOffset
	timeout time.Duration
}

func (s search) run(ctx context.Context) (kadm.ListedOffset, error) {
	if s.end.Offset <= 0 {
		return s.end, nil
	}
	// This answer includes the deleted records that mislead the broker.
	newest, err := s.list(ctx, listNewest)
	known := err == nil && newest.Offset >= 0
	if known && newest.Timestamp < s.at {
		return s.end, nil
	}
	// The record may have arrived since the first search.
	if first, err := s.list(ctx, s.at); err != nil || first.Offset >= 0 {
		return first, err
	}
	start, err := s.list(ctx, listStart)
	if err != nil || start.Offset == 0 {
		return s.end, err
	}
	if !known {
		// A broker does not name its newest record while replicas lack it, which is usual in a busy partition. Reading
		// all of it would be too slow, and the first records settle it unless their times are out of order.
		return s.scan(ctx, start.Offset, min(start.Offset+1, s.end.Offset))
	}
	return s.scan(ctx, start.Offset, s.end.Offset)
}

// list asks the partition's leader for one offset.
func (s search) list(ctx context.Context, timestamp int64) (kadm.ListedOffset, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	p := kmsg.NewListOffsetsRequestTopicPartition()
	p.Partition, p.Timestamp = s.end.Partition, timestamp
	req := kmsg.NewPtrListOffsetsRequest()
	req.Topics = []kmsg.ListOffsetsRequestTopic{
		{Topic: s.end.Topic, Partitions: []kmsg.ListOffsetsRequestTopicPartition{p}},
	}
	resp, err := req.RequestWith(ctx, s.cl)
	if err != nil {
		return s.end, err
	}
	if len(resp.Topics) != 1 || len(resp.Topics[0].Partitions) != 1 {
		return s.end, kerr.UnknownTopicOrPartition
	}
	got := resp.Topics[0].Partitions[0]
	return s.found(got.Offset, got.Timestamp, got.LeaderEpoch), kerr.ErrorForCode(got.ErrorCode)
}

// scan fetches records from the offset next on, until it has found one or passed the offset until. Like a broker, it
// also looks at markers and at uncommitted records, and decodes only a batch whose header has a late enough time.
func (s search) scan(ctx context.Context, next, until int64) (kadm.ListedOffset, error) {
	for next < until {
		got, err := s.fetch(ctx, next)
		if errors.Is(err, kerr.OffsetOutOfRange) {
			if start, err := s.list(ctx, listStart); err == nil && start.Offset > next { // after another trim
				return s.run(ctx)
			}
		}
		if err != nil {
			return s.end, err
		}
		before := next
		for raw, rest := recordbatch.Cut(got.RecordBatches); raw != nil; raw, rest = recordbatch.Cut(rest) {
			var batch recordbatch.Batch
			if !batch.Parse(raw) {
				return s.end, kerr.CorruptMessage
			}
			if batch.MaxTimestamp >= s.at {
				if first, found, err := s.firstIn(raw, next); found || err != nil {
					return first, err
				}
			}
			next = max(next, batch.End())
		}
		if next == before {
			break
		}
	}
	return s.end, nil
}

func (s search) fetch(ctx context.Context, next int64) (*kmsg.FetchResponseTopicPartition, error) {
	ctx, cancel := context.WithTimeout(ctx, s.timeout)
	defer cancel()
	topics, err := kadm.NewClient(s.cl).ListTopics(ctx, s.end.Topic)
	topic := topics[s.end.Topic]
	if err := errors.Join(err, topic.Err, topic.Partitions[s.end.Partition].Err); err != nil {
		return nil, err
	}
	return fetch(ctx, s.cl, topic, s.end.Partition, next, readUncommitted)
}

// firstIn looks for the record in a batch, from the offset next on.
func (s search) firstIn(batch []byte, next int64) (first kadm.ListedOffset, found bool, err error) {
	decompressor, _ := s.cl.OptValue(kgo.WithDecompressor).(kgo.Decompressor) // each client has one
	opts := kgo.ProcessFetchPartitionOpts{KeepControlRecords: true, Offset: next}
	fetched := &kmsg.FetchResponseTopicPartition{RecordBatches: batch}
	read, _ := kgo.ProcessFetchPartition(opts, fetched, decompressor, nil)
	if read.Err != nil {
		return s.end, false, fmt.Errorf("%w: %w", kerr.CorruptMessage, read.Err)
	}
	for _, r := range read.Records {
		if r.Timestamp.UnixMilli() >= s.at {
			return s.found(r.Offset, r.Timestamp.UnixMilli(), r.LeaderEpoch), true, nil
		}
	}
	return s.end, false, nil
}

func (s search) found(offset, timestamp int64, epoch int32) kadm.ListedOffset {
	return kadm.ListedOffset{
		Topic: s.end.Topic, Partition: s.end.Partition, Offset: offset, Timestamp: timestamp, LeaderEpoch: epoch,
	}
}
