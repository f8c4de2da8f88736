package transaction_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/rand/v2"
	"net"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"

	"distributed-counter/internal/kafka/transaction"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
)

const partitions = 3

var topics = []string{"changelog", "counts"}

// world is a test's cluster of three fake brokers, which run on a simulated clock.
type world struct {
	*testing.T
	cluster *kafkatest.Cluster
	lose    atomic.Int32 // number of answers to a producer that will be lost; each loss closes the connection
	records transaction.Records

	implicit   bool // the brokers can support KIP-890
	downgraded bool // transaction.version was lowered
}

// run runs a test twice: with brokers that support the transactions of
// KIP-890, and with brokers that do not.
func run(t *testing.T, test func(*world)) {
	for name, versions := range map[string]*kversion.Versions{"KIP-890": kversion.Stable(), "3.8": kversion.V3_8_0()} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := &world{T: t, implicit: name == "KIP-890"}
				w.cluster = kafkatest.StartInMemory(t, kfake.Ports(9092, 9093, 9094),
					kfake.SeedTopics(partitions, topics...), kfake.MaxVersions(versions))
				added := false
				w.cluster.ControlKey(kmsg.AddPartitionsToTxn.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
					added = true
					return nil, nil, false
				})
				test(w)
				w.cluster.Close()
				if added != (name == "3.8" || w.downgraded) {
					t.Errorf("AddPartitionsToTxn was sent: %v, want it only for brokers without KIP-890", added)
				}
			})
		})
	}
}

// lossy is a connection that breaks instead of delivering an answer, while world.lose is positive.
type lossy struct {
	net.Conn
	w *world
}

func (c lossy) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if left := c.w.lose.Load(); left > 0 && c.w.lose.CompareAndSwap(left, left-1) {
		return 0, errors.Join(net.ErrClosed, c.Close())
	}
	return n, err
}

func (w *world) fence(opts ...kgo.Opt) *transaction.Producer {
	dial := kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
		conn, err := w.cluster.Net.DialContext(ctx, network, addr)
		return lossy{conn, w}, err
	})
	p, err := transaction.Fence(w.Context(), w.cluster.Client(append(opts, dial)...),
		transaction.Config{ID: "task", Timeout: time.Minute})
	if err != nil {
		w.Fatal(err)
	}
	return p
}

// commit writes the numbers in the range [from, to) to each partition.
// Each batch holds only a few numbers.
func (w *world) commit(p *transaction.Producer, from, to int) error {
	w.records.Reset(time.Now(), func(string) int32 { return 150 })
	for i := from; i < to; i++ {
		for _, topic := range topics {
			for partition := range int32(partitions) {
				w.records.To(topic, partition).Add("key", fmt.Append(nil, i))
			}
		}
	}
	ctx, cancel := context.WithTimeout(w.Context(), 30*time.Second)
	defer cancel()
	return p.Commit(ctx, &w.records)
}

func (w *world) mustCommit(p *transaction.Producer, from, to int) {
	w.Helper()
	if err := w.commit(p, from, to); err != nil {
		w.Fatalf("commit %d to %d: %v", from, to, err)
	}
}

// want checks that each partition has committed the numbers below n, each once and in order. The
// last transaction must have committed.
func (w *world) want(n int) {
	w.Helper()
	cl := w.cluster.Client(kgo.ConsumeTopics(topics...), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	ctx, cancel := context.WithTimeout(w.Context(), 10*time.Second)
	defer cancel()
	var all []*kgo.Record
	for ctx.Err() == nil {
		all = append(all, cl.PollFetches(ctx).Records()...)
	}
	for _, topic := range topics {
		for partition := range int32(partitions) {
			got := slices.DeleteFunc(slices.Clone(all), func(r *kgo.Record) bool {
				return r.Topic != topic || r.Partition != partition
			})
			for i, r := range got {
				if string(r.Value) != strconv.Itoa(i) {
					w.Fatalf("%s/%d: record %d is %s", topic, partition, i, r.Value)
				}
			}
			if len(got) != n {
				w.Fatalf("%s/%d has %d records, want %d", topic, partition, len(got), n)
			}
			if offset, epoch := w.records.To(topic, partition).Last(); offset != got[n-1].Offset || epoch > got[n-1].LeaderEpoch {
				w.Errorf("%s/%d: the last record is at %d in epoch %d, but Last returns %d and %d",
					topic, partition, got[n-1].Offset, got[n-1].LeaderEpoch, offset, epoch)
			}
		}
	}
}

// Lost answers, new leaders, new coordinators and temporary errors do not fail a transaction,
// and no record is written twice.
func TestCommitsOnceThroughFaults(t *testing.T) {
	run(t, func(w *world) {
		random := rand.New(rand.NewPCG(1, 2))
		p, n := w.fence(), 0
		for range 100 {
			refuse := func(key kmsg.Key, errs ...*kerr.Error) {
				w.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{key}, Err: errs[random.IntN(len(errs))], Count: 1 + random.IntN(3)})
			}
			switch random.IntN(6) {
			case 0:
				w.lose.Store(1 + random.Int32N(3))
			case 1: // the records are stored, and the answer to EndTxn is lost
				w.cluster.ControlKey(kmsg.EndTxn.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
					w.cluster.DropControl()
					w.lose.Store(1)
					return nil, nil, false
				})
			case 2:
				w.cluster.ShufflePartitionLeaders()
			case 3:
				w.cluster.RehashCoordinators()
			case 4:
				refuse(kmsg.Produce, kerr.NotEnoughReplicas, kerr.NotEnoughReplicasAfterAppend, kerr.RequestTimedOut,
					kerr.ConcurrentTransactions)
			case 5:
				refuse(kmsg.EndTxn, kerr.CoordinatorNotAvailable, kerr.ConcurrentTransactions)
			}
			more := 1 + random.IntN(20)
			w.mustCommit(p, n, n+more)
			n += more
		}
		w.want(n)
	})
}

