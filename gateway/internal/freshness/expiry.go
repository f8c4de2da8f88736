package freshness

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/expiry"
	"distributed-counter/internal/wait"
)

const expiryEvery = 30 * time.Second

// WatchExpiry measures how long Kafka keeps the likes and intents that wait, until ctx is done. Gateways do that,
// because it matters most while no processor runs.
func (m *Monitor) WatchExpiry(ctx context.Context, kafka *kadm.Client) {
	for m.cfg.Group != "" && wait.Sleep(ctx, expiryEvery) {
		if !m.cfg.Status.Get().Counts.Stale {
			m.cfg.Expiry.Reset()
			continue
		}
		m.measureExpiry(ctx, kafka, m.cfg.Group, m.cfg.Topics.Ingestion)
		if v := m.cfg.Viewers; v.On {
			m.measureExpiry(ctx, kafka, v.Group, v.Intents)
		}
	}
}

// measureExpiry keeps the last value if Kafka fails or refuses, which [Monitor.Observe] reports.
func (m *Monitor) measureExpiry(ctx context.Context, kafka *kadm.Client, group, topic string) {
	ctx, cancel := context.WithTimeout(ctx, expiryEvery)
	defer cancel()
	committed, err := offsetmeta.Fetch(ctx, kafka, group)
	if err != nil || len(committed[topic]) == 0 {
		return
	}
	switch oldest, err := expiry.Find(ctx, kafka, topic, committed[topic], time.Now().Add(-expiry.Patience)); {
	case err != nil:
	case oldest.Stored.IsZero():
		m.cfg.Expiry.DeleteLabelValues(topic)
	default:
		m.cfg.Expiry.WithLabelValues(topic).Set(float64(oldest.Expires.Unix()))
	}
}
