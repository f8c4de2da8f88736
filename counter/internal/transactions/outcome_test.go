package transactions

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/kafka/markers"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
)

// A transaction with only running counts leaves no trace beside its task's position.
func TestOutcomeOfRunningCounts(t *testing.T) {
	for end, want := range map[kgo.TransactionEndTry]markers.Outcome{
		kgo.TryCommit: markers.Committed, kgo.TryAbort: markers.Aborted,
	} {
		topics := likes.DefaultTopics()
		kafka := kafkatest.Start(t, kfake.SeedTopics(1, topics.Changelog, topics.Live))
		id := topics.Changelog + "/0"
		task := kafka.Client(kgo.TransactionalID(id))
		write := func(topic string, end kgo.TransactionEndTry) *kgo.Record {
			if err := task.BeginTransaction(); err != nil {
				t.Fatal(err)
			}
			r := &kgo.Record{Topic: topic, Key: []byte("cat")}
			kafkatest.Produce(t, task, r)
			if err := task.EndTransaction(t.Context(), end); err != nil {
				t.Fatal(err)
			}
			return r
		}
		write(topics.Changelog, kgo.TryCommit)
		r := write(topics.Live, end)
		// kfake does not say how the last transaction has ended.
		kafka.ControlKey(kmsg.DescribeTransactions.Int16(), func(req kmsg.Request) (kmsg.Response, error, bool) {
			resp := req.ResponseKind().(*kmsg.DescribeTransactionsResponse)
			resp.TransactionStates = []kmsg.DescribeTransactionsResponseTransactionState{{
				TransactionalID: id, ProducerID: r.ProducerID, ProducerEpoch: r.ProducerEpoch + 1,
				State: map[kgo.TransactionEndTry]string{kgo.TryCommit: "CompleteCommit", kgo.TryAbort: "CompleteAbort"}[end],
			}}
			return resp, nil, true
		})

		c, err := cluster.Open(cluster.Config{Brokers: kafka.ListenAddrs(), Topics: topics})
		if err != nil {
			t.Fatal(err)
		}
		got, err := OutcomeOf(t.Context(), c, &Transaction{
			ID: id, Producer: r.ProducerID, Epoch: r.ProducerEpoch, parts: []kadm.DescribedProducer{{Topic: topics.Live}},
		})
		c.Close()
		if got != want {
			t.Errorf("got %q, %v; want %q", got, err, want)
		}
	}
}
