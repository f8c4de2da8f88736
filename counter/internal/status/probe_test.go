package status

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/cluster"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/outage"
	"distributed-counter/likes"
)

// Some of the requests go to every broker, also to one that the fleet does not need.
func TestProbeDoesNotWaitForABrokerThatIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		kafka := kafkatest.StartInMemory(t, kfake.NumBrokers(2), kfake.Ports(9092, 9093))
		network := outage.New(kafka.Net.DialContext)
		network.Begin(outage.Refused, kafka.ListenAddrs()[1])
		defer time.Sleep(time.Minute) // for the last dials to end
		c, err := cluster.Open(cluster.Config{
			Brokers: kafka.ListenAddrs()[:1], Kafka: []kgo.Opt{kgo.Dialer(network.Dial)},
			Topics: likes.DefaultTopics(), Group: "group",
		})
		if err != nil {
			t.Fatal(err)
		}
		defer c.Close()
		began := time.Now()
		warnings := Probe(t.Context(), c)
		if took := time.Since(began); took > askWithin || len(warnings) == 0 {
			t.Errorf("got %v after %v, want warnings within %v", warnings, took, askWithin)
		}
	})
}
