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

	"distributed-counter/internal/kafka/recordbatch"
)

// patience is the time limit for all requests that are made to check one batch.
const patience = 10 * time.Second

// fetchBytes is the size of the fetch. It leaves room for the following batch, which shows where a damaged one ends.
const fetchBytes = 2 << 20

// A Kafka client stops forever at a batch that nobody can read, and does not report where the batch ends. Such a
// batch is damaged, is not compressed as its header states, or is too large once it is decompressed.

// FindUnreadable checks the batch that a reader of a partition would get next; the argument next is the offset after
// the reader's last record. FindUnreadable returns that batch if nobody can read it, and nil otherwise. For this check,
// FindUnreadable fetches the batch again, and tries to decode it with the client's decompressor.
//
// The reader must read committed records and keep control records. It never gets aborted records, so FindUnreadable
// looks past them: the batch may begin after next.
func FindUnreadable(
	ctx context.Context, cl *kgo.Client, topic string, partition int32, next int64,
) (*recordbatch.Unreadable, error) {
	ctx, cancel := context.WithTimeout(ctx, patience)
	defer cancel()
	decompressor, ok := cl.OptValue(kgo.WithDecompressor).(kgo.Decompressor)
	if !ok {
		return nil, errors.New("cannot check the record batch: the Kafka client has no decompressor")
	}
	listed, err := kadm.NewClient(cl).ListTopics(ctx, topic)
	if err != nil {
		return nil, fmt.Errorf("find the leader of %s/%d: %w", topic, partition, err)
	}
	for {
		got, err := fetch(ctx, cl, listed[topic], partition, next, readCommitted)
		if err != nil {
			return nil, fmt.Errorf("fetch a record batch of %s/%d: %w", topic, partition, err)
		}
		after, records := pass(*got, next, decompressor)
		if records || len(got.RecordBatches) == 0 {
			return nil, nil
		}
		if after == next {
			epoch := listed[topic].Partitions[partition].LeaderEpoch
			return new(recordbatch.Describe(got.RecordBatches, next, got.HighWatermark, epoch)), nil
		}
		next = after
	}
}

// The isolation levels of a fetch.
const (
	readUncommitted int8 = iota
	readCommitted
)

func fetch(
	ctx context.Context, cl *kgo.Client, topic kadm.TopicDetail, partition int32, next int64, isolation int8,
) (*kmsg.FetchResponseTopicPartition, error) {
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition, p.FetchOffset = partition, next
	p.PartitionMaxBytes = fetchBytes // a broker sends at least one whole batch, however large it is
	t := kmsg.NewFetchRequestTopic()
	t.Topic, t.TopicID, t.Partitions = topic.Topic, topic.ID, []kmsg.FetchRequestTopicPartition{p}
	req := kmsg.NewPtrFetchRequest()
	req.MaxBytes, req.IsolationLevel, req.Topics = fetchBytes, isolation, []kmsg.FetchRequestTopic{t}
	answer, err := cl.Broker(int(topic.Partitions[partition].Leader)).RetriableRequest(ctx, req)
	if err != nil {
		return nil, err
	}
	resp, ok := answer.(*kmsg.FetchResponse)
	if !ok || len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0 {
		return nil, errors.New("the answer does not include the partition")
	}
	got := &resp.Topics[0].Partitions[0]
	return got, kerr.ErrorForCode(got.ErrorCode)
}

// pass reads a response as a client at the offset next would, until it finds records or gets no further.
func pass(got kmsg.FetchResponseTopicPartition, next int64, d kgo.Decompressor) (after int64, records bool) {
	opts := kgo.ProcessFetchPartitionOpts{KeepControlRecords: true, IsolationLevel: kgo.ReadCommitted()}
	for rest := got.RecordBatches; len(rest) > 0; next = after {
		batch, following := recordbatch.Cut(rest)
		if batch == nil {
			batch, following = rest, nil
		} else if recordbatch.UnknownFormat(batch) {
			break
		}
		opts.Offset, got.RecordBatches, rest = next, batch, following
		var read kgo.FetchPartition
		if read, after = kgo.ProcessFetchPartition(opts, &got, d, nil); len(read.Records) > 0 || after <= next {
			return next, len(read.Records) > 0
		}
	}
	return next, false
}
