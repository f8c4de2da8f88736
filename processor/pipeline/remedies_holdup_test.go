package pipeline_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/admin"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
	holdups "distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/state"
)

// holdUps has the cases of TestRemediesForHoldUps.
var holdUps = []struct {
	cause  string
	remedy string                        // the text of the remedy in the log
	begin  func(*repair) (follow func()) // begins the hold-up, and returns a function that applies the remedy
}{
	{"open transaction", "wait for it", func(r *repair) func() {
		stranger := r.NewClient(kgo.TransactionalID("stranger"), kgo.TransactionTimeout(45*time.Second))
		defer stranger.Close()
		if err := stranger.BeginTransaction(); err != nil {
			r.T.Fatal(err)
		}
		kafkatest.Produce(r.T, stranger, &kgo.Record{Topic: r.Cfg.Topics.Ingestion, Value: []byte("cat")})
		return func() {}
	}},
	{"no leader", "start the brokers that hold the partition", func(r *repair) func() {
		return r.fault(kmsg.ListOffsets, kfake.Fault{Topic: r.Cfg.Topics.Ingestion, Partitions: []int32{0}, Err: kerr.LeaderNotAvailable})
	}},
	{"broker unreachable", "check the network and the firewall", func(r *repair) func() {
		r.Stop()
		if _, _, err := r.Kafka.AddNode(1, 9093); err != nil {
			r.T.Fatal(err)
		}
		var open atomic.Bool
		r.Cfg.Client = []kgo.Opt{kgo.Dialer(func(ctx context.Context, network, addr string) (net.Conn, error) {
			if strings.HasSuffix(addr, ":9093") && !open.Load() {
				wait.Sleep(ctx, 50*time.Millisecond)
				return nil, &net.OpError{Op: "dial", Err: errors.New("refused by a firewall")}
			}
			return r.Kafka.Net.DialContext(ctx, network, addr)
		})}
		r.Start()
		return func() { open.Store(true) }
	}},
	{"topic missing", "the processors create it again", func(r *repair) func() {
		r.DeleteTopic(r.Cfg.Topics.Live)
		return func() {}
	}},
	{"permission", "grant this user the missing permission", func(r *repair) func() {
		return r.fault(kmsg.Produce, kfake.Fault{Topic: r.Cfg.Topics.Repartition, Err: kerr.TopicAuthorizationFailed})
	}},
	{"throttled", "raise the quota", func(r *repair) func() { return r.answer(kmsg.Produce, overQuota) }},
	{"disk full", "delete files", func(r *repair) func() {
		free := r.guardDisk(10, 100)
		return func() { free.Store(1000 << 20) }
	}},
	{"disk full", "lower COUNTER_DISK_RESERVE_MIB", func(r *repair) func() {
		stores := r.Cfg.Stores
		r.guardDisk(10, 100)
		return func() { r.Cfg.Stores = stores; r.guardDisk(10, 5) }
	}},
	{"data missing", "is damaged…Rebuild topics from the stores", damaged(likes.DefaultTopics().Repartition)},
	{"data missing", "is damaged…Rebuild topics from the stores", damaged(likes.DefaultTopics().Positions)},
	{"data missing", "is damaged…Rebuild topics from the stores", func(r *repair) func() {
		// Put the current stores aside, let the processor count another like with new stores, and then put the
		// old stores back. The old stores have not applied the changelog batch that will be damaged, so the
		// processor has to read that batch.
		r.Stop()
		older := r.Cfg.Stores
		r.Cfg.Stores = new(pipelinetest.Disks)
		r.Start()
		r.like(1)
		time.Sleep(20 * time.Second)
		r.Cfg.Stores = older
		return damaged(r.Cfg.Topics.Changelog)(r)
	}},
	{"data missing", "start the version that wrote it", func(r *repair) func() {
		// This case changes a record so that it seems to come from a later version. The remedy is to start that
		// version, but the case undoes the change instead. The tests of package standalone build a real later version.
		r.Stop()
		undo := r.changeBatch(r.Cfg.Topics.Repartition, r.PartitionOf("cat"), laterVersion(r.T))
		r.Start()
		return func() { r.Stop(); undo(); r.Start() }
	}},
	{"keys full", "repair the disk", func(r *repair) func() {
		dir := r.tooManyKeys()
		return func() {
			if err := os.Mkdir(dir, 0o755); err != nil {
				r.T.Fatal(err)
			}
		}
	}},
	{"keys full", "raise COUNTER_DEDUPE_MIB", func(r *repair) func() {
		r.tooManyKeys()
		return func() { r.Cfg.Keys.Most = 1 << 20; r.restart() }
	}},
	{"memory full", "raise COUNTER_MEMORY_MIB", func(r *repair) func() {
		return r.tooManyVideos(func() { r.Cfg.Memory.Videos *= 3; r.restart() })
	}},
	{"memory full", "add processors", func(r *repair) func() {
		return r.tooManyVideos(func() { r.addProcessor(); r.addProcessor() })
	}},
	{"ingestion partition", "run counter status to see which processor sums that partition", func(r *repair) func() {
		return r.fault(kmsg.Produce, kfake.Fault{Topic: r.Cfg.Topics.Repartition, Err: kerr.NotEnoughReplicas})
	}},
	{"other", "context deadline exceeded", func(r *repair) func() {
		return r.fault(kmsg.Produce, kfake.Fault{Topic: r.Cfg.Topics.Repartition, Err: kerr.NotEnoughReplicas})
	}},
	{"other", "Kafka does not answer: look at the brokers", func(r *repair) func() {
		l := &pipelinetest.Link{VirtualNetwork: r.Kafka.Net, Request: time.Millisecond}
		r.Cfg.Client = l.Options()
		r.restart()
		l.Hangs.Store(true)
		return func() { l.Hangs.Store(false) }
	}},
}

