package count

import (
	"time"

	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// timedStore is a store whose look-ups show in the metrics.
type timedStore struct {
	state.Store
	lookUps health.LookUps
}

// Videos implements [window.Table].
func (s timedStore) Videos(ids []string, videos []window.Video) error {
	defer s.lookUps.Note(len(ids), time.Now())
	return s.Store.Videos(ids, videos)
}
