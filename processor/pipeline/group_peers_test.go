package pipeline_test

import (
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/internal/kafkatest"
	"distributed-counter/processor/pipeline"
)

// Two processors with the default COUNTER_PEER_ADDR are connected to each other: each
// would notice the other's death at once.
func TestProcessorsAreConnected(t *testing.T) {
	first := processor(t, kafkatest.Start(t))
	first.PeerAddr = ":0"
	second := first
	second.Stores, second.Metrics = new(disks), prometheus.NewRegistry()
	defer start(t, first)()
	defer start(t, second)()
	connected := func(cfg pipeline.Config) bool { return counters(t, cfg)["likes_connected_peers"] == 1 }
	for end := time.Now().Add(time.Minute); !connected(first) || !connected(second); time.Sleep(10 * time.Millisecond) {
		if time.Now().After(end) {
			t.Fatal("the processors are not connected within a minute")
		}
	}
}
