package stack_test

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
)

// The embedded broker keeps any timestamp that a producer sets. Records stay for the retention after they were
// counted, whatever their dates.
func TestMisdatedRecordsAreTrimmed(t *testing.T) {
	race.SkipShort(t)
	t.Parallel()
	s := small(t, t.TempDir(), append([]string{"COUNTER_EVENT_TIME=create"}, tokens...)...)
	s.IngestionRetention, s.DedupeWindow = 5*time.Second, time.Second // below what the settings allow
	place, _ := startInMemory(t, s)
	cl := kafkatest.NewClient(t, kgo.SeedBrokers(place.Kafka...), kgo.RecordPartitioner(kgo.ManualPartitioner()))
	ingestion, intents := s.Topics.Ingestion, s.Pairs().Intents
	sent := time.Now()
	var last *kgo.Record
	for _, at := range []time.Time{sent.AddDate(0, 0, -2), sent.AddDate(0, 0, -2), sent.AddDate(1, 0, 0), sent} {
		last = &kgo.Record{Topic: ingestion, Value: []byte("cat"), Timestamp: at}
		kafkatest.Produce(t, cl, last, &kgo.Record{Topic: intents, Key: []byte("ann"), Value: []byte("x"), Timestamp: at})
	}
	for deadline := sent.Add(3 * time.Minute); ; time.Sleep(200 * time.Millisecond) {
		starts, err := kadm.NewClient(cl).ListStartOffsets(t.Context(), ingestion, intents)
		likes, handled := starts[ingestion][0].Offset, starts[intents][0].Offset
		if err == nil && max(likes, handled) > 0 && time.Since(sent) < s.IngestionRetention {
			t.Fatalf("%d likes and %d intents are deleted within the retention", likes, handled)
		}
		if likes >= last.Offset && handled >= 4 {
			break
		}
		if time.Now().After(deadline) {
			t.Fatalf("only %d likes and %d intents are deleted; error %v", likes, handled, err)
		}
	}
	read(t, place, all("cat", 4))
}
