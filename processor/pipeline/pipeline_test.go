package pipeline_test

import (
	"fmt"
	"log/slog"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafkatest"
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

// broker starts a Kafka on an in-memory network, and returns it with the configuration of a processor that uses it.
func broker(t *testing.T, opts ...kfake.Opt) (pipeline.Config, *kafkatest.Cluster) {
	t.Helper()
	kafka := kafkatest.StartInMemory(t, opts...)
	return processor(t, kafka), kafka
}

// processor returns the configuration of a processor with three partitions. If
// the test fails, the processor's log is printed.
func processor(t *testing.T, kafka *kafkatest.Cluster) pipeline.Config {
	log := new(lines)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the log of %s:\n%s", t.Name(), log.all())
		}
	})
	return pipeline.Config{
		Brokers: kafka.ListenAddrs(), Client: kafka.ClientOptions(), Group: "g", Topics: likes.DefaultTopics(),
		IngestionPartitions: 3, RepartitionPartitions: 3, OutputPartitions: [3]int{1, 1, 1}, Replication: 1,
		IngestionRetention: 24 * time.Hour, Pane: time.Minute, Grace: 5 * time.Second, IdleAfter: 2 * time.Second,
		CommitInterval: 100 * time.Millisecond, LiveInterval: 100 * time.Millisecond, LiveBudget: 5000,
		Keys:   window.KeyConfig{Window: 10 * time.Minute, Most: 1 << 20},
		Stores: new(disks), Metrics: prometheus.NewRegistry(), Health: new(parts),
		Log: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug})),
	}
}

// After a burst of likes, nothing else comes. The running counts include all likes, and
// each window's final count appears once and on time.
func TestLikesBecomeCounts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := broker(t)
		stop := start(t, cfg)
		time.Sleep(10 * time.Second)
		cl := reading(kafka, append(cfg.Topics.Aggregations[:], cfg.Topics.Live)...)
		for i := range 10 {
			kafkatest.Produce(t, cl, &kgo.Record{Topic: cfg.Topics.Ingestion, Value: fmt.Appendf(nil, "cat%d", i%3)})
		}
		total := make(map[likes.VideoID]uint64) // the total in each video's latest running counts
		finals := make(map[string][]uint64)     // by type and video
		kafkatest.Poll(t, cl, 12*time.Minute, func(r *kgo.Record) {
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
		stop()
	})
}
