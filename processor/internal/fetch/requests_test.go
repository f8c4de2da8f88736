package fetch

import (
	"context"
	"encoding/binary"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/window"
)

// onePartition is a Cluster that reads from a broker with one partition.
type onePartition struct {
	*testing.T
	cluster *kafkatest.Cluster
	kafka   *Cluster
	at      health.TopicPartition
}

func newOnePartition(t *testing.T) *onePartition {
	return &onePartition{T: t, at: health.TopicPartition{Topic: "sums"},
		cluster: kafkatest.StartInMemory(t, kfake.SeedTopics(1, "sums"))}
}

func (o *onePartition) must(err error) {
	o.Helper()
	if err != nil {
		o.Fatal(err)
	}
}

func (o *onePartition) client(opts ...kgo.Opt) *kgo.Client {
	return o.cluster.Client(append(opts, kgo.DefaultProduceTopic(o.at.Topic), kgo.ProducerBatchCompression(kgo.NoCompression()))...)
}

func (o *onePartition) produce(cl *kgo.Client, value []byte) {
	o.must(cl.ProduceSync(o.Context(), kgo.SliceRecord(value)).FirstErr())
}

func (o *onePartition) elect() { o.must(o.cluster.MoveTopicPartition(o.at.Topic, 0, 0)) }

func (o *onePartition) startReader() { o.startReaderWith(Sizes{Fetch: 1 << 20, Fetches: 64 << 20}) }

func (o *onePartition) startReaderWith(sizes Sizes) {
	memory, err := newReaderMemory(sizes.Fetches)
	o.must(err)
	cl := o.client()
	r, err := newReader(cl, memory, &Config{
		Sizes:         sizes,
		ClientOptions: func(string) []kgo.Opt { return o.cluster.ClientOptions() },
	}, []string{o.at.Topic})
	o.must(err)
	o.kafka = &Cluster{Client: cl, Admin: kadm.NewClient(cl), Reader: r}
	go r.run(o.Context())
	o.Cleanup(func() { <-r.Done })
}

// Single requests end among the aborted batches of a new leader. Whoever reads on must not take that for a loss.
func TestAbortedBatchesOfANewLeaderAreNoLoss(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOnePartition(t)
		o.produce(o.client(), []byte("first"))
		o.elect()
		aborter := o.client(kgo.TransactionalID("aborter"))
		o.must(aborter.BeginTransaction())
		for range 3 * maxStretch / (minStretch / 2) {
			o.produce(aborter, make([]byte, minStretch/2))
		}
		o.must(aborter.EndTransaction(t.Context(), kgo.TryAbort))
		o.produce(o.client(), []byte("last"))
		o.startReader()
		end := o.cluster.PartitionInfo(o.at.Topic, 0).HighWatermark

		committed := o.kafka.CommittedReader(o.at)
		for committed.Next < end {
			committed.size = 0 // look for the leader again, as after an error
			if _, err := committed.Await(t.Context()); err != nil {
				t.Errorf("single requests: %v", err)
				break
			}
		}

		r := o.kafka.Reader
		sub := &Subscription{r: r, At: o.at, epoch: window.NoEpoch, Ready: make(chan struct{}, 1), room: make(chan struct{}, 1)}
		r.between(func(ctx context.Context) {
			r.subs[o.at] = sub
			r.startAround(ctx, sub, sub.readAround)
		})
		defer sub.Close()
		for next := int64(0); next < end; {
			f, err := sub.Wait(t.Context())
			if o.must(err); f.Err != nil {
				t.Fatalf("the client after single requests: %v", f.Err)
			}
			next = f.Records[len(f.Records)-1].Offset + 1
		}
	})
}

