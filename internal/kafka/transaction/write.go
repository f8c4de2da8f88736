package transaction

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"reflect"
	"slices"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// WriteError is the error of a partition that has refused its records.
type WriteError struct {
	Topic     string
	Partition int32
	Err       error
}

func (e *WriteError) Error() string { return fmt.Sprintf("%s/%d: %v", e.Topic, e.Partition, e.Err) }
func (e *WriteError) Unwrap() error { return e.Err }

func (p *Partition) failed(err error) error { return &WriteError{p.topic, p.number, err} }

const (
	// mostRequest bounds the total size of a request's batches, in bytes. A
	// request with only one batch may be larger.
	mostRequest = 500 << 10
	// replicationTimeout is how long a leader waits for its followers before it answers.
	replicationTimeout = 10 * time.Second
	// lastByName is the newest version of a produce request that identifies
	// topics by name, not by id.
	lastByName = 12
)

// write writes all batches. Each leader gets one request at a time, with the next batch of
// each of its partitions. A batch that is sent again has the same sequence numbers, so a
// broker stores it once.
func (p *Producer) write(ctx context.Context, records *Records) error {
	open := slices.DeleteFunc(slices.Clone(records.partitions), (*Partition).done)
	slices.SortFunc(open, func(a, b *Partition) int { return cmp.Compare(a.topic, b.topic) })
	sealed, added := false, p.implicit
	try := func() error {
		if err := p.check(ctx, open, sealed); err != nil {
			return err
		}
		if !sealed { // not sooner, since the check can change the epoch
			for _, part := range open {
				p.seal(part)
			}
			sealed = true
		}
		if !added {
			if err := p.add(ctx, open); err != nil {
				return err
			}
			added = true
		}
		before := written(open)
		err := p.writeToLeaders(ctx, open)
		if err != nil && written(open) > before {
			err = progress{err}
		}
		open = slices.DeleteFunc(open, (*Partition).done)
		return err
	}
	err := retry(ctx, func() error {
		err := try()
		// While the last transaction's markers are on their way, the leaders are right, and the brokers are busy.
		if err != nil && !errors.Is(err, kerr.ConcurrentTransactions) {
			p.topics.forget()
		}
		return err
	})
	if err != nil {
		for _, part := range open {
			for i := range part.batches {
				part.batches[i].abandon()
			}
		}
	}
	return err
}

// written returns how many batches Kafka has confirmed.
func written(partitions []*Partition) (n int) {
	for _, p := range partitions {
		n += p.written
	}
	return n
}

// done reports whether Kafka has confirmed all batches.
func (p *Partition) done() bool { return p.written == len(p.batches) }

// seal completes the batches of a partition.
func (p *Producer) seal(part *Partition) {
	at := topicPartition{part.topic, part.number}
	next := p.sequences[at]
	for i := range part.batches {
		b := &part.batches[i]
		b.compress(part.compressor)
		b.seal(p.id, next)
		next = (next + b.records) & math.MaxInt32 // sequence numbers wrap around to 0
	}
	p.sequences[at] = next
}

// writeToLeaders writes to all leaders at the same time. If several writes
// fail, it prefers to return an error that is not retriable.
func (p *Producer) writeToLeaders(ctx context.Context, open []*Partition) error {
	for _, part := range open {
		// Keep the leader epoch of the first try. On a retry, a new leader may confirm a batch that the previous
		// leader stored. The new leader's epoch would then be later than the batch's true epoch.
		if !part.sent {
			l, _ := p.topics.leader(part)
			part.sent, part.epoch = true, l.epoch
		}
	}
	byBroker := p.topics.byLeader(open)
	failures := make([]error, len(byBroker))
	var others sync.WaitGroup
	i := 0
	for broker, partitions := range byBroker {
		failure := &failures[i]
		if i++; i < len(byBroker) {
			others.Go(func() { *failure = p.writeTo(ctx, broker, partitions) })
		} else {
			*failure = p.writeTo(ctx, broker, partitions)
		}
	}
	others.Wait()
	var err error
	for _, e := range failures {
		err = worse(err, e)
	}
	return err
}

func worse(a, b error) error {
	if a == nil || b != nil && retriable(a) && !retriable(b) {
		return b
	}
	return a
}

// writeTo writes the batches of the partitions that a broker leads. It stops at the first error.
func (p *Producer) writeTo(ctx context.Context, broker int32, partitions []*Partition) error {
	for len(partitions) > 0 {
		req, sent := p.request(partitions)
		resp, err := p.cl.Broker(int(broker)).Request(ctx, req)
		if err != nil {
			return sent[0].failed(err)
		}
		for _, part := range sent {
			err = worse(err, p.confirm(part, broker, resp.(*kmsg.ProduceResponse)))
		}
		if err != nil {
			return err
		}
		partitions = slices.DeleteFunc(partitions, (*Partition).done)
	}
	return nil
}