func TestFenceEndsTheOldProducer(t *testing.T) {
	run(t, func(w *world) {
		old := w.fence()
		w.mustCommit(old, 0, 5)
		next := w.fence()
		if err := w.commit(old, 100, 105); !errors.Is(err, kerr.ProducerFenced) && !errors.Is(err, kerr.InvalidProducerEpoch) {
			w.Errorf("commit of the old producer: %v, want a fencing error", err)
		}
		w.mustCommit(next, 5, 10)
		w.want(10)
	})
}

// If one partition refuses its records, nothing is committed in any partition, and all later commits of the producer
// fail. Otherwise its next transaction would also commit the records that the other partitions have already accepted.
func TestRefusalFailsTheWholeTransaction(t *testing.T) {
	for _, refusal := range []*kerr.Error{kerr.MessageTooLarge, kerr.TopicAuthorizationFailed, kerr.NotEnoughReplicas} {
		run(t, func(w *world) {
			p := w.fence()
			fault := w.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: "counts", Err: refusal, Count: -1})
			err := w.commit(p, 100, 110)
			if refused, ok := errors.AsType[*transaction.WriteError](err); !ok || refused.Topic != "counts" || !errors.Is(err, refusal) {
				w.Errorf("commit: %v, want a WriteError for the topic counts that wraps %v", err, refusal)
			}
			fault.Remove()
			if err := w.commit(p, 200, 210); err == nil {
				w.Error("a producer has committed after a failed transaction")
			}
			w.mustCommit(w.fence(), 0, 10)
			w.want(10)
		})
	}
}

func TestDeletedTopicFailsTheTransaction(t *testing.T) {
	for _, again := range []bool{false, true} {
		run(t, func(w *world) {
			p, admin := w.fence(), kadm.NewClient(w.cluster.Client())
			w.mustCommit(p, 0, 1)
			_, err := admin.DeleteTopic(w.Context(), "counts")
			if again && err == nil {
				_, err = admin.CreateTopic(w.Context(), partitions, 1, nil, "counts")
			}
			if err != nil {
				w.Fatal(err)
			}
			time.Sleep(time.Minute) // until the metadata is refreshed; writes to old brokers have no topic id
			err = w.commit(p, 1, 2)
			if !errors.Is(err, kerr.UnknownTopicID) && !errors.Is(err, kerr.UnknownTopicOrPartition) ||
				errors.Is(err, context.DeadlineExceeded) {
				w.Errorf("commit: %v, want an unknown-topic error before the deadline", err)
			}
		})
	}
}

type countingHook struct{ records atomic.Int64 }

func (h *countingHook) OnProduceBatchWritten(_ kgo.BrokerMetadata, _ string, _ int32, m kgo.ProduceBatchMetrics) {
	h.records.Add(int64(m.NumRecords))
}

// A producer calls the client's hooks for each batch, so the client's
// metrics include the producer's records.
func TestHooksSeeEachBatch(t *testing.T) {
	run(t, func(w *world) {
		var hook countingHook
		w.mustCommit(w.fence(kgo.WithHooks(&hook)), 0, 10)
		if got, want := hook.records.Load(), int64(10*partitions*len(topics)); got != want {
			w.Errorf("the hook has seen %d records, want %d", got, want)
		}
	})
}

