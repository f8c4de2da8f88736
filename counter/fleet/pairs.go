package fleet

import (
	"context"

	"distributed-counter/counter/internal/viewers"
)

// ViewerTopics returns the topics of viewers, or nil if the fleet has none.
func (f *Fleet) ViewerTopics(ctx context.Context) (*viewers.Topics, error) {
	return viewers.Find(ctx, viewers.Kafka{
		Brokers: f.cfg.Brokers, Options: f.cfg.Kafka, Admin: f.admin, Pairs: f.cfg.Viewers,
	})
}
