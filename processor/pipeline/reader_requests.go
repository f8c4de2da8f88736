package pipeline

import (
	"context"
	"errors"
	"fmt"
	"math"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/processor/window"
)

// A requests value reads a partition with single requests: it sends each fetch request itself, and bypasses the
// client's consumer. Single requests are used when the consumer cannot read the partition, or is too slow.
type requests struct {
	cl *kgo.Client
	at topicPartition
	id window.TopicID // the id that the topic must have; zero if any id will do
	// strict means that a batch with reserved attributes is treated as unreadable. It is set only for the ingestion
	// topic, not for internal topics. A later version of Kafka may use these attributes in valid batches. If such
	// batches were skipped in an internal topic, counts would be lost.
	strict bool
}

func (r *reader) requests(at topicPartition) requests {
	return requests{cl: r.single, at: at, id: r.ids[at.topic], strict: at.topic == r.ingestion}
}

func (s *subscription) requests() requests { return s.r.requests(s.at) }

// source describes the leader from which a partition can be read.
type source struct {
	broker int
	// epoch is the partition's leader epoch. Each request carries this epoch, so a new leader refuses the request.
	// That is intended, because a new leader may lack records that were already read.
	epoch int32
	topic [16]byte // the topic's id
}

// locate returns the offset to read from, and the partition's leader. The offset is the parameter next, or the
// partition's start if that parameter is negative. The parameter epoch is the leader epoch of the record before that
// offset. If the partition has lost this record, locate returns a [kgo.ErrDataLoss], as the client would.
// Like the client, it also refuses a topic that was deleted and created again.
func (r requests) locate(ctx context.Context, next int64, epoch int32) (int64, source, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var from source
	admin := kadm.NewClient(r.cl)
	topics, err := admin.ListTopics(ctx, r.at.topic)
	if err != nil {
		return 0, from, fmt.Errorf("find the leader: %w", err)
	}
	detail := topics[r.at.topic]
	partition := detail.Partitions[r.at.partition]
	if err := errors.Join(detail.Err, partition.Err); err != nil {
		return 0, from, fmt.Errorf("find the leader: %w", err)
	}
	if none := (window.TopicID{}); r.id != none && detail.ID != none && detail.ID != r.id {
		return 0, from, &topicsReplaced{[]string{r.at.topic}}
	}
	if next < 0 {
		if next, err = listOffset(ctx, r.cl, atStart, r.at, window.NoEpoch); err != nil {
			return 0, from, fmt.Errorf("find the start: %w", err)
		}
	}
	if epoch != window.NoEpoch {
		err = r.validate(ctx, admin, next, epoch)
	}
	return next, source{int(partition.Leader), partition.LeaderEpoch, detail.ID}, err
}

// validate returns a [kgo.ErrDataLoss] if the given epoch ends before the given offset. In that case, the partition has
// lost records that were read.
func (r requests) validate(ctx context.Context, admin *kadm.Client, next int64, epoch int32) error {
	var req kadm.OffsetForLeaderEpochRequest
	req.Add(r.at.topic, r.at.partition, epoch)
	ends, err := admin.OffsetForLeaderEpoch(ctx, req)
	end, ok := ends[r.at.topic][r.at.partition]
	switch {
	case err != nil || end.Err != nil:
		return fmt.Errorf("find the end of epoch %d: %w", epoch, errors.Join(err, end.Err))
	case ok && end.EndOffset >= 0 && end.EndOffset < next:
		return &kgo.ErrDataLoss{
			Topic: r.at.topic, Partition: r.at.partition,
			ConsumedTo: next, ConsumedToEpoch: epoch, ResetTo: end.EndOffset, ResetToEpoch: end.LeaderEpoch,
		}
	}
	return nil
}

// fetch requests records up to the last stable offset. The parameter next is the offset at
// which to begin. If the response includes records of aborted transactions, it also lists
// these transactions. The parameter size is the approximate limit of the response, in bytes.
// The response has at least one whole batch, but its last batch may be cut off.
func (r requests) fetch(
	ctx context.Context, from source, next int64, size int32,
) (*kmsg.FetchResponseTopicPartition, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition, p.CurrentLeaderEpoch, p.FetchOffset, p.PartitionMaxBytes = r.at.partition, from.epoch, next, size
	t := kmsg.NewFetchRequestTopic()
	t.Topic, t.TopicID, t.Partitions = r.at.topic, from.topic, []kmsg.FetchRequestTopicPartition{p}
	req := kmsg.NewPtrFetchRequest()
	// Only PartitionMaxBytes limits the size; MaxBytes is as high as possible. If a response
	// reached MaxBytes, the embedded broker would leave out the list of aborted transactions.
	req.MaxBytes, req.IsolationLevel, req.Topics = math.MaxInt32, 1, []kmsg.FetchRequestTopic{t}
	answer, err := r.cl.Broker(from.broker).RetriableRequest(ctx, req)
	if err != nil {
		return nil, fmt.Errorf("fetch: %w", err)
	}
	resp := answer.(*kmsg.FetchResponse)
	if err := kerr.ErrorForCode(resp.ErrorCode); err != nil {
		return nil, fmt.Errorf("fetch: %w", err)
	}
	if len(resp.Topics) == 0 || len(resp.Topics[0].Partitions) == 0 {
		return new(kmsg.FetchResponseTopicPartition), nil
	}
	return &resp.Topics[0].Partitions[0], nil
}