// From time to time, a producer asks an arbitrary broker for the leaders of its partitions.
// If that broker hangs, the producer asks another one.
func TestHangingBrokerDoesNotFailALookUp(t *testing.T) {
	run(t, func(w *world) {
		p := w.fence()
		w.mustCommit(p, 0, 1)
		time.Sleep(time.Minute)
		hung := false
		w.cluster.ControlKey(kmsg.Metadata.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			if !hung {
				hung = true
				w.cluster.SleepControl(func() { time.Sleep(5 * time.Second) })
			}
			return nil, nil, false
		})
		began := time.Now()
		w.mustCommit(p, 1, 2)
		if took := time.Since(began); !hung || took >= 5*time.Second {
			w.Errorf("a look-up hung: %v, want true; the commit took %v, want less than 5s", hung, took)
		}
		w.want(2)
	})
}

// setTransactionVersion sends the request of kafka-features.sh.
func (w *world) setTransactionVersion(level int16) {
	const upgrade, downgrade = 1, 2
	update := kmsg.UpdateFeaturesRequestFeatureUpdate{Feature: "transaction.version", MaxVersionLevel: level, UpgradeType: upgrade}
	if level == 0 {
		update.UpgradeType, w.downgraded = downgrade, true
	}
	req := kmsg.NewPtrUpdateFeaturesRequest()
	req.FeatureUpdates = append(req.FeatureUpdates, update)
	if resp, err := req.RequestWith(w.Context(), w.cluster.Client()); err != nil || resp.ErrorCode != 0 {
		w.Fatalf("set transaction.version to %d: %+v, %v", level, resp, err)
	}
}

// A minute after transaction.version was raised, no transaction uses the old protocol. Until then, no commit fails.
func TestRaisedTransactionVersionEndsTheProducer(t *testing.T) {
	run(t, func(w *world) {
		if w.implicit {
			w.setTransactionVersion(0)
		}
		p := w.fence()
		w.mustCommit(p, 0, 1)
		time.Sleep(time.Hour)
		w.mustCommit(p, 1, 2)
		if !w.implicit {
			return
		}
		w.setTransactionVersion(2)
		time.Sleep(time.Minute)
		w.cluster.ControlKey(kmsg.EndTxn.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			if r.GetVersion() < 5 {
				w.Errorf("EndTxn has version %d after the upgrade", r.GetVersion())
			}
			return nil, nil, false
		})
		if err := w.commit(p, 100, 101); err == nil {
			w.Fatal("the producer from before the upgrade has committed")
		}
		p = w.fence()
		w.mustCommit(p, 2, 3)
		time.Sleep(time.Hour)
		w.mustCommit(p, 3, 4)
		w.want(4)
	})
}

// DUPLICATE_SEQUENCE_NUMBER tells no offset. It fails the transaction, and the next producer writes the records once.
func TestDuplicateSequenceFailsTheTransaction(t *testing.T) {
	run(t, func(w *world) {
		w.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Err: kerr.DuplicateSequenceNumber, Count: 1})
		if err := w.commit(w.fence(), 0, 5); !errors.Is(err, kerr.DuplicateSequenceNumber) {
			w.Errorf("commit: %v, want the broker's answer", err)
		}
		w.mustCommit(w.fence(), 0, 5)
		w.want(5)
	})
}

// The epoch has 16 bits. With KIP-890 each commit takes one, and otherwise each fence. When they run out, the brokers
// give the producer a new id: no commit fails, and the producer of the old id stays fenced.
func TestEpochsRunOut(t *testing.T) {
	race.SkipSlow(t)
	run(t, func(w *world) {
		cl, req := w.cluster.Client(), kmsg.NewPtrInitProducerIDRequest()
		req.TransactionalID, req.TransactionTimeoutMillis = new("task"), 60_000
		for epoch := int16(0); epoch < math.MaxInt16-10; {
			resp, err := req.RequestWith(w.Context(), cl)
			if err != nil || resp.ErrorCode != 0 {
				w.Fatalf("use up an epoch: %+v, %v", resp, err)
			}
			epoch = resp.ProducerEpoch
		}
		ids := make(map[int64]bool)
		w.cluster.ControlKey(kmsg.EndTxn.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			ids[r.(*kmsg.EndTxnRequest).ProducerID] = true
			return nil, nil, false
		})
		old, p := w.fence(), w.fence()
		for i := range 20 {
			if !w.implicit {
				p = w.fence()
			}
			w.mustCommit(p, 3*i, 3*i+3)
		}
		if err := w.commit(old, 100, 101); err == nil {
			w.Error("a fenced producer of the old id has committed")
		}
		w.mustCommit(p, 60, 61)
		w.want(61)
		if w.cluster.Close(); len(ids) != 2 {
			w.Errorf("the commits had %d producer ids, want 2", len(ids))
		}
	})
}
