package pipeline_test

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
)

// Many videos get a like in the last minute of a ten-minute window, so each video gets three final counts at once: one
// for each window length. The final counts must come in time. While they are published, the running counts of new
// likes must also come in time.
func TestBothKindsOfCountsComeInTime(t *testing.T) {
	race.SkipSlow(t)
	for _, tt := range []struct {
		name    string
		link    *pipelinetest.Link
		videos  int
		budget  int
		running time.Duration // the longest allowed delay from a like to its running count
	}{
		{"more videos than LiveBudget allows", &pipelinetest.Link{Request: time.Millisecond}, 20_000, 400, time.Second},
		{"a network of 1 MB a second", &pipelinetest.Link{Request: time.Millisecond, Bytes: 1_000_000}, 4_000, 5000, time.Second},
		{"the broker enforces a quota", &pipelinetest.Link{Request: time.Millisecond, Quota: 400_000}, 6_000, 5000, time.Second},
		// In the next case, the delay must exceed 1 s, because a like passes through two transactions of 500 ms. The
		// like may also have to wait for one earlier transaction in PARTITION, and for two in COUNT.
		{"transactions of 500 ms", &pipelinetest.Link{Commit: 500 * time.Millisecond}, 4_000, 5000, 3500 * time.Millisecond},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg, kafka := pipelinetest.New(t)
				tt.link.VirtualNetwork = kafka.Net
				cfg.Client, cfg.LiveBudget = tt.link.Options(), tt.budget
				// The fake clock starts at the beginning of a ten-minute window.
				end := time.Now().Add(10 * time.Minute)
				time.Sleep(7 * time.Minute)
				defer pipelinetest.Start(t, cfg)()
				time.Sleep(time.Until(end.Add(-15 * time.Second)))
				final, running := delays(t, cfg, kafka, tt.videos, end)
				t.Logf("longest delays: %v for final counts, %v for running counts", final, running)
				if most := cfg.Grace + cfg.IdleAfter + 5*time.Second; final > most {
					t.Errorf("a final count came %v after its window's end, want at most %v", final, most)
				}
				if running > tt.running {
					t.Errorf("a running count came %v after its like, want at most %v", running, tt.running)
				}
			})
		})
	}
}

// delays sends likes for many videos at once. A second later it begins to send single likes as probes, until
// well after the window's end (the argument end). It returns the longest delay of a final count, measured from
// the window's end, and the longest delay of a probe's running count.
func delays(t *testing.T, cfg pipeline.Config, kafka *kafkatest.Cluster, videos int, end time.Time) (final, running time.Duration) {
	t.Helper()
	cl := kafka.Client(kgo.ProducerLinger(0), kafkatest.ShortFetches(),
		kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.DefaultProduceTopic(cfg.Topics.Ingestion),
		kgo.ConsumeTopics(append(cfg.Topics.Aggregations[:], cfg.Topics.Live)...), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	for i := range videos {
		cl.Produce(t.Context(), &kgo.Record{Value: fmt.Appendf(nil, "one of many videos, number %09d", i)}, nil)
	}
	const probes, every = 300, 110 * time.Millisecond
	first := time.Now().Add(time.Second)
	sent := make(map[string]time.Time)
	for i := range probes {
		video, at := fmt.Sprint("probe ", i), first.Add(time.Duration(i)*every)
		sent[video] = at
		defer time.AfterFunc(time.Until(at), func() { cl.Produce(t.Context(), &kgo.Record{Value: []byte(video)}, nil) }).Stop()
	}
	ctx, cancel := context.WithDeadline(t.Context(), end.Add(time.Minute))
	defer cancel()
	for missing := videos * len(likes.Windows); missing > 0 || len(sent) > 0; {
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			video := string(r.Key)
			if at, waits := sent[video]; waits && r.Topic == cfg.Topics.Live {
				running = max(running, time.Since(at))
				delete(sent, video)
			} else if r.Topic != cfg.Topics.Live && strings.HasPrefix(video, "one of many") {
				final = time.Since(end)
				missing--
			}
		})
		if ctx.Err() != nil {
			t.Fatalf("%d final counts and %d running counts are missing", missing, len(sent))
		}
	}
	return final, running
}

// With more than 24 partitions, running counts rest after their transactions. That must not keep them back while
// a pane is published.
func TestAWideFleetStaysLiveWhileItPublishes(t *testing.T) {
	race.SkipSlow(t)
	wait := func(ingestion int) (running time.Duration) {
		synctest.Test(t, func(t *testing.T) {
			cfg, kafka := pipelinetest.New(t)
			link := &pipelinetest.Link{VirtualNetwork: kafka.Net, Request: time.Millisecond, Bytes: 2_000_000}
			cfg.Client, cfg.IngestionPartitions, cfg.RepartitionPartitions = link.Options(), ingestion, 1
			end := time.Now().Add(10 * time.Minute)
			time.Sleep(time.Until(end.Add(-30 * time.Second)))
			defer pipelinetest.Start(t, cfg)()
			time.Sleep(15 * time.Second)
			_, running = delays(t, cfg, kafka, 10_000, end)
		})
		return running
	}
	narrow, wide := wait(23), wait(24)
	t.Logf("a like waits up to %v with 23 ingestion partitions, and %v with 24", narrow, wide)
	if wide > 2*narrow {
		t.Error("the wide fleet is more than twice as slow")
	}
}
