package count_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/internal/pipelinetest"
)

// A burst of likes for many videos reaches the gateways no faster than LiveBudget allows, and none is left out.
func TestRunningCountsKeepToTheBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const videos, budget, partitions = 3000, 100, 3
		cfg, kafka := pipelinetest.New(t)
		cfg.LiveBudget = budget
		defer pipelinetest.Start(t, cfg)()
		pipelinetest.LikeAll(t, cfg, kafka.Client(), videos)
		time.Sleep(time.Second)
		// A task has saved up the budget of one second.
		if sent := pipelinetest.Metrics(t, cfg)["likes_running_counts_total"]; sent > 2*budget*partitions {
			t.Errorf("%v running counts in the first second, want at most %d", sent, 2*budget*partitions)
		}
		time.Sleep(videos / budget / partitions * time.Second)
		if sent := pipelinetest.Metrics(t, cfg)["likes_running_counts_total"]; sent != videos {
			t.Errorf("%v running counts in the end, want %d", sent, videos)
		}
	})
}

// A resend goes as fast as the budget allows, however long LiveInterval is.
func TestResendWaitsOnlyForTheBudget(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const videos, budget = 3000, 200
		s := pipelinetest.NewStorage(t)
		s.Cfg.RepartitionPartitions = 1
		s.Start()
		pipelinetest.LikeAll(t, s.Cfg, s.Client, videos)
		time.Sleep(3 * time.Minute) // until all their windows are final
		s.Stop()

		s.DeleteTopic(s.Cfg.Topics.Live)
		s.Cfg.LiveInterval, s.Cfg.LiveBudget = time.Minute, budget
		s.Start()
		defer s.Stop()
		time.Sleep(videos / budget * time.Second)
		var sent []time.Time
		s.Read(s.Cfg.Topics.Live, func(r *kgo.Record) { sent = append(sent, r.Timestamp) })
		if len(sent) != videos {
			t.Fatalf("%d running counts were sent again, want %d", len(sent), videos)
		}
		if took := sent[videos-1].Sub(sent[0]); took < (videos/budget-1)*time.Second {
			t.Errorf("%d running counts in %v, with a budget of %d", videos, took, budget)
		}
	})
}
