package pipeline_test

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/state"
)

// slowStores opens one store at a time, and slowly. It imitates a start after kill -9,
// when each store is read in full.
type slowStores struct {
	state.Stores
	turn chan struct{}
	each time.Duration
}

func (s *slowStores) Open(partition int) (state.Store, error) {
	s.turn <- struct{}{}
	defer func() { <-s.turn }()
	time.Sleep(s.each)
	return s.Stores.Open(partition)
}

// Reading large stores can take longer than the time after which a task is considered stuck. But reading a store is
// progress, so the processor does not exit. It is not ready while it reads the stores, and it continues to count
// afterwards.
func TestSlowStoresAreNoStall(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		r := newTrial(t)
		r.like()
		time.Sleep(2 * time.Minute)
		r.stop()
		r.cfg.Stores = &slowStores{r.cfg.Stores, make(chan struct{}, 1), 100 * time.Second}
		r.cfg.Metrics = prometheus.NewRegistry()
		r.stop = pipelinetest.Start(t, r.cfg)
		r.like()
		time.Sleep(4 * time.Minute)
		if why := r.health.Of("count"); !strings.Contains(why, "is being restored") {
			t.Errorf("while a store is being read, the health of the COUNT stage is %q, want \"is being restored\"",
				why)
		}
		time.Sleep(2 * time.Minute)
		r.recovers()
	})
}
