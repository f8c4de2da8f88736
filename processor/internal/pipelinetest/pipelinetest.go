// Package pipelinetest runs whole processors on kfake under fake time, for the tests of package pipeline and of the
// packages that it wires. Those packages import it from external test packages, and their TestMain calls faketime.Main.
package pipelinetest

import (
	"context"
	"fmt"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"distributed-counter/internal/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// New starts a Kafka on an in-memory network, and returns it with the configuration of a processor that uses it.
func New(t *testing.T, opts ...kfake.Opt) (pipeline.Config, *kafkatest.Cluster) {
	t.Helper()
	kafka := kafkatest.StartInMemory(t, opts...)
	return Config(t, kafka), kafka
}

// Config returns the configuration of a processor with three partitions. If
// the test fails, the processor's log is printed.
func Config(t *testing.T, kafka *kafkatest.Cluster) pipeline.Config {
	log := new(Log)
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the log of %s:\n%s", t.Name(), log.All())
		}
	})
	return pipeline.Config{
		Brokers: kafka.ListenAddrs(), Client: kafka.ClientOptions(), Group: "g", Topics: likes.DefaultTopics(),
		IngestionPartitions: 3, RepartitionPartitions: 3, OutputPartitions: [3]int{1, 1, 1}, Replication: 1,
		IngestionRetention: 24 * time.Hour, Pane: time.Minute, Grace: 5 * time.Second, IdleAfter: 2 * time.Second,
		CommitInterval: 100 * time.Millisecond, LiveInterval: 100 * time.Millisecond, LiveBudget: 5000,
		Keys:   window.KeyConfig{Window: 10 * time.Minute, Most: 1 << 20},
		Stores: new(Disks), Metrics: prometheus.NewRegistry(), Health: new(Health),
		Log: slog.New(slog.NewTextHandler(log, &slog.HandlerOptions{Level: slog.LevelDebug})),
	}
}

// Start runs a processor until stop is called or the test ends. The test fails if the processor ends by itself.
func Start(t *testing.T, cfg pipeline.Config) (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- pipeline.Run(ctx, cfg) }()
	stop = sync.OnceFunc(func() {
		early := len(done) > 0
		cancel()
		if err := <-done; early || err != nil {
			t.Errorf("the processor ended with error %v; before it was stopped: %v", err, early)
		}
	})
	t.Cleanup(stop)
	return stop
}

// RunFor runs a processor until it ends by itself, or for at most the given time.
func RunFor(t *testing.T, cfg pipeline.Config, d time.Duration) error {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	return pipeline.Run(ctx, cfg)
}

// Disks holds the stores of one process, in memory.
type Disks [3]state.Disk

func (d *Disks) Open(p int) (state.Store, error) { return d[p].Open() }
func (d *Disks) Destroy(p int) error             { return d[p].Destroy() }
func (d *Disks) Partitions() ([]int, error)      { return nil, nil }

// Reader returns a client that reads topics from their start, and writes each record
// to the partition in the record's field Partition.
func Reader(kafka *kafkatest.Cluster, topics ...string) *kgo.Client {
	return kafka.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0),
		kgo.ConsumeTopics(topics...), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kgo.DisableFetchCRCValidation())
}

// Login returns the option to log in as a user whose password is its name.
func Login(name string) kgo.Opt {
	return kgo.SASL(plain.Auth{User: name, Pass: name}.AsMechanism())
}

// TopicConfig returns the settings of a topic, given as keys and values in turn.
func TopicConfig(pairs ...string) map[string]*string {
	config := make(map[string]*string)
	for i := 0; i < len(pairs); i += 2 {
		config[pairs[i]] = &pairs[i+1]
	}
	return config
}

// LikeAll sends a like for each of the given number of videos, at the beginning
// of a minute.
func LikeAll(t *testing.T, cfg pipeline.Config, cl *kgo.Client, videos int) {
	t.Helper()
	time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute)))
	for i := range videos {
		video := fmt.Appendf(nil, "a video with a long name, %d", i)
		cl.Produce(t.Context(), &kgo.Record{Topic: cfg.Topics.Ingestion, Value: video}, nil)
	}
	if err := cl.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
}
