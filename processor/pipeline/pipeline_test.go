package pipeline_test

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// disks holds the stores of one process, in memory.
type disks [3]state.Disk

func (d *disks) Open(p int) (state.Store, error) { return d[p].Open() }
func (d *disks) Destroy(p int) error             { return d[p].Destroy() }
func (d *disks) Partitions() ([]int, error)      { return nil, nil }

type health struct{}

func (health) Set(part string, err error) {}
func (health) Note(part, note string)     {}

// broker starts a Kafka that is reached over an in-memory network. It returns the configuration of a processor that
// uses this Kafka and has three partitions. Compaction is turned off, because kfake's cleaner may lose the records of
// an open transaction.
func broker(t *testing.T) (pipeline.Config, *kfake.VirtualNetwork) { return brokers(t, 9092) }

// brokers starts a Kafka with a broker per port.
func brokers(t *testing.T, ports ...int) (pipeline.Config, *kfake.VirtualNetwork) {
	return brokersWith(t, nil, ports...)
}

// brokersWith is like brokers, but also takes options for the cluster.
func brokersWith(t *testing.T, opts []kfake.Opt, ports ...int) (pipeline.Config, *kfake.VirtualNetwork) {
	t.Helper()
	_, cfg, net := clusterWith(t, opts, ports...)
	return cfg, net
}

// clusterWith is like brokersWith, and also returns the cluster.
func clusterWith(t *testing.T, opts []kfake.Opt, ports ...int) (*kfake.Cluster, pipeline.Config, *kfake.VirtualNetwork) {
	t.Helper()
	net := new(kfake.VirtualNetwork)
	cluster, err := kfake.NewCluster(append(opts, kfake.NumBrokers(len(ports)), kfake.Ports(ports...), kfake.ListenFn(net.Listen),
		kfake.BrokerConfigs(map[string]string{"log.cleaner.backoff.ms": "999999999999"}))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(cluster.Close)
	return cluster, processor(t, cluster.ListenAddrs(), net), net
}

// processor returns the configuration of a processor with three partitions. If
// the test fails, the processor's log is printed.
func processor(t *testing.T, brokers []string, net *kfake.VirtualNetwork) pipeline.Config {
	log := new(lines)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the log of %s:\n%s", t.Name(), log.all())
		}
	})
	return pipeline.Config{
		Brokers: brokers, Client: []kgo.Opt{kgo.Dialer(net.DialContext)}, Group: "g", Topics: likes.DefaultTopics(),
		IngestionPartitions: 3, RepartitionPartitions: 3, OutputPartitions: [3]int{1, 1, 1}, Replication: 1, IngestionRetention: 24 * time.Hour,
		Pane: time.Minute, Grace: 5 * time.Second, IdleAfter: 2 * time.Second, CommitInterval: 100 * time.Millisecond,
		LiveInterval: 100 * time.Millisecond, LiveBudget: 5000, Keys: window.KeyConfig{Window: 10 * time.Minute, Most: 1 << 20}, Stores: new(disks), Metrics: prometheus.NewRegistry(), Health: health{},
		Log: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug})),
	}
}

// After a burst of likes, nothing else comes. The running counts include all likes, and
// each window's final count appears once and on time.
func TestLikesBecomeCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, net := broker(t)
		ctx, stop := context.WithCancel(context.Background())
		done := make(chan error, 1)
		go func() { done <- pipeline.Run(ctx, cfg) }()
		time.Sleep(10 * time.Second)
		cl, _ := kgo.NewClient(kgo.SeedBrokers(cfg.Brokers...), kgo.Dialer(net.DialContext), kgo.ProducerLinger(0),
			kgo.ConsumeTopics(cfg.Topics.Live, cfg.Topics.Aggregations[0], cfg.Topics.Aggregations[1], cfg.Topics.Aggregations[2]), kgo.ConsumeResetOffset(kgo.NewOffset().AtStart()), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		for i := range 10 {
			if err := cl.ProduceSync(ctx, &kgo.Record{Topic: cfg.Topics.Ingestion, Value: fmt.Appendf(nil, "cat%d", i%3)}).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
		total := make(map[likes.VideoID]uint64) // the total in each video's latest running counts
		finals := make(map[string][]uint64)     // by type and video
		end := time.Now().Add(12 * time.Minute)
		for time.Now().Before(end) {
			pctx, cancel := context.WithDeadline(ctx, end)
			f := cl.PollFetches(pctx)
			cancel()
			f.EachRecord(func(r *kgo.Record) {
				if r.Topic == cfg.Topics.Live {
					l, err := likes.ParseRunningCounts(r.Value)
					if err != nil {
						t.Error(err)
					}
					total[l.Video] = uint64(l.Total)
					return
				}
				f, err := likes.ParseFinal(r.Value)
				if err != nil {
					t.Error(err)
				}
				finals[f.Type+" "+string(f.Video)] = append(finals[f.Type+" "+string(f.Video)], f.Count)
				if late := time.Since(f.End); late < cfg.Grace || late > cfg.Grace+cfg.IdleAfter+2*time.Second {
					t.Errorf("%s came %v after its window's end, want %v to %v",
						r.Value, late, cfg.Grace, cfg.Grace+cfg.IdleAfter+2*time.Second)
				}
			})
		}
		for i, want := range []uint64{4, 3, 3} {
			id := fmt.Sprintf("cat%d", i)
			if got := total[likes.VideoID(id)]; got != want {
				t.Errorf("running total of %s: %d, want %d", id, got, want)
			}
			for _, w := range likes.Windows {
				if got := finals[w.Name+" "+id]; !slices.Equal(got, []uint64{want}) {
					t.Errorf("final %s counts of %s: %v, want a single count of %d", w.Name, id, got, want)
				}
			}
		}
		cl.Close()
		stop()
		if err := <-done; err != nil {
			t.Fatal(err)
		}
	})
}
