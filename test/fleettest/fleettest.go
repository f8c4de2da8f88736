// Package fleettest runs whole processors inside a test's process.
//
// A [Fleet] has its Kafka on an in-memory network, for tests under fake time; their TestMain calls faketime.Main.
// [RunProcessor] wires a processor from settings, as its main function does. Package stacktest adds the API, the
// gateway and the embedded broker.
package fleettest

import (
	"context"
	"log/slog"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"golang.org/x/sync/errgroup"

	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// Fleet is a Kafka, and the configuration of the next processor that starts on it.
type Fleet struct {
	*testing.T
	Kafka  *kafkatest.Cluster
	Cfg    pipeline.Config
	Client *kgo.Client // writes each record to the partition that the record names
}

// New starts a Kafka on an in-memory network, but no processor yet. Warnings go to the test's output.
func New(t *testing.T, opts ...kfake.Opt) *Fleet {
	t.Helper()
	kafka := kafkatest.StartInMemory(t, opts...)
	return &Fleet{T: t, Kafka: kafka, Cfg: Config(kafka, Warnings(t)),
		Client: kafka.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()))}
}

// Must ends the test if there is an error.
func (f *Fleet) Must(err error) {
	f.Helper()
	if err != nil {
		f.Fatal(err)
	}
}

// Produce writes records, and ends the test unless Kafka accepts all of them.
func (f *Fleet) Produce(records ...*kgo.Record) {
	f.Helper()
	kafkatest.Produce(f.T, f.Client, records...)
}

// Next returns the configuration for one more processor, since no two can register their metrics in one registry.
func (f *Fleet) Next() pipeline.Config {
	cfg := f.Cfg
	cfg.Metrics = prometheus.NewRegistry()
	return cfg
}

// Memory is enough for a test that is not about memory.
var Memory = pipeline.Memory{
	Fetches: 128 << 20, Fetch: 1 << 20, KeyFetch: 1 << 20, Transaction: 32 << 20, Sums: window.MaxSum,
	ViewerFetches: 32 << 20, ViewerTransaction: 2 << 20,
}

// Config returns the configuration of a processor with three partitions and empty stores.
func Config(kafka *kafkatest.Cluster, log *slog.Logger) pipeline.Config {
	return pipeline.Config{
		Brokers: kafka.ListenAddrs(), Group: "g", Topics: likes.DefaultTopics(),
		Pane: time.Minute, CommitInterval: 100 * time.Millisecond,
		IngestionPartitions: 3, RepartitionPartitions: 3, OutputPartitions: [3]int{1, 1, 1}, Replication: 1,
		IngestionRetention: 24 * time.Hour, Grace: 5 * time.Second, IdleAfter: 2 * time.Second,
		LiveInterval: 100 * time.Millisecond, LiveBudget: 5000,
		Uncompressed: true, Client: kafka.ClientOptions(),
		Keys: window.KeyConfig{Window: 10 * time.Minute, Most: 1 << 20}, Memory: Memory,
		Stores: new(Disks), Metrics: prometheus.NewRegistry(), Health: new(Health), Log: log,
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

// RunProcessor runs a processor with the given settings, and the function beside in the same process. It returns when
// ctx has ended, or one of the two has failed. The settings must keep the state in memory.
func RunProcessor(ctx context.Context, s settings.Settings, log *slog.Logger,
	beside func(context.Context, *process.Process) error,
) error {
	p, err := process.Start(s, log)
	if err != nil {
		return err
	}
	return p.Run(ctx, func(ctx context.Context) error {
		dir, err := state.OpenDir(s.DataDir, pipeline.StoreConfig(s, pipeline.Engine{}))
		if err != nil {
			return err
		}
		defer func() { _ = dir.Close() }() // the stores are in memory
		cfg := pipeline.ConfigFrom(p, dir, nil, pipeline.Engine{})
		p.Opened()
		parts, ctx := errgroup.WithContext(ctx)
		parts.Go(func() error { return pipeline.Run(ctx, cfg) })
		parts.Go(func() error { return beside(ctx, p) })
		return parts.Wait()
	})
}
