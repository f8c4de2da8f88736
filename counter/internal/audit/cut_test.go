package audit

import (
	"encoding/binary"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/record"
	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/testing/kafkatest"
)

// halfOfCommit returns one of the two batches of a commit that covers the first two ingestion offsets.
func halfOfCommit(video string, last bool) *kgo.Record {
	b := []byte("\x02\x00topic of 16 byte")
	for _, n := range []uint64{1000, 0, 1, 0, 2} {
		b = binary.AppendUvarint(b, n)
	}
	if last {
		b[1] = 1
		b = append(b, "\x00another of those\x00\x00"...)
	}
	b = append(append(b, 0, byte(len(video))), video...)
	return &kgo.Record{Value: append(b, 4, 0)} // one like
}

// Another task's transaction begins between the two batches of a commit, so the last stable offset divides that commit.
func TestCutTakesWholeCommits(t *testing.T) {
	const topic = "sums"
	kafka := kafkatest.Start(t, kfake.SeedTopics(1, topic))
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	task := kafka.Client(kgo.TransactionalID("task"), kgo.DefaultProduceTopic(topic))
	other := kafka.Client(kgo.TransactionalID("other"), kgo.DefaultProduceTopic(topic))
	must(task.BeginTransaction())
	must(other.BeginTransaction())
	kafkatest.Produce(t, task, halfOfCommit("cat", false))
	kafkatest.Produce(t, other, &kgo.Record{})
	kafkatest.Produce(t, task, halfOfCommit("dog", true))
	must(task.EndTransaction(t.Context(), kgo.TryCommit))

	cl := kafka.Client()
	cfg := Config{Brokers: kafka.ListenAddrs(), Kafka: kafka.ClientOptions()}
	a := &auditor{cfg, cl, kadm.NewClient(cl), kclient.ListerOf(cl)}
	ranges, err := a.offsets(t.Context(), topic)
	must(err)
	if ranges[0].To != 1 {
		t.Fatalf("the last stable offset is %d, want 1", ranges[0].To)
	}
	must(other.EndTransaction(t.Context(), kgo.TryAbort))

	c := &cut{owners: []owner{{pos: record.Position{Published: record.Never, Frontier: record.Never}}}}
	var open []string
	must(a.fold(t.Context(), c, 0, ranges[0], func(d *record.Delta, _ int64) { open = append(open, d.Video) }))
	if next := c.summed("cat", 0); next != 2 || !slices.Equal(open, []string{"cat", "dog"}) {
		t.Errorf("the likes of %q are open, and those before offset %d are summed; want cat and dog, and 2", open, next)
	}
}
