package partition_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// Likes with old timestamps arrive among current likes. The old likes are counted in the
// total. They are also counted in the open window, where they are marked as late.
func TestBackfillDuringLiveLikes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		cfg.CreateTime = true
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		cl := pipelinetest.Reader(kafka, cfg.Topics.Live, cfg.Topics.Aggregations[0])
		like := func(n int, age time.Duration) {
			t.Helper()
			for range n {
				r := &kgo.Record{Topic: cfg.Topics.Ingestion, Value: []byte("cat"), Timestamp: time.Now().Add(-age)}
				kafkatest.Produce(t, cl, r)
			}
		}
		like(3, 0)
		like(20, 11*time.Hour)
		like(2, 0)
		var running likes.RunningCounts
		var finals []likes.Final
		kafkatest.Poll(t, cl, 90*time.Second, func(r *kgo.Record) {
			if r.Topic == cfg.Topics.Live {
				if now, err := likes.ParseRunningCounts(r.Value); err != nil {
					t.Error(err)
				} else if now.Total >= running.Total {
					running = now
				}
				return
			}
			final, err := likes.ParseFinal(r.Value)
			if err != nil {
				t.Error(err)
			}
			finals = append(finals, final)
		})
		if w := running.Windows[0]; running.Total != 25 || w.Count != 25 || w.InTime() != 5 {
			t.Errorf("running counts %+v, want 25 likes, of which 5 came in time", running)
		}
		if len(finals) != 1 || finals[0].Total != 25 || finals[0].Late != 20 || finals[0].InTime() != 5 {
			t.Errorf("final counts %+v, want one final count with 25 likes, of which 20 came late", finals)
		}
		stop()
	})
}
