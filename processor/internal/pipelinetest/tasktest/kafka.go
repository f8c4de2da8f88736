package tasktest

import (
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// The methods of this file work on partition 0, unless they get another one.

// NewClient returns a client that writes each record at once, to the partition that the record names.
func (s *Site) NewClient(opts ...kgo.Opt) *kgo.Client {
	plain := []kgo.Opt{
		kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0),
		kgo.ProducerBatchCompression(kgo.NoCompression()),
	}
	return s.Kafka.Client(slices.Concat(plain, opts)...)
}

// Record returns a record. The headers are given as names and values in turn.
func Record(key, value string, headers ...string) *kgo.Record {
	r := &kgo.Record{Key: []byte(key), Value: []byte(value)}
	for h := range slices.Chunk(headers, 2) {
		r.Headers = append(r.Headers, kgo.RecordHeader{Key: h[0], Value: []byte(h[1])})
	}
	return r
}

// Header returns the value of a record's header, or "".
func Header(r *kgo.Record, name string) string {
	for _, h := range r.Headers {
		if h.Key == name {
			return string(h.Value)
		}
	}
	return ""
}

// Write writes each record in a batch of its own.
func (s *Site) Write(topic string, records ...*kgo.Record) {
	s.Helper()
	for _, r := range records {
		r.Topic = topic
		kafkatest.Produce(s.T, s.Client, r)
	}
}

// Begin writes records in another program's transaction, and returns the function that ends it.
func (s *Site) Begin(topic string, records ...*kgo.Record) (end func(kgo.TransactionEndTry)) {
	s.Helper()
	cl := s.NewClient(kgo.TransactionalID("stranger"))
	s.Must(cl.BeginTransaction())
	for _, r := range records {
		r.Topic = topic
	}
	kafkatest.Produce(s.T, cl, records...)
	return func(how kgo.TransactionEndTry) { s.Must(cl.EndTransaction(s.Context(), how)) }
}

// Poison writes a batch that cannot be read, and that takes three offsets.
func (s *Site) Poison(topic string) { kafkatest.NoGzip.Produce(s.T, s.Client, topic, 0) }

// Read returns the committed records of a partition.
func (s *Site) Read(topic string, partition int32) (all []*kgo.Record) {
	s.Helper()
	s.Must(s.Env.Kafka.ReadCommitted(s.Context(), topic, partition, -1, func(r *kgo.Record) error {
		if !r.Attrs.IsControl() {
			all = append(all, r)
		}
		return nil
	}))
	return all
}

// Last returns the last committed record with a key. There must be one.
func (s *Site) Last(topic, key string) *kgo.Record {
	s.Helper()
	for _, r := range slices.Backward(s.Read(topic, 0)) {
		if string(r.Key) == key {
			return r
		}
	}
	s.Fatalf("%s has no record with the key %q", topic, key)
	return nil
}

// Start returns the first offset.
func (s *Site) Start(topic string) int64 { return s.Kafka.PartitionInfo(topic, 0).LogStartOffset }

// End returns the end offset.
func (s *Site) End(topic string) int64 { return s.Kafka.PartitionInfo(topic, 0).HighWatermark }

// Expire deletes the records before an offset.
func (s *Site) Expire(topic string, before int64) { s.Must(s.Kafka.DeleteRecords(topic, 0, before)) }

// NewEpoch begins a leader epoch.
func (s *Site) NewEpoch(topic string) { s.Must(s.Kafka.MoveTopicPartition(topic, 0, 0)) }

// Refuse answers one kind of request for a topic with an error, until the returned function is called.
func (s *Site) Refuse(request kmsg.Key, topic string, err *kerr.Error) (allow func()) {
	return s.Kafka.Fault(kfake.Fault{Keys: []kmsg.Key{request}, Topic: topic, Err: err, Count: -1}).Remove
}

// Fence fences the task that writes its positions to a topic, as a successor would.
func (s *Site) Fence(topic string) {
	p, err := s.Env.Producers.Open(s.Context(), "successor", window.TransactionalID(topic, 0))
	s.Must(err)
	p.Close()
}

// Stall writes a batch that the client's consumer does not get, as if it had forgotten the partition: its fetches come
// back empty until a single request is sent. Then Stall gives a task the end offset for some seconds, from which the
// task should notice that no records arrive.
func (s *Site) Stall(topic string, ends chan<- health.EndOffset) {
	s.Helper()
	s.Kafka.ControlKey(kmsg.Fetch.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
		if req.(*kmsg.FetchRequest).MaxWaitMillis == 0 {
			s.Kafka.DropControl()
			return nil, nil, false
		}
		s.Kafka.KeepControl()
		time.Sleep(50 * time.Millisecond) // or fake time would stand still; kfake's SleepControl has a data race
		return req.ResponseKind(), nil, true
	})
	time.Sleep(time.Second) // until the fetches under way have ended
	kafkatest.Poison{Claimed: 3}.Produce(s.T, s.Client, topic, 0)
	for range 12 {
		s.TellEnd(ends, topic)
	}
}