// This test causes each hold-up and sends likes. It waits until the metric names the cause, and until the log contains
// the remedy. Then it follows the remedy, and checks that each like is counted once.
func TestRemediesForHoldUps(t *testing.T) {
	race.SkipSlow(t)
	for _, tc := range holdUps {
		t.Run(tc.cause+", "+tc.remedy, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRepair(pipelinetest.NewStorage(t))
				tasks := func() float64 {
					return pipelinetest.HeldUp(t, r.Cfg, "partition", tc.cause) + pipelinetest.HeldUp(t, r.Cfg, "count", tc.cause)
				}
				follow := tc.begin(r)
				r.like(2)
				r.await("the metric names the cause, and the processor is not ready", func() bool { return tasks() > 0 && !r.health.Ready() })
				r.line(tc.remedy)
				follow()
				r.recount()
				if tasks() > 0 {
					t.Errorf("%v tasks are still held up after the remedy", tasks())
				}
			})
		})
	}
}

// Each cause that the metric can name has a case in TestRemediesForHoldUps.
func TestEachHoldUpHasATest(t *testing.T) {
	var tested []string
	for _, tc := range holdUps {
		tested = append(tested, tc.cause)
	}
	slices.Sort(tested)
	if diff := cmp.Diff(slices.Sorted(slices.Values(holdups.Causes)), slices.Compact(tested)); diff != "" {
		t.Errorf("the metric's causes (-) differ from the cases of the test (+):\n%s", diff)
	}
}

// overQuota answers a processor's Produce request as a broker does when it delays the request because of a quota. kfake
// has no quotas.
func overQuota(r kmsg.Request) kmsg.Response {
	req := r.(*kmsg.ProduceRequest)
	if req.TransactionID == nil { // the test's own likes
		return nil
	}
	resp := req.ResponseKind().(*kmsg.ProduceResponse)
	resp.ThrottleMillis = 15_000
	for _, t := range req.Topics {
		topic := kmsg.ProduceResponseTopic{Topic: t.Topic, TopicID: t.TopicID}
		for _, p := range t.Partitions {
			partition := kmsg.NewProduceResponseTopicPartition()
			partition.Partition, partition.ErrorCode = p.Partition, kerr.RequestTimedOut.Code
			topic.Partitions = append(topic.Partitions, partition)
		}
		resp.Topics = append(resp.Topics, topic)
	}
	return resp
}

// guardDisk restarts the processor on a disk with the given free space and reserve, both in MiB. It returns the
// variable that holds the number of free bytes, so that the test can change that number.
func (r *repair) guardDisk(free, reserve uint64) *atomic.Uint64 {
	bytes := new(atomic.Uint64)
	bytes.Store(free << 20)
	guard := state.NewGuard(state.GuardConfig{Dir: "data", Reserve: reserve << 20, Free: func(string) (uint64, error) { return bytes.Load(), nil },
		Check: new(admin.Health).Check("disk"), Metrics: prometheus.NewRegistry(), Log: r.Cfg.Log})
	r.Cfg.Stores, r.Cfg.Space = guard.Stores(r.Cfg.Stores), guard.Err
	r.restart()
	return bytes
}

// damaged returns a function that damages the newest records of a topic. Kafka has
// no other copy of these records, so the remedy is to delete the topic.
func damaged(topic string) func(*repair) func() {
	return func(r *repair) func() {
		r.Stop()
		r.changeBatch(topic, r.PartitionOf("cat"), flipBit)
		r.Start()
		return func() { r.DeleteTopic(topic) }
	}
}

// tooManyKeys sends more keys than fit into memory, each twice. It returns the folder for keys, which is missing.
func (r *repair) tooManyKeys() string {
	dir := filepath.Join(r.T.TempDir(), "missing")
	r.Cfg.Keys.Most, r.Cfg.Keys.Disk = 2, state.KeyDisk(dir, nil)
	r.restart()
	r.ManyKeys()
	for range r.ManyKeys() {
		r.sent++
	}
	return dir
}

// tooManyVideos sends likes until the test ends. Each pane gets more videos than fit into a processor's
// memory. The returned function applies the remedy by calling the argument follow, and checks that the
// processor then has enough memory.
func (r *repair) tooManyVideos(follow func()) func() {
	const videos = 300
	r.Cfg.Memory.Videos = 3 * 1_500
	r.restart()
	go func() {
		for i := 0; r.T.Context().Err() == nil; time.Sleep(time.Second) {
			for range videos / 10 {
				i++
				r.Client.Produce(r.T.Context(), &kgo.Record{Topic: r.Cfg.Topics.Ingestion, Value: fmt.Appendf(nil, "video %d", i%videos)}, nil)
			}
		}
	}()
	r.T.Cleanup(func() { time.Sleep(time.Second) }) // waits until the goroutine above has ended
	return func() {
		follow()
		time.Sleep(30 * time.Second)
		before := pipelinetest.Metrics(r.T, r.Cfg)["likes_parts_total"]
		time.Sleep(20 * time.Second)
		if n := pipelinetest.Metrics(r.T, r.Cfg)["likes_parts_total"] - before; n > 0 {
			r.T.Errorf("after the remedy, the videos were counted in %v more parts, want none", n)
		}
	}
}