// Once the processor knows of a new leader, it believes no end offset of the deposed one.
func TestEndOffsetsOfADeposedLeader(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOnePartition(t)
		o.elect()
		o.startReader()
		time.Sleep(time.Second)
		var answered atomic.Int32
		o.cluster.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			o.cluster.KeepControl()
			resp := r.ResponseKind().(*kmsg.ListOffsetsResponse)
			resp.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: o.at.Topic,
				Partitions: []kmsg.ListOffsetsResponseTopicPartition{{LeaderEpoch: answered.Load()}}}}
			return resp, nil, true
		})
		for _, epoch := range []int32{0, 1, 2, window.NoEpoch} {
			answered.Store(epoch)
			l, err := o.kafka.Snapshot(t.Context(), o.at.Topic)
			o.must(err)
			for _, offsets := range []kadm.ListedOffsets{l.Ends, l.Stable} {
				if _, ok := health.OffsetOf(offsets, o.at.Topic, 0); ok == (epoch == 0) {
					t.Errorf("a look uses an offset from the leader of epoch %d: %v", epoch, ok)
				}
			}
			if _, _, err := o.kafka.Bounds(t.Context(), o.at.Topic, 0); (err != nil) != (epoch == 0) {
				t.Errorf("bounds from the leader of epoch %d: %v", epoch, err)
			}
		}
	})
}

// A broker finds an offset by time only if it can read the batch. Asking again would never help.
func TestTimeOfAnUnreadableBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		o := newOnePartition(t)
		o.produce(o.client(), []byte("first"))
		o.startReader()
		o.cluster.ControlKey(kmsg.ListOffsets.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			o.cluster.KeepControl()
			resp := r.ResponseKind().(*kmsg.ListOffsetsResponse)
			resp.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: o.at.Topic,
				Partitions: []kmsg.ListOffsetsResponseTopicPartition{{ErrorCode: kerr.CorruptMessage.Code}}}}
			return resp, nil, r.(*kmsg.ListOffsetsRequest).Topics[0].Partitions[0].Timestamp >= 0
		})
		later := AtTime(time.Now().Add(time.Hour).UnixMilli())
		if got, err := o.kafka.Offset(t.Context(), later, o.at, window.NoEpoch); got != 0 || err != nil {
			t.Errorf("got offset %d and %v, want the first offset", got, err)
		}
	})
}

// The first of three batches is damaged. Its offsets are reported, and the other batches are read.
func TestDamagedHeaderCostsOnlyItsBatch(t *testing.T) {
	const magicAt, lastDeltaAt = 16, 23
	for name, damage := range map[string]func([]byte){
		"format":      func(b []byte) { b[magicAt] = 66 },
		"last offset": func(b []byte) { binary.BigEndian.PutUint32(b[lastDeltaAt:], 66) },
	} {
		synctest.Test(t, func(t *testing.T) {
			o := newOnePartition(t)
			for range 3 {
				o.produce(o.client(), []byte("sum"))
			}
			o.startReader()
			single := o.kafka.Reader.Requests(o.at)
			_, leader, err := single.Locate(t.Context(), 0, window.NoEpoch)
			o.must(err)
			stored, err := single.Fetch(t.Context(), leader, 0, minStretch)
			o.must(err)
			first, _ := recordbatch.Cut(stored.RecordBatches)
			damage(first)
			// Kafka begins its answer with the first batch whose header reaches the offset.
			o.cluster.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
				o.cluster.KeepControl()
				resp := r.ResponseKind().(*kmsg.FetchResponse)
				resp.Topics = []kmsg.FetchResponseTopic{{Partitions: []kmsg.FetchResponseTopicPartition{*stored}}}
				asked := r.(*kmsg.FetchRequest).Topics[0].Partitions[0].FetchOffset
				return resp, nil, asked <= int64(binary.BigEndian.Uint32(first[lastDeltaAt:]))
			})
			f, next, err := single.ReadStretch(t.Context(), leader, 0, minStretch, o.kafka.Reader.Memory)
			if err != nil || next != 1 || f.Unreadable == nil || f.Unreadable.Intact {
				t.Errorf("%s: got %+v up to %d, %v; want a damaged batch up to 1", name, f.Unreadable, next, err)
			}
			if f, _, err = single.ReadStretch(t.Context(), leader, 1, minStretch, o.kafka.Reader.Memory); len(f.Records) != 2 {
				t.Errorf("%s: %d records follow, %v; want 2", name, len(f.Records), err)
			}
		})
	}
}
