package pipeline_test

import (
	"context"
	"slices"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
	"distributed-counter/test/fleettest"
	"distributed-counter/test/fleettest/drill"
)

func TestOutagesOfKafka(t *testing.T) {
	drill.Run(t, func(s *drill.Site) drill.Program {
		health := new(fleettest.Health)
		cfg := fleettest.Config(s.Kafka, s.Log)
		cfg.Health = health
		cfg.IngestionPartitions, cfg.RepartitionPartitions = drill.Partitions, drill.Partitions
		cfg.CommitInterval, cfg.LiveInterval = time.Second, time.Second // rare commits save CPU
		cfg.PeerAddr = "off"                                            // as do rare heartbeats
		cfg.Keys.Most = 1 << 10
		s.Must(fleettest.RunFor(s.T, cfg, 5*time.Second)) // creates the topics
		s.Spread(s.Topics.Ingestion, s.Topics.Repartition)
		cfg.Brokers, cfg.Client = s.Brokers, s.Options
		return drill.Program{
			Run: func(ctx context.Context) error {
				cfg.Metrics = s.Metrics
				return pipeline.Run(ctx, cfg)
			},
			Like:    func(n int) { s.Produce(n, s.Topics.Ingestion, nil, []byte(drill.Video(n))) },
			Counted: func() []string { return likesInTotals(s) },
			Signs: func() map[string]bool {
				return map[string]bool{"health": !health.Ready(), "LikesHeldUp": s.Gauge("likes_held_up_tasks") > 0}
			},
		}
	})
}

// likesInTotals returns each video as often as its newest total says.
func likesInTotals(s *drill.Site) (videos []string) {
	reader := s.Kafka.Client(kgo.ConsumeTopics(s.Topics.Live), kgo.FetchIsolationLevel(kgo.ReadCommitted()),
		kafkatest.ShortFetches())
	defer reader.Close()
	totals := make(map[string]int64)
	kafkatest.Poll(s.T, reader, time.Second/2, func(r *kgo.Record) {
		counts, err := new(likes.Decoder).RunningCounts(r.Value)
		s.Must(err)
		totals[string(counts.Video)] = counts.Total
	})
	for video, total := range totals {
		videos = append(videos, slices.Repeat([]string{video}, int(total))...)
	}
	return videos
}
