package fetch

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"strings"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// A Requests value reads a partition with single requests: it sends each fetch request itself, and bypasses the
// client's consumer. Single requests are used when the consumer cannot read the partition, or is too slow.
type Requests struct {
	cl *kgo.Client
	At health.TopicPartition
	id window.TopicID // the id that the topic must have; zero if any id will do
	// strict means that a batch with reserved attributes is treated as unreadable. It is set only for the ingestion
	// topic, not for internal topics. A later version of Kafka may use these attributes in valid batches. If such
	// batches were skipped in an internal topic, counts would be lost.
	strict bool
	epochs *epochs
}

func (r *Reader) Requests(at health.TopicPartition) Requests {
	return Requests{
		cl: r.single, At: at, id: r.ids[at.Topic], strict: at.Topic == r.ingestion, epochs: r.epochs,
	}
}

func (s *Subscription) requests() Requests { return s.r.Requests(s.At) }

// Source describes the leader from which a partition can be read.
type Source struct {
	broker int
	// epoch is the partition's leader epoch. Each request carries this epoch, so a new leader refuses the request.
	// That is intended, because a new leader may lack records that were already read.
	epoch int32
	topic [16]byte // the topic's id
}

// Locate returns the offset to read from, and the partition's leader. The offset is the parameter next, or the
// partition's start if that parameter is negative. The parameter epoch is the leader epoch of the record before that
// offset. If the partition has lost this record, locate returns a [kgo.ErrDataLoss], as the client would.
// Like the client, it also refuses a topic that was deleted and created again.
func (r Requests) Locate(ctx context.Context, next int64, epoch int32) (int64, Source, error) {
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	var from Source
	topics, err := kadm.NewClient(r.cl).ListTopics(ctx, r.At.Topic)
	if err != nil {
		return 0, from, fmt.Errorf("find the leader: %w", err)
	}
	detail := topics[r.At.Topic]
	partition := detail.Partitions[r.At.Partition]
	if err := errors.Join(detail.Err, partition.Err); err != nil {
		return 0, from, fmt.Errorf("find the leader: %w", err)
	}
	if none := (window.TopicID{}); r.id != none && detail.ID != none && detail.ID != r.id {
		return 0, from, &ReplacedError{[]string{r.At.Topic}}
	}
	if next < 0 {
		if next, err = ListOffset(ctx, r.cl, AtStart, r.At, window.NoEpoch); err != nil {
			return 0, from, fmt.Errorf("find the start: %w", err)
		}
	}
	if epoch != window.NoEpoch {
		err = r.validate(ctx, next, epoch)
	}
	return next, Source{int(partition.Leader), partition.LeaderEpoch, detail.ID}, err
}

// validate returns a [kgo.ErrDataLoss] if the given epoch ends before the given offset. In that case, the partition has
// lost records that were read.
func (r Requests) validate(ctx context.Context, next int64, epoch int32) error {
	end, err := r.EpochEnd(ctx, epoch)
	if err != nil || end.Offset < 0 || end.Offset >= next {
		return err
	}
	return &kgo.ErrDataLoss{
		Topic: r.At.Topic, Partition: r.At.Partition,
		ConsumedTo: next, ConsumedToEpoch: epoch, ResetTo: end.Offset, ResetToEpoch: end.Epoch,
	}
}