// request returns a request with the next batch of as many partitions as fit. It also returns
// the partitions that are in the request.
func (p *Producer) request(partitions []*Partition) (kmsg.Request, []*Partition) {
	const allReplicas = -1
	req := kmsg.NewPtrProduceRequest()
	req.TransactionID, req.Acks, req.TimeoutMillis = &p.cfg.ID, allReplicas, int32(replicationTimeout.Milliseconds())
	version, size := req.MaxVersion(), 0
	if !p.implicit {
		version = explicitProduce
	}
	for i, part := range partitions { // sorted by topic
		b := &part.batches[part.written]
		if size += len(b.bytes); i > 0 && size > mostRequest {
			partitions = partitions[:i]
			break
		}
		if n := len(req.Topics); n == 0 || req.Topics[n-1].Topic != part.topic {
			id := p.topics.byName[part.topic].id
			if id == [16]byte{} {
				version = min(version, lastByName)
			}
			req.Topics = append(req.Topics, kmsg.ProduceRequestTopic{Topic: part.topic, TopicID: id})
		}
		t := &req.Topics[len(req.Topics)-1]
		t.Partitions = append(t.Partitions, kmsg.ProduceRequestTopicPartition{Partition: part.number, Records: b.bytes})
	}
	return produceUpTo{req, version}, partitions
}

// produceUpTo caps the protocol version of a produce request. Unlike the
// type [upTo], it keeps the request's timeout visible to the client.
type produceUpTo struct {
	*kmsg.ProduceRequest
	version int16
}

func (r produceUpTo) MaxVersion() int16 { return r.version }

// AppendTo encodes the request. It first makes room for all batches, since a buffer that grows
// batch by batch would be copied many times.
func (r produceUpTo) AppendTo(dst []byte) []byte {
	const overhead = 32 // of a batch, in bytes; if it is too low, the buffer just grows once more
	size := len(*r.TransactionID) + overhead
	for _, t := range r.Topics {
		for _, p := range t.Partitions {
			size += len(p.Records) + overhead
		}
	}
	return r.ProduceRequest.AppendTo(slices.Grow(dst, size))
}

// ErrLostEnd is the error of a partition that ends before the offset of a committed record.
var ErrLostEnd = errors.New("the partition has lost committed records")

var errNoAnswer = errors.New("the broker's response to a produce request does not include the partition")

// confirm looks for a partition's answer in resp. If the write succeeded, confirm marks
// the partition's next batch as written. Otherwise it returns the reason for the failure.
func (p *Producer) confirm(part *Partition, broker int32, resp *kmsg.ProduceResponse) error {
	id := p.topics.byName[part.topic].id
	for _, t := range resp.Topics {
		if resp.Version > lastByName && t.TopicID != id || resp.Version <= lastByName && t.Topic != part.topic {
			continue
		}
		for i := range t.Partitions {
			answer := &t.Partitions[i]
			if answer.Partition != part.number {
				continue
			}
			// Other clients take DUPLICATE_SEQUENCE_NUMBER for success. Here it costs a fence, because that answer
			// lacks the offset that [Partition.Last] needs.
			if err := kerr.ErrorForCode(answer.ErrorCode); err != nil {
				return part.failed(err)
			}
			if part.after >= 0 && answer.BaseOffset <= max(part.after, part.last) {
				return part.failed(ErrLostEnd)
			}
			p.stored(part, broker, answer.BaseOffset)
			return nil
		}
	}
	return part.failed(errNoAnswer)
}

// stored marks a partition's next batch as written at the given offset.
func (p *Producer) stored(part *Partition, broker int32, offset int64) {
	b := &part.batches[part.written]
	part.written++
	part.last = offset + int64(b.records) - 1
	for _, h := range p.hooks {
		h.OnProduceBatchWritten(kgo.BrokerMetadata{NodeID: broker}, part.topic, part.number, kgo.ProduceBatchMetrics{
			NumRecords: int(b.records), UncompressedBytes: b.plainSize,
			CompressedBytes: len(b.bytes) - batchHeader, CompressionType: uint8(b.codec),
		})
	}
	b.free()
}

// hooksOf returns the hooks that cl calls whenever cl itself has written a batch.
func hooksOf(cl *kgo.Client) []kgo.HookProduceBatchWritten {
	var hooks []kgo.HookProduceBatchWritten
	all := reflect.ValueOf(cl.OptValue(kgo.WithHooks)) // a slice, of a type that is not exported
	for i := range all.Len() {
		if h, ok := reflect.TypeAssert[kgo.HookProduceBatchWritten](all.Index(i)); ok {
			hooks = append(hooks, h)
		}
	}
	return hooks
}
