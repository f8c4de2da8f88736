// Package contact tells operators whether an API server reaches Kafka, even while nobody sends likes.
package contact

import (
	"context"
	"slices"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/functions/api"
	"distributed-counter/internal/admin"
	"distributed-counter/internal/kafka/follow"
	"distributed-counter/internal/kafka/reach"
)

// Watch keeps a health check and a metric up to date, until ctx ends. The API was made from cfg, which has a
// Registerer. The check is ready from the first login on: a later outage hits all servers alike, so no other one
// would help.
func Watch(ctx context.Context, a *api.API, cfg api.Config, check *admin.Check) {
	up := prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "likes_api_kafka_up", Help: "1 while the brokers that store likes answer. A Lambda has no such metric.",
	})
	cfg.Registerer.MustRegister(up)
	report := func(failed error) {
		if failed != nil {
			up.Set(0)
			check.ReadyWith("Kafka cannot store all likes: " + failed.Error())
			return
		}
		up.Set(1)
		check.Ready()
	}

	a.AwaitLogin(ctx, func(failed error) {
		if failed != nil {
			check.NotReady(failed.Error())
			return
		}
		report(nil)
	})
	links, err := reach.WatchFor("distributed-counter-api", cfg.Brokers, cfg.Kafka)
	if err != nil { // unlikely, since the API has the same options
		report(err)
		return
	}
	defer links.Close()
	topics := []string{cfg.Topic}
	if cfg.Viewers.On {
		topics = append(topics, cfg.Viewers.Intents)
	}
	opts := slices.Concat(cfg.Kafka, links.Options())
	follow.Monitor(ctx, follow.Source{Brokers: cfg.Brokers, Client: opts, Topics: topics}, report)
}
