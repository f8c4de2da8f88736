package pipeline_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
)

// patient is how long these tests watch a processor: longer than any timeout
// that could make the processor exit.
const patient = 5 * time.Minute

// trial is a processor with a cluster that can fail, and a client that sends
// likes.
type trial struct {
	*testing.T
	cfg     pipeline.Config
	cluster *kafkatest.Cluster
	cl      *kgo.Client
	health  *pipelinetest.Health
	log     *pipelinetest.Log
	away    atomic.Bool // the brokers cannot be reached
	full    atomic.Bool // the disk is full
	stop    func()
}

func newTrial(t *testing.T) *trial {
	t.Helper()
	cfg, kafka := pipelinetest.New(t)
	r := &trial{T: t, cfg: cfg, cluster: kafka, health: new(pipelinetest.Health), log: new(pipelinetest.Log)}
	r.cfg.Hold = r.hold
	r.cfg.Health, r.cfg.Log = r.health, slog.New(slog.NewTextHandler(r.log, &slog.HandlerOptions{Level: slog.LevelInfo}))
	r.cfg.Client = []kgo.Opt{kgo.Dialer(func(ctx context.Context, proto, addr string) (net.Conn, error) {
		if r.away.Load() {
			return nil, errors.New("no route")
		}
		conn, err := kafka.Net.DialContext(ctx, proto, addr)
		return &cutConn{conn, &r.away}, err
	})}
	r.cl = kafka.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	r.stop = pipelinetest.Start(t, r.cfg)
	time.Sleep(15 * time.Second)
	if !r.health.Ready() {
		t.Fatalf("not ready at the beginning: %v", r.health)
	}
	return r
}

// cutConn is a connection that breaks when the brokers go away.
type cutConn struct {
	net.Conn
	away *atomic.Bool
}

func (c *cutConn) Write(b []byte) (int, error) {
	if c.away.Load() {
		_ = c.Close()
		return 0, errors.New("broken")
	}
	return c.Conn.Write(b)
}

// like sends a like to each ingestion partition.
func (r *trial) like() {
	r.Helper()
	for p := range int32(3) {
		kafkatest.Produce(r.T, r.cl, &kgo.Record{Topic: r.cfg.Topics.Ingestion, Partition: p, Value: fmt.Appendf(nil, "video %d", p)})
	}
}

// held watches the processor's health while counting is held up. The processor must
// stop being ready within the given time, and must not become ready again.
// The argument part names the entry of /readyz that must show a reason.
func (r *trial) held(part string, within time.Duration) {
	r.Helper()
	changes, ready := 0, true
	for end, began := time.Now().Add(patient), time.Now(); time.Now().Before(end); time.Sleep(100 * time.Millisecond) {
		now := r.health.Ready()
		if now != ready {
			changes++
		}
		ready = now
		if ready && time.Since(began) > within {
			r.Fatalf("the processor is still ready %v after the fault began", time.Since(began))
		}
	}
	if changes != 1 || r.health.Of(part) == "" {
		r.Errorf("readiness changed %d times, want 1; /readyz shows %q for the part %s, want a reason",
			changes, r.health.Of(part), part)
	}
}

// recovers checks that counting resumes by itself within ten seconds of the end of the fault, and that the
// processor is ready soon after.
func (r *trial) recovers() {
	r.Helper()
	before := pipelinetest.Metrics(r.T, r.cfg)["likes_running_counts_total"]
	r.like()
	time.Sleep(10 * time.Second)
	if n := pipelinetest.Metrics(r.T, r.cfg)["likes_running_counts_total"] - before; n < 3 {
		r.Errorf("%v running counts were published in the 10 s after the fault, want one for each of 3 videos", n)
	}
	time.Sleep(5 * time.Second)
	if !r.health.Ready() {
		r.Errorf("the processor is not ready although the fault has ended: %v", r.health)
	}
	r.stop()
}

// If anything keeps counts from being written, the processor is not ready until the cause has ended. It logs the
// failure once a minute, and pauses between attempts. It does not exit, because another process would have the same
// problem.
func TestWritesThatFailForLong(t *testing.T) {
	race.SkipSlow(t)
	topics := likes.DefaultTopics()
	for _, tc := range []struct{ topic, part string }{
		{topics.Repartition, "partition"}, {topics.Aggregations[0], "count"}, {topics.Changelog, "count"}, {topics.Live, "count"},
	} {
		t.Run(tc.topic, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newTrial(t)
				fault := r.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.Produce}, Topic: tc.topic, Err: kerr.ClusterAuthorizationFailed, Count: -1})
				r.like()
				before := pipelinetest.Metrics(t, r.cfg)["likes_tasks_interrupted_total"]
				r.held(tc.part, 90*time.Second) // a window has to close first
				if n := pipelinetest.Metrics(t, r.cfg)["likes_tasks_interrupted_total"] - before; n > 3*(patient.Seconds()/2+5) {
					t.Errorf("three tasks made %v attempts in %v, want fewer: a task must pause between attempts",
						n, patient)
				}
				if n := r.log.With("task interrupted"); n == 0 || n > 3*7 {
					t.Errorf("%d interruptions were logged in %v, want about one a minute for each of the three tasks",
						n, patient)
				}
				fault.Remove()
				r.recovers()
			})
		})
	}
}

