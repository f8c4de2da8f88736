// Package unreadable finds the way past batches of records that nobody can read:
// they are damaged, not compressed as their header states, or too large once they are
// decompressed.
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

// patience bounds the requests for one batch.
const patience = 10 * time.Second

// Behind checks the batch that a reader of a partition would get next; the argument
// next is the reader's offset. If nobody can read the batch, Behind returns the offset
// after it, from which the partition can be read again. Otherwise it returns the
// reader's offset unchanged. To find out, it fetches the batch again, and uses the
// client's decompressor.
func Behind(ctx context.Context, cl *kgo.Client, topic string, partition int32, next int64) (int64, error) {
	behind, _, err := Check(ctx, cl, topic, partition, next)
	return behind, err
}

// Check is like [Behind]. It also reports whether the batch is damaged, that is, whether its checksum shows
// that its bytes have changed since it was written.
func Check(
	ctx context.Context, cl *kgo.Client, topic string, partition int32, next int64,
) (behind int64, damaged bool, err error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	listed, err := kadm.NewClient(cl).ListTopics(ctx, topic)
	if err != nil {
		return next, false, fmt.Errorf("find the leader of %s/%d: %w", topic, partition, err)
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
		return next, false, fmt.Errorf("fetch a batch of %s/%d: %w", topic, partition, err)
	}
	resp, ok := answer.(*kmsg.FetchResponse)
	if !ok || len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0 {
		return next, false, fmt.Errorf("fetch a batch of %s/%d: the answer does not include the partition", topic, partition)
	}
	got := &resp.Topics[0].Partitions[0]
	decompressor, ok := cl.OptValue(kgo.WithDecompressor).(kgo.Decompressor)
	if !ok {
		return next, false, errors.New("the client has no decompressor")
	}
	opts := kgo.ProcessFetchPartitionOpts{Offset: next, KeepControlRecords: true}
	read, after := kgo.ProcessFetchPartition(opts, got, decompressor, nil)
	if len(read.Records) > 0 || after > next || got.ErrorCode != 0 {
		return next, false, kerr.ErrorForCode(got.ErrorCode)
	}
	batch, _ := recordbatch.Cut(got.RecordBatches)
	return endOf(got.RecordBatches, next, got.HighWatermark), !recordbatch.Intact(batch), nil
}

// endOf returns the offset after the first batch of an answer. The argument next is the
// offset that was fetched. If the header of the batch is damaged, too, endOf returns next+1.
func endOf(batch []byte, next, limit int64) int64 {
	const lastAt, header = 23, 61
	if len(batch) < header {
		return next // the answer has no batch
	}
	end := int64(binary.BigEndian.Uint64(batch)) + int64(binary.BigEndian.Uint32(batch[lastAt:])) + 1
	if end <= next || end > limit {
		return next + 1
	}
	return end
}
