package pipeline_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/internal/pipelinetest"
)

// Likes arrive after the grace period has ended, so the metric of the alert LikesLate rises. With a longer grace
// period, such likes are on time. Each like is counted once.
func TestRemedyForLateLikes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := pipelinetest.NewStorage(t)
		s.Cfg.CreateTime = true
		r := newRepair(s)
		const delay = 25 * time.Second
		late := func() float64 {
			time.Sleep(2 * delay)
			before := pipelinetest.Metrics(t, r.Cfg)["likes_late_total"]
			r.Produce(&kgo.Record{Topic: r.Cfg.Topics.Ingestion, Value: []byte("cat"), Timestamp: time.Now().Add(-delay)})
			r.sent++
			time.Sleep(2 * delay)
			return pipelinetest.Metrics(t, r.Cfg)["likes_late_total"] - before
		}
		if n := late(); n != 1 {
			t.Fatalf("%v likes are late, want 1", n)
		}
		r.Cfg.Grace = delay + 5*time.Second
		r.restart()
		if n := late(); n != 0 {
			t.Errorf("%v likes are late after the remedy, want none", n)
		}
		r.recount()
	})
}