// The brokers are unreachable for a long time. The processor's health and its log show the outage. Counting resumes
// when the brokers are back.
func TestKafkaIsAway(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newTrial(t)
		r.away.Store(true)
		r.held("kafka", 30*time.Second)
		if pipelinetest.Metrics(t, r.cfg)["likes_held_up_tasks"] == 0 {
			t.Error("likes_held_up_tasks is 0 during the outage")
		}
		if n := r.log.With("Kafka does not answer"); n < 4 || n > 6 {
			t.Errorf("%d lines about the outage in %v, want one a minute", n, patient)
		}
		r.away.Store(false)
		r.recovers()
		if n := r.log.With("Kafka answers again"); n != 1 {
			t.Errorf("the log has %d lines with \"Kafka answers again\", want 1", n)
		}
	})
}

// A broker answers, but no coordinator is available for groups or for transactions.
// That happens if most brokers are down. The log names the remedy, again and again.
func TestCoordinatorsAreAway(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		r := newTrial(t)
		fault := r.cluster.Fault(kfake.Fault{Err: kerr.CoordinatorNotAvailable, Count: -1,
			Keys: []kmsg.Key{kmsg.Heartbeat, kmsg.JoinGroup, kmsg.EndTxn, kmsg.InitProducerID}})
		time.Sleep(2 * time.Minute)
		before := r.log.With("look at the brokers")
		time.Sleep(3 * time.Minute)
		if n := r.log.With("look at the brokers") - before; before == 0 || n < 3 || n > 2*4 {
			t.Errorf("the remedy was logged %d times in the first two minutes, and %d times in the next three; "+
				"want once a minute for each stage\n%s",
				before, n, r.log.All())
		}
		fault.Remove()
		r.recovers()
	})
}

// Another program writes into one of our topics and does not end the transaction. Readers of
// committed records cannot read past the open transaction, so nothing is counted.
func TestStrangersOpenTransaction(t *testing.T) {
	race.SkipSlow(t)
	for topic, part := range map[string]string{likes.DefaultTopics().Ingestion: "partition", likes.DefaultTopics().Repartition: "count"} {
		t.Run(topic, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newTrial(t)
				stranger := r.cluster.Client(append(r.cl.Opts(), kgo.TransactionalID("stranger"), kgo.TransactionTimeout(15*time.Minute))...)
				if err := stranger.BeginTransaction(); err != nil {
					t.Fatal(err)
				}
				kafkatest.Produce(t, stranger, &kgo.Record{Topic: topic, Value: []byte("stranger")})
				r.like()
				r.held(part, 30*time.Second)
				c := pipelinetest.Metrics(t, r.cfg)
				if c["likes_unstable_records"] < 2 || c["likes_lag_records"] < 2 {
					t.Errorf("%v records cannot be read, lag %v; want at least 2 each", c["likes_unstable_records"], c["likes_lag_records"])
				}
				if age := c["likes_watermark_age_seconds"]; age < (patient - time.Minute).Seconds() {
					t.Errorf("the ages of all watermarks add up to %v s, want at least %v", age, (patient - time.Minute).Seconds())
				}
				if err := stranger.EndTransaction(t.Context(), kgo.TryAbort); err != nil {
					t.Fatal(err)
				}
				r.recovers()
			})
		})
	}
}

// The ingestion topic gains a partition, but the processor has no permission to add one to the
// topic of positions. Until the permission is granted, the new partition is not counted. The
// other partitions are counted as usual, even after a restart.
func TestGrowthDelaysOnlyItself(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		missing, given := split(permissions(), func(a kfake.ACL) bool { return a.Operation == kmsg.ACLOperationAlter })
		cfg, admin := guarded(t, given)
		health, log := new(pipelinetest.Health), new(pipelinetest.Log)
		cfg.Health, cfg.Log = health, slog.New(slog.NewTextHandler(log, nil))
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		if _, err := kadm.NewClient(admin).UpdatePartitions(t.Context(), 4, cfg.Topics.Ingestion); err != nil {
			t.Fatal(err)
		}
		like := func(video string) {
			t.Helper()
			admin.ForceMetadataRefresh()
			for range 100 {
				kafkatest.Produce(t, admin, &kgo.Record{Topic: cfg.Topics.Ingestion, Value: []byte(video)})
				time.Sleep(100 * time.Millisecond)
			}
		}
		for round := range 2 {
			like(fmt.Sprint("round ", round))
			time.Sleep(patient)
			if health.Ready() || !strings.Contains(health.Of("partition"), "partition 3 ") {
				t.Errorf("round %d: parts that are not ready: %v, want one that names partition 3", round, health)
			}
			if c := pipelinetest.Metrics(t, cfg); c["likes_final_counts_total"] < 2 {
				t.Errorf("round %d: %v final counts, want at least 2", round, c["likes_final_counts_total"])
			}
			stop()
			cfg.Metrics = prometheus.NewRegistry()
			stop = pipelinetest.Start(t, cfg)
		}
		grant(t, admin, missing)
		time.Sleep(20 * time.Second)
		if !health.Ready() || pipelinetest.Metrics(t, cfg)["likes_lag_records"] != 0 {
			t.Errorf("after the permission was granted: health %v, lag %v; want no lag, and all parts ready", health, pipelinetest.Metrics(t, cfg)["likes_lag_records"])
		}
		stop()
	})
}
