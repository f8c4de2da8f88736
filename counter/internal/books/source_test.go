package books

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/testing/faketime"
	"distributed-counter/internal/testing/kafkatest"
)

func TestMain(m *testing.M) { faketime.Main(m) }

var topics = Topics{Ingestion: "likes", Repartition: "sums", Changelog: "changelog"}

// kafka is a broker under fake time, with one partition of each topic.
type kafka struct {
	*testing.T
	cluster *kafkatest.Cluster
	source  Source
}

func withKafka(t *testing.T, test func(*kafka)) {
	synctest.Test(t, func(t *testing.T) {
		c := kafkatest.StartInMemory(t, kfake.SeedTopics(1, topics.Ingestion, topics.Repartition, topics.Changelog))
		test(&kafka{t, c, Source{
			Brokers: c.ListenAddrs(), Kafka: c.ClientOptions(), List: kclient.ListerOf(c.Client()), Topics: topics,
		}})
		time.Sleep(time.Second) // for the answer to a commit that runs beside the test
	})
}

// begin writes a record in a new transaction, which stays open.
func (k *kafka) begin(id string, rec *kgo.Record) *kgo.Client {
	cl := k.cluster.Client(kgo.TransactionalID(id), kgo.TransactionTimeout(10*time.Minute))
	if err := cl.BeginTransaction(); err != nil {
		k.Error(err)
	}
	k.produce(cl, rec)
	return cl
}

func (k *kafka) produce(cl *kgo.Client, rec *kgo.Record) {
	if err := cl.ProduceSync(k.Context(), rec).FirstErr(); err != nil {
		k.Error(err)
	}
}

func (k *kafka) end(cl *kgo.Client, how kgo.TransactionEndTry) {
	if err := cl.EndTransaction(k.Context(), how); err != nil {
		k.Error(err)
	}
}

func TestRangesWaitForOpenTransactions(t *testing.T) {
	withKafka(t, func(k *kafka) {
		open := k.begin("open", &kgo.Record{Topic: topics.Ingestion})
		k.produce(k.cluster.Client(), &kgo.Record{Topic: topics.Ingestion})
		if ranges, err := k.source.RangesCutShort(k.Context(), topics.Ingestion); err != nil || ranges[0].To != 0 {
			k.Errorf("without waiting: got %v, %v; want an end of 0", ranges, err)
		}
		_, err := k.source.Ranges(k.Context(), topics.Ingestion)
		if stuck, ok := errors.AsType[*StuckError](err); !ok || stuck.Topic != topics.Ingestion {
			k.Errorf("got the error %v, want one for a stuck transaction", err)
		}
		time.AfterFunc(20*time.Second, func() { k.end(open, kgo.TryAbort) })
		if ranges, err := k.source.Ranges(k.Context(), topics.Ingestion); err != nil || ranges[0].To != 3 {
			k.Errorf("got %v, %v; want both records and the marker", ranges, err)
		}
	})
}

// The range has lost its position, as if compaction had dropped it after the listing.
func TestLastPositionBeyondTheRange(t *testing.T) {
	withKafka(t, func(k *kafka) {
		cl := k.cluster.Client(kgo.DefaultProduceTopic(topics.Changelog))
		k.produce(cl, kgo.KeyStringRecord("cat", "counts"))
		r, err := k.source.RangeCutShort(k.Context(), topics.Changelog, 0)
		if err != nil {
			k.Fatal(err)
		}
		k.produce(cl, kgo.KeyStringRecord("\x00p", "ours"))
		k.produce(cl, kgo.KeyStringRecord("\x00p", "a stranger's"))
		rec, err := k.source.LastPosition(k.Context(), r, func(value []byte) bool { return string(value) == "ours" })
		if err != nil || rec == nil || rec.Offset != 1 {
			k.Errorf("got %v, %v; want the record at offset 1", rec, err)
		}
	})
}
