// Package counttest checks that a processor with the given settings counts likes correctly. Tests of other packages
// first apply the remedy that an error message suggests, and then use this package to check that counting works. Those
// tests need not know how a processor is started, or how its counts are read.
package counttest

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/process"
	"distributed-counter/internal/settings"
	"distributed-counter/likes"
	"distributed-counter/test/fleettest"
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
	s.DataDir = t.TempDir()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	err := fleettest.RunProcessor(ctx, s, fleettest.Warnings(t), func(ctx context.Context, p *process.Process) error {
		defer cancel()
		if err := like(ctx, p); err != nil {
			t.Errorf("cannot send likes: %v", err)
		} else if sum, total, err := finals(ctx, p); err != nil || sum != sent || total != sent {
			t.Errorf("final counts add up to %d, the total is %d, and the error is %v; want %d", sum, total, err, sent)
		}
		return nil
	})
	if err != nil {
		t.Fatalf("the processor ended with %v, want nil", err)
	}
}

// like sends the likes. It waits until the processor has created the ingestion topic.
func like(ctx context.Context, p *process.Process) error {
	client, err := kclient.New(slices.Concat(p.Kafka, []kgo.Opt{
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
	client, err := kclient.New(slices.Concat(p.Kafka, []kgo.Opt{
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
