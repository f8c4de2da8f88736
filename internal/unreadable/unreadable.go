// Package unreadable helps a reader to skip batches of records that nobody can read. Such a batch is damaged,
// or is not compressed in the way that its header states, or is too large once it is decompressed.
//
// A Kafka client stops forever at such a batch, and does not report where the batch
// ends. Callers of this package need not know how to find that out.
package unreadable

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/recordbatch"
)

// patience is the time limit for all requests that are made to check one batch.
const patience = 10 * time.Second

// Batch describes a batch that nobody can read.
type Batch struct {
	End     int64 // the offset after the batch, from which the partition can be read again
	Epoch   int32 // the leader epoch of the batch; -1 if its header cannot be trusted
	Damaged bool  // its checksum shows that its bytes have changed since it was written
}

// Find checks the batch that a reader of a partition would get next; the argument next is the
// reader's offset. Find returns that batch if nobody can read it, and nil otherwise. For this check,
// Find fetches the batch again, and tries to decode it with the client's decompressor.
func Find(ctx context.Context, cl *kgo.Client, topic string, partition int32, next int64) (*Batch, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	listed, err := kadm.NewClient(cl).ListTopics(ctx, topic)
	if err != nil {
		return nil, fmt.Errorf("find the leader of %s/%d: %w", topic, partition, err)
	}
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition, p.FetchOffset = partition, next
	p.PartitionMaxBytes = 1 // a broker sends at least one whole batch, however low this limit is
	t := kmsg.NewFetchRequestTopic()
	t.Topic, t.TopicID, t.Partitions = topic, listed[topic].ID, []kmsg.FetchRequestTopicPartition{p}
	req := kmsg.NewPtrFetchRequest()
	req.MaxBytes, req.Topics = 1, []kmsg.FetchRequestTopic{t}
	answer, err := cl.Broker(int(listed[topic].Partitions[partition].Leader)).RetriableRequest(ctx, req)
	if err != nil {
		return nil, fmt.Errorf("fetch a batch of %s/%d: %w", topic, partition, err)
	}
	resp, ok := answer.(*kmsg.FetchResponse)
	if !ok || len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0 {
		return nil, fmt.Errorf("fetch a batch of %s/%d: the answer does not include the partition", topic, partition)
	}
	got := &resp.Topics[0].Partitions[0]
	decompressor, ok := cl.OptValue(kgo.WithDecompressor).(kgo.Decompressor)
	if !ok {
		return nil, errors.New("cannot check the record batch: the Kafka client has no decompressor")
	}
	opts := kgo.ProcessFetchPartitionOpts{Offset: next, KeepControlRecords: true}
	read, after := kgo.ProcessFetchPartition(opts, got, decompressor, nil)
	if len(read.Records) > 0 || after > next || got.ErrorCode != 0 {
		return nil, kerr.ErrorForCode(got.ErrorCode)
	}
	return describe(got, next, listed[topic].Partitions[partition].LeaderEpoch), nil
}

// describe returns the first batch of a fetch response, or nil if the response has none. The argument next is
// the offset that was fetched. If the batch's header states an impossible end, describe sets Batch.End to next+1.
func describe(got *kmsg.FetchResponseTopicPartition, next int64, leaderEpoch int32) *Batch {
	const epochAt, lastAt, header = 12, 23, 61
	raw := got.RecordBatches
	if len(raw) < header {
		return nil
	}
	whole, _ := recordbatch.Cut(raw)
	b := &Batch{
		End:     int64(binary.BigEndian.Uint64(raw)) + int64(binary.BigEndian.Uint32(raw[lastAt:])) + 1,
		Epoch:   int32(binary.BigEndian.Uint32(raw[epochAt:])),
		Damaged: !recordbatch.Intact(whole),
	}
	if b.End <= next || b.End > got.HighWatermark {
		b.End = next + 1
	}
	// A damaged header may state an epoch that is too old. If a reader resumed with that epoch, Kafka would
	// report a loss of records that never happened. So keep the epoch only if it is the present leader's epoch.
	if b.Damaged && b.Epoch != leaderEpoch {
		b.Epoch = -1
	}
	return b
}
