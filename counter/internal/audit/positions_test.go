package audit

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/counter/internal/books"
	"distributed-counter/internal/testing/kafkatest"
)

// Each partition deletes its old positions just as the audit first reads it, and there are more of them than attempts.
func TestKeyLimitsSurviveADeletionInEachPartition(t *testing.T) {
	const topic, partitions = "positions", books.Attempts + 2
	kafka := kafkatest.Start(t, kfake.SeedTopics(partitions, topic))
	cl := kafka.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	for p := range int32(partitions) {
		kafkatest.Produce(t, cl, &kgo.Record{
			Topic: topic, Partition: p, Key: []byte("\x00p"),
			Headers: []kgo.RecordHeader{{Key: keyLimitHeader, Value: []byte("7")}},
		})
	}
	refused := make(map[int32]bool)
	kafka.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
		kafka.KeepControl()
		asked := r.(*kmsg.FetchRequest).Topics
		if len(asked) == 0 || refused[asked[0].Partitions[0].Partition] {
			return nil, nil, false
		}
		partition := kmsg.NewFetchResponseTopicPartition()
		partition.Partition, partition.ErrorCode = asked[0].Partitions[0].Partition, kerr.OffsetOutOfRange.Code
		refused[partition.Partition] = true
		resp := r.ResponseKind().(*kmsg.FetchResponse)
		resp.Topics = []kmsg.FetchResponseTopic{{
			Topic: asked[0].Topic, TopicID: asked[0].TopicID, Partitions: []kmsg.FetchResponseTopicPartition{partition},
		}}
		return resp, nil, true
	})
	cfg := Config{Brokers: kafka.ListenAddrs(), Kafka: kafka.ClientOptions(), Topics: Topics{Positions: topic}}
	a, err := newAuditor(cfg)
	if err != nil {
		t.Fatal(err)
	}
	defer a.close()
	if limits, err := a.keyLimits(t.Context()); err != nil || len(limits) != partitions {
		t.Errorf("got the limits %v and the error %v, want a limit for each of %d partitions", limits, err, partitions)
	}
}