// Fetch requests records up to the last stable offset. The parameter next is the offset at
// which to begin. If the response includes records of aborted transactions, it also lists
// these transactions. The parameter size is the approximate limit of the response, in bytes.
// The response has at least one whole batch, but its last batch may be cut off.
func (r Requests) Fetch(
	ctx context.Context, from Source, next int64, size int32,
) (*kmsg.FetchResponseTopicPartition, error) {
	ctx, cancel := context.WithTimeout(ctx, health.RequestTimeout)
	defer cancel()
	p := kmsg.NewFetchRequestTopicPartition()
	p.Partition, p.CurrentLeaderEpoch, p.FetchOffset, p.PartitionMaxBytes = r.At.Partition, from.epoch, next, size
	t := kmsg.NewFetchRequestTopic()
	t.Topic, t.TopicID, t.Partitions = r.At.Topic, from.topic, []kmsg.FetchRequestTopicPartition{p}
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

// ReplacedError is the error that ends all work if topics were deleted. The work has to end because existing Kafka
// clients cannot continue with a topic that was created again. The processor then starts over with new clients.
type ReplacedError struct{ Topics []string }

func (e *ReplacedError) Error() string {
	return "these topics were deleted while the processor used them: " + strings.Join(e.Topics, ", ")
}

const (
	// readTimeout bounds how long ReadCommitted waits for the next records. With the default of
	// pipeline.Config.TransactionTimeout, a broker aborts an open transaction of ours before this time is over.
	readTimeout = 2 * health.TransactionTimeout
	// readPause is how long ReadCommitted waits before it repeats a request that returned no records.
	readPause = 50 * time.Millisecond
	// readMemory is the limit, in bytes, of the [Memory] that decompresses the batches of one response.
	readMemory = 8 << 20
)

// ReadCommitted calls the callback for the committed records and the control records of a partition, from the given
// offset to the partition's current end offset. An offset of -1 stands for the partition's start. ReadCommitted sends
// single requests instead of subscribing: a task may already have a subscription to the partition, and the reader
// allows only one subscription per partition.
//
// It skips a batch that cannot be read, unless OnUnreadable returns an error.
func (c *Cluster) ReadCommitted(
	ctx context.Context, topic string, partition int32, from int64, see func(*kgo.Record) error,
) error {
	start, end, err := c.Bounds(ctx, topic, partition)
	if err != nil {
		return err
	}
	return c.ReadRange(ctx, health.TopicPartition{Topic: topic, Partition: partition}, max(from, start), end, see)
}

// ReadRange is like ReadCommitted, for the offsets from one up to, but not including, another.
func (c *Cluster) ReadRange(
	ctx context.Context, at health.TopicPartition, from, end int64, see func(*kgo.Record) error,
) error {
	r := c.CommittedReader(at)
	for r.Next = from; r.Next < end; {
		records, err := r.Await(ctx)
		if err != nil {
			return fmt.Errorf("read %s/%d from offset %d: %w", at.Topic, at.Partition, r.Next, err)
		}
		for _, rec := range records {
			if rec.Offset >= end {
				break
			}
			if err := see(rec); err != nil {
				return err
			}
		}
	}
	return nil
}

// Ranges returns [Cluster.ReadRange] for one partition, for a backward search.
func (c *Cluster) Ranges(ctx context.Context, topic string, partition int32) kclient.ReadRange {
	return func(from, to int64, see func(*kgo.Record) error) error {
		return c.ReadRange(ctx, health.TopicPartition{Topic: topic, Partition: partition}, from, to, see)
	}
}

// CommittedReader reads the committed records of a partition with single requests.
type CommittedReader struct {
	c        *Cluster
	requests Requests
	leader   Source
	size     int32 // bytes that the next request asks for; 0 until the leader is known
	Next     int64
	Epoch    int32 // leader epoch of the batch before next
}

// CommittedReader returns a reader of a partition.
func (c *Cluster) CommittedReader(at health.TopicPartition) *CommittedReader {
	return &CommittedReader{c: c, requests: c.Reader.Requests(at), Epoch: window.NoEpoch}
}

// Await repeats the request for records until r.next has advanced. It gives up after readTimeout.
func (r *CommittedReader) Await(ctx context.Context) ([]*kgo.Record, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	var last error // the last error, not counting errors that come after ctx has ended
	for from := r.Next; ; {
		records, err := r.read(ctx)
		var held *health.HoldError
		var lost *kgo.ErrDataLoss
		var answer *kerr.Error
		switch {
		case r.Next > from:
			return records, nil
		case errors.As(err, &held), errors.As(err, &lost), errors.As(err, &answer) && !answer.Retriable:
			return nil, err
		case err != nil && ctx.Err() == nil:
			last, r.size = err, 0
		case err == nil:
			last = errHeldBack
		}
		if !wait.Sleep(ctx, readPause) {
			return nil, cmp.Or(last, ctx.Err())
		}
	}
}

var errHeldBack = fmt.Errorf("%w: %w", context.DeadlineExceeded, health.ErrOpenTransaction)

// read sends one request for records. Each request asks for twice as many bytes as the one before, up to
// maxStretch.
func (r *CommittedReader) read(ctx context.Context) (records []*kgo.Record, err error) {
	if r.size == 0 {
		if _, r.leader, err = r.requests.Locate(ctx, r.Next, r.Epoch); err != nil {
			return nil, err
		}
	}
	r.size = min(max(2*r.size, minStretch), maxStretch)
	memory := r.c.Reader.Memory.Separate(readMemory)
	f, after, err := r.requests.ReadStretch(ctx, r.leader, r.Next, r.size, memory)
	if f.Unreadable != nil {
		if err := r.c.OnUnreadable(r.requests.At, f.Unreadable); err != nil {
			return nil, err
		}
	}
	if after > r.Next {
		r.Next, r.Epoch = after, f.epoch
	}
	return f.Records, err
}
