package pipeline_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/processor/internal/pipelinetest"
)

// A processor starts while one ingestion partition has no leader. The likes of the other
// partitions must still appear in running counts.
func TestMissingLeaderDelaysOnlyItsPartition(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newTrial(t)
		// Each like has an idempotency key, so that the processor has to read keys back after its restart.
		like := func(key string) {
			record := &kgo.Record{Topic: r.cfg.Topics.Ingestion, Partition: 1, Value: []byte(key),
				Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte(key)}}}
			kafkatest.Produce(t, r.cl, record)
		}
		like("before")
		time.Sleep(time.Minute) // wait until the like is published
		r.stop()
		r.cluster.Fault(kfake.Fault{Keys: []kmsg.Key{kmsg.ListOffsets}, Topic: r.cfg.Topics.Ingestion,
			Partitions: []int32{0}, Err: kerr.NotLeaderForPartition, Count: -1})
		r.cfg.Metrics = prometheus.NewRegistry()
		defer pipelinetest.Start(t, r.cfg)()
		like("after")
		time.Sleep(5 * time.Second)
		if n := pipelinetest.Metrics(t, r.cfg)["likes_running_counts_total"]; n != 1 {
			t.Errorf("%v running counts, want 1", n)
		}
	})
}
