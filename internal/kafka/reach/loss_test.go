package reach_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/outage"
)

// Only a lasting outage is a loss. A connection that an earlier outage has broken is none.
func TestAwaitLoss(t *testing.T) {
	for _, kind := range outage.Kinds {
		synctest.Test(t, func(t *testing.T) {
			kafka := kafkatest.StartInMemory(t)
			network := outage.New(kafka.Net.DialContext)
			defer time.Sleep(time.Second) // a dial may outlive its client
			links, err := reach.Watch(kafka.ClientOptions(kgo.Dialer(network.Dial))...)
			if err != nil {
				t.Fatal(err)
			}
			defer links.Close()
			isLost := func() bool {
				ctx, cancel := context.WithTimeout(t.Context(), 5*time.Second)
				defer cancel()
				return links.AwaitLoss(ctx)
			}

			time.Sleep(time.Second)
			network.Begin(kind)
			network.End()
			if isLost() {
				t.Errorf("%s: Kafka counts as lost after the outage", kind)
			}
			network.Begin(kind)
			if !isLost() {
				t.Errorf("%s: Kafka does not count as lost during the outage", kind)
			}
		})
	}
}
