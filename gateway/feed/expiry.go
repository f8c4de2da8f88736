package feed

import (
	"context"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/expiry"
	"distributed-counter/internal/wait"
)

const expiryEvery = 30 * time.Second

// watchExpiry measures how long Kafka keeps the likes and intents that wait, until ctx is done. Gateways do that,
// because it matters most while no processor runs.
func (f *Feed) watchExpiry(ctx context.Context, kafka *kadm.Client) {
	for f.cfg.Group != "" && wait.Sleep(ctx, expiryEvery) {
		if !f.State().Stale {
			f.metrics.expiry.Reset()
			continue
		}
		f.measureExpiry(ctx, kafka, f.cfg.Group, f.cfg.Topics.Ingestion)
		if v := f.cfg.Viewers; v.On {
			f.measureExpiry(ctx, kafka, v.Group, v.Intents)
		}
	}
}

// measureExpiry keeps the last value if Kafka fails or refuses, which [Feed.observe] reports.
func (f *Feed) measureExpiry(ctx context.Context, kafka *kadm.Client, group, topic string) {
	ctx, cancel := context.WithTimeout(ctx, expiryEvery)
	defer cancel()
	committed, err := offsetmeta.Fetch(ctx, kafka, group)
	if err != nil || len(committed[topic]) == 0 {
		return
	}
	switch oldest, err := expiry.Find(ctx, kafka, topic, committed[topic], time.Now().Add(-expiry.Patience)); {
	case err != nil:
	case oldest.Stored.IsZero():
		f.metrics.expiry.DeleteLabelValues(topic)
	default:
		f.metrics.expiry.WithLabelValues(topic).Set(float64(oldest.Expires.Unix()))
	}
}
