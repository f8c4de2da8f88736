package transactions

import (
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
)

// A transaction can stay open in a partition although its coordinator considers it
// complete. Fencing does not end such a transaction, so Abort must write the end marker itself.
func TestAbortHangingTransaction(t *testing.T) {
	topics := likes.DefaultTopics()
	kafka := kafkatest.Start(t, kfake.SeedTopics(2, topics.Ingestion))
	cl := kafka.Client(kgo.TransactionalID("x"), kgo.DefaultProduceTopic(topics.Ingestion))
	if err := cl.BeginTransaction(); err != nil {
		t.Fatal(err)
	}
	kafkatest.Produce(t, cl, &kgo.Record{Value: []byte("cat")})
	kafka.ControlKey(int16(kmsg.InitProducerID), func(req kmsg.Request) (kmsg.Response, error, bool) {
		return req.ResponseKind(), nil, true
	})
	f, err := cluster.Open(cluster.Config{Brokers: kafka.ListenAddrs(), Topics: topics, TransactionTimeout: time.Minute})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	open, err := List(t.Context(), f)
	if err != nil || len(open) != 1 || open[0].ID != "x" || TooLong(&open[0], time.Minute, time.Now()) {
		t.Fatalf("got open transactions %+v, %v; want one with the ID x, for which TooLong is false", open, err)
	}
	if err := Abort(t.Context(), f, &open[0]); err != nil {
		t.Fatal(err)
	}
	// The end marker makes the records after the transaction readable.
	admin, at := kadm.NewClient(cl), open[0].Partitions[0]
	end, err := admin.ListEndOffsets(t.Context(), at.Topic)
	if err != nil {
		t.Fatal(err)
	}
	stable, err := admin.ListCommittedOffsets(t.Context(), at.Topic)
	if err != nil {
		t.Fatal(err)
	}
	want, _ := end.Lookup(at.Topic, at.Partition)
	if got, _ := stable.Lookup(at.Topic, at.Partition); got.Offset != want.Offset || want.Offset != 2 {
		t.Errorf("the last stable offset is %d and the end offset is %d, want 2 for both", got.Offset, want.Offset)
	}
}
