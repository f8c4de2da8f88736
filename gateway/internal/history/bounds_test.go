package history

import (
	"time"

	"distributed-counter/likes"
)

// SumsIn is like [History.Chart], between any bounds.
func (h *History) SumsIn(zone *time.Location, id likes.VideoID, bounds []time.Time, now time.Time) (Series, error) {
	return h.sumsOf(h.lookUp, zone, id, bounds, now)
}
