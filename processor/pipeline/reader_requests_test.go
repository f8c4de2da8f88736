package pipeline

import (
	"context"
	"encoding/binary"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/recordbatch"
	"distributed-counter/processor/window"
)

// onePartition is a worker that only reads, and a cluster with one partition.
type onePartition struct {
	*testing.T
	cluster *kfake.Cluster
	opts    []kgo.Opt
	w       *worker
	at      topicPartition
}

func newOnePartition(t *testing.T) *onePartition {
	o, network := &onePartition{T: t, at: topicPartition{"sums", 0}}, new(kfake.VirtualNetwork)
	var err error
	o.cluster, err = kfake.NewCluster(kfake.Ports(9092), kfake.ListenFn(network.Listen), kfake.SeedTopics(1, o.at.topic))
	o.must(err)
	t.Cleanup(o.cluster.Close)
	o.opts = []kgo.Opt{kgo.SeedBrokers(o.cluster.ListenAddrs()...), kgo.Dialer(network.DialContext)}
	return o
}

func (o *onePartition) must(err error) {
	o.Helper()
	if err != nil {
		o.Fatal(err)
	}
}

func (o *onePartition) client(opts ...kgo.Opt) *kgo.Client {
	cl, err := kgo.NewClient(slices.Concat(o.opts, opts, []kgo.Opt{
		kgo.DefaultProduceTopic(o.at.topic), kgo.ProducerBatchCompression(kgo.NoCompression())})...)
	o.must(err)
	o.Cleanup(cl.Close)
	return cl
}

func (o *onePartition) produce(cl *kgo.Client, value []byte) {
	o.must(cl.ProduceSync(o.Context(), kgo.SliceRecord(value)).FirstErr())
}

func (o *onePartition) elect() { o.must(o.cluster.MoveTopicPartition(o.at.topic, 0, 0)) }

func (o *onePartition) startReader() {
	memory, err := newReaderMemory(64 << 20)
	o.must(err)
	cl := o.client()
	r, err := newReader(cl, memory, Memory{Fetch: 1 << 20, Fetches: 64 << 20}, []string{o.at.topic}, slices.Clone(o.opts))
	o.must(err)
	o.w = &worker{cfg: new(Config), client: cl, admin: kadm.NewClient(cl), reader: r}
	go r.run(o.Context())
	o.Cleanup(func() { <-r.done })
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
		end := o.cluster.PartitionInfo(o.at.topic, 0).HighWatermark

		committed := committedReader{w: o.w, requests: o.w.reader.requests(o.at), epoch: window.NoEpoch}
		for committed.next < end {
			committed.size = 0 // look for the leader again, as after an error
			if _, err := committed.await(t.Context()); err != nil {
				t.Errorf("single requests: %v", err)
				break
			}
		}

		r := o.w.reader
		sub := &subscription{r: r, at: o.at, epoch: window.NoEpoch, ready: make(chan struct{}, 1), room: make(chan struct{}, 1)}
		r.between(func(ctx context.Context) {
			r.subs[o.at] = sub
			r.startAround(ctx, sub, sub.readAround)
		})
		defer sub.close()
		for next := int64(0); next < end; {
			f, err := sub.wait(t.Context())
			if o.must(err); f.err != nil {
				t.Fatalf("the client after single requests: %v", f.err)
			}
			next = f.records[len(f.records)-1].Offset + 1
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
			resp.Topics = []kmsg.ListOffsetsResponseTopic{{Topic: o.at.topic,
				Partitions: []kmsg.ListOffsetsResponseTopicPartition{{LeaderEpoch: answered.Load()}}}}
			return resp, nil, true
		})
		for _, epoch := range []int32{0, 1, 2, window.NoEpoch} {
			answered.Store(epoch)
			l, err := o.w.lookAt(t.Context(), o.at.topic)
			o.must(err)
			for _, offsets := range []kadm.ListedOffsets{l.ends, l.stable} {
				if _, ok := offsetOf(offsets, o.at.topic, 0); ok == (epoch == 0) {
					t.Errorf("a look uses an offset from the leader of epoch %d: %v", epoch, ok)
				}
			}
			if _, _, err := o.w.bounds(t.Context(), o.at.topic, 0); (err != nil) != (epoch == 0) {
				t.Errorf("bounds from the leader of epoch %d: %v", epoch, err)
			}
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
			single := o.w.reader.requests(o.at)
			_, leader, err := single.locate(t.Context(), 0, window.NoEpoch)
			o.must(err)
			stored, err := single.fetch(t.Context(), leader, 0, minStretch)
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
			f, next, err := single.readStretch(t.Context(), leader, 0, minStretch, o.w.reader.memory)
			if err != nil || next != 1 || f.unreadable == nil || f.unreadable.intact {
				t.Errorf("%s: got %+v up to %d, %v; want a damaged batch up to 1", name, f.unreadable, next, err)
			}
			if f, _, err = single.readStretch(t.Context(), leader, 1, minStretch, o.w.reader.memory); len(f.records) != 2 {
				t.Errorf("%s: %d records follow, %v; want 2", name, len(f.records), err)
			}
		})
	}
}
