package pipeline_test

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafkatest"
	"distributed-counter/internal/race"
	"distributed-counter/processor/pipeline"
)

// likeAll sends a like for each of the given number of videos, at the beginning
// of a minute.
func likeAll(t *testing.T, cfg pipeline.Config, cl *kgo.Client, videos int) {
	t.Helper()
	time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute)))
	for i := range videos {
		cl.Produce(t.Context(), &kgo.Record{Topic: cfg.Topics.Ingestion, Value: fmt.Appendf(nil, "a video with a long name, %d", i)}, nil)
	}
	if err := cl.Flush(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// A pane that takes a minute to send is published in several transactions. The first
// transactions may fail, but the task soon makes them small enough to commit in time.
func TestPublicationOverASlowLink(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := broker(t)
		cl := kafka.Client()
		cfg.Client = (&link{VirtualNetwork: kafka.Net, bytes: 100 << 10}).options()
		stop := start(t, cfg)
		time.Sleep(10 * time.Second)
		const videos = 10_000
		likeAll(t, cfg, cl, videos)
		time.Sleep(3 * time.Minute)
		c := counters(t, cfg)
		if got := c["likes_final_counts_total"]; got < videos {
			t.Errorf("%v final counts after three minutes, want at least %d", got, videos)
		}
		if got := c["likes_tasks_interrupted_total"]; got > 6 {
			t.Errorf("tasks were interrupted %v times, want at most 6", got)
		}
		stop()
	})
}

// Somebody lowers the size of the largest batch that the topics accept. From then
// on, the processor sends smaller batches.
func TestSmallerBatchesAfterARefusal(t *testing.T) {
	race.SkipShort(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := broker(t)
		cl := kafka.Client()
		stop := start(t, cfg)
		time.Sleep(10 * time.Second)
		limit := "20000"
		for _, topic := range append(cfg.Topics.Aggregations[:], cfg.Topics.Repartition, cfg.Topics.Changelog, cfg.Topics.Live, cfg.Topics.Dead) {
			if _, err := kadm.NewClient(cl).AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "max.message.bytes", Value: &limit}}, topic); err != nil {
				t.Fatal(err)
			}
		}
		const videos = 6000
		likeAll(t, cfg, cl, videos)
		kafkatest.Produce(t, cl, &kgo.Record{Topic: cfg.Topics.Ingestion, Value: make([]byte, 900_000)})
		time.Sleep(80 * time.Second)
		c := counters(t, cfg)
		if got := c["likes_final_counts_total"]; got != videos {
			t.Errorf("%v final counts, want %d", got, videos)
		}
		if got := c["likes_tasks_interrupted_total"]; got > 12 {
			t.Errorf("tasks were interrupted %v times, want at most 12", got)
		}
		if got := c["likes_lag_records"]; got != 0 {
			t.Errorf("lag of %v records, want none", got)
		}
		stop()
	})
}
