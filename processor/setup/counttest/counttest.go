// Package counttest checks that a processor with the given settings counts likes correctly. Tests of other packages
// first apply the remedy that an error message suggests, and then use this package to check that counting works. Those
// tests need not know how a processor is started, or how its counts are read.
package counttest

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/process"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/setup"
	"distributed-counter/processor/state"
	"distributed-counter/settings"
)

const (
	sent     = 3               // the number of likes that Recount sends
	patience = 2 * time.Minute // bounds a whole recount
)

// Recount starts a processor on brokers that have no likes yet, and sends some likes. It
// fails the test unless the final counts include each like exactly once. All clients log in
// with the credentials in the settings.
func Recount(t *testing.T, s settings.Settings, brokers []string) {
	t.Helper()
	s.Brokers, s.Replication, s.Store, s.AdminAddr = brokers, 1, "memory", "127.0.0.1:0"
	s.Pane, s.Grace, s.IdleAfter = 300*time.Millisecond, time.Second, 100*time.Millisecond
	dir, err := state.OpenDir(t.TempDir(), setup.Stores(s))
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = dir.Close() }() // the stores are in memory
	p, err := process.Start(s, slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn})))
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	cfg, ended := setup.Config(p, dir, nil), make(chan error, 1)
	go func() {
		defer cancel()
		ended <- p.Run(ctx, func(ctx context.Context) error { p.Opened(); return pipeline.Run(ctx, cfg) })
	}()
	defer func() {
		cancel()
		if err := <-ended; err != nil {
			t.Errorf("the processor ended with %v, want nil", err)
		}
	}()
	if err := like(ctx, p); err != nil {
		t.Fatalf("cannot send likes: %v", err)
	}
	if sum, total, err := finals(ctx, p); err != nil || sum != sent || total != sent {
		t.Errorf("final counts add up to %d, the total is %d, and the error is %v; want %d", sum, total, err, sent)
	}
}

// like sends the likes. It waits until the processor has created the ingestion topic.
func like(ctx context.Context, p *process.Process) error {
	client, err := kgo.NewClient(slices.Concat(p.Kafka, []kgo.Opt{
		kgo.SeedBrokers(p.Settings.Brokers...), kgo.UnknownTopicRetries(-1), kgo.MetadataMinAge(100 * time.Millisecond),
	})...)
	if err != nil {
		return err
	}
	defer client.Close()
	for range sent {
		record := &kgo.Record{Topic: p.Settings.Topics.Ingestion, Value: []byte("cat")}
		if err := client.ProduceSync(ctx, record).FirstErr(); err != nil {
			return err
		}
	}
	return nil
}

// finals reads the final counts of the shortest window until they include all likes, or ctx is done.
func finals(ctx context.Context, p *process.Process) (sum uint64, total int64, err error) {
	client, err := kgo.NewClient(slices.Concat(p.Kafka, []kgo.Opt{
		kgo.SeedBrokers(p.Settings.Brokers...), kgo.MetadataMinAge(100 * time.Millisecond),
		kgo.ConsumeTopics(p.Settings.Topics.Aggregations[0]), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
	})...)
	if err != nil {
		return 0, 0, err
	}
	defer client.Close()
	for sum < sent && ctx.Err() == nil {
		for _, record := range client.PollFetches(ctx).Records() {
			final, err := likes.ParseFinal(record.Value)
			if err != nil {
				return sum, total, err
			}
			sum, total = sum+final.Count, final.Total
		}
	}
	return sum, total, ctx.Err()
}
