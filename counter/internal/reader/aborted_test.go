package reader

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
)

// The range takes several fetches, so the first, which has the aborted record, is full.
func TestAbortedRecordsInAFullFetch(t *testing.T) {
	const topic, records = "pairs", 8
	kafka := kafkatest.Start(t, kfake.SeedTopics(1, topic))
	crashing := kafka.Client(kgo.TransactionalID("task"), kgo.DefaultProduceTopic(topic))
	if err := crashing.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	kafkatest.Produce(t, crashing, kgo.StringRecord("aborted"))
	if err := crashing.EndTransaction(t.Context(), kgo.TryAbort); err != nil {
		t.Fatal(err)
	}
	plain := kafka.Client(kgo.DefaultProduceTopic(topic), kgo.ProducerBatchCompression(kgo.NoCompression()))
	for range records {
		kafkatest.Produce(t, plain, kgo.SliceRecord(make([]byte, 100<<10)))
	}

	read, all := 0, Range{Topic: topic, To: 2 + records} // the marker has an offset too
	err := All(t.Context(), kafka.ClientOptions(), kafka.ListenAddrs(), all, func(*kgo.Record) error {
		read++
		return nil
	})
	if err != nil || read != records {
		t.Errorf("got %d records and the error %v, want the %d committed ones", read, err, records)
	}
}
