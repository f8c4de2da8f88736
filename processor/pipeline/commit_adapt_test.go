package pipeline_test

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
)

// A pane that takes a minute to send is published in several transactions. The first
// transactions may fail, but the task soon makes them small enough to commit in time.
func TestPublicationOverASlowLink(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		cl := kafka.Client()
		cfg.Client = (&pipelinetest.Link{VirtualNetwork: kafka.Net, Bytes: 100 << 10}).Options()
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		const videos = 10_000
		pipelinetest.LikeAll(t, cfg, cl, videos)
		time.Sleep(3 * time.Minute)
		c := pipelinetest.Metrics(t, cfg)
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
		cfg, kafka := pipelinetest.New(t)
		cl := kafka.Client()
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		limit := "20000"
		for _, topic := range append(cfg.Topics.Aggregations[:], cfg.Topics.Repartition, cfg.Topics.Changelog, cfg.Topics.Live, cfg.Topics.Dead) {
			if _, err := kadm.NewClient(cl).AlterTopicConfigs(t.Context(), []kadm.AlterConfig{{Name: "max.message.bytes", Value: &limit}}, topic); err != nil {
				t.Fatal(err)
			}
		}
		const videos = 6000
		pipelinetest.LikeAll(t, cfg, cl, videos)
		kafkatest.Produce(t, cl, &kgo.Record{Topic: cfg.Topics.Ingestion, Value: make([]byte, 900_000)})
		time.Sleep(80 * time.Second)
		c := pipelinetest.Metrics(t, cfg)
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

// A broker whose writes are slow is no worse than one whose commits are slow too.
func TestSlowWritesDoNotShrinkTransactions(t *testing.T) {
	race.SkipSlow(t)
	const videos, delay = 10_000, 200 * time.Millisecond
	countOver := func(link *pipelinetest.Link) (took time.Duration) {
		synctest.Test(t, func(t *testing.T) {
			cfg, kafka := pipelinetest.New(t)
			link.VirtualNetwork = kafka.Net
			cfg.Client = link.Options()
			cfg.IngestionPartitions = 1
			cfg.RepartitionPartitions = 1
			defer pipelinetest.Start(t, cfg)()
			time.Sleep(10 * time.Second)
			pipelinetest.LikeAll(t, cfg, kafka.Client(), videos)
			began := time.Now()
			for pipelinetest.Metrics(t, cfg)["likes_running_counts_total"] < videos && took < time.Minute {
				time.Sleep(delay / 2)
				took = time.Since(began)
			}
		})
		return took
	}
	writes := countOver(&pipelinetest.Link{Produce: delay})
	both := countOver(&pipelinetest.Link{Commit: 2 * delay})
	t.Logf("the running counts take %v with slow writes, and %v if commits are slow too", writes, both)
	if writes > both || writes > 40*delay {
		t.Error("slow writes cost time out of proportion")
	}
}
