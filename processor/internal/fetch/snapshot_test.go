package fetch

import (
	"io"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/processor/internal/health"
)

// A broker that does not answer must not hide the offsets of the other brokers' partitions.
func TestSnapshotHasWhatSomeBrokerAnswers(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const brokers = 2
		o := &onePartition{T: t, at: health.TopicPartition{Topic: "sums"}}
		o.cluster = kafkatest.StartInMemory(t, kfake.NumBrokers(brokers), kfake.Ports(9092, 9093),
			kfake.SeedTopics(brokers, o.at.Topic))
		for p := range int32(brokers) {
			o.must(o.cluster.MoveTopicPartition(o.at.Topic, p, p))
		}
		o.startReader()
		var answering atomic.Int32 // the brokers below this number
		o.cluster.ControlKey(kmsg.ListOffsets.Int16(), func(kmsg.Request) (kmsg.Response, error, bool) {
			o.cluster.KeepControl()
			if o.cluster.CurrentNode() < answering.Load() {
				return nil, nil, false
			}
			return nil, io.EOF, true
		})
		for n := int32(brokers); n >= 0; n-- {
			answering.Store(n)
			snapshot, err := o.kafka.Snapshot(t.Context(), o.at.Topic)
			if (err != nil) != (n == 0) {
				t.Errorf("%d brokers answer: got error %v", n, err)
			}
			for p := range int32(brokers) {
				if _, known := health.OffsetOf(snapshot.Ends, o.at.Topic, p); known != (p < n) {
					t.Errorf("%d brokers answer: the end of partition %d is known: %t", n, p, known)
				}
			}
		}
	})
}
