package count_test

import (
	"testing"
	"testing/synctest"
	"time"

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
