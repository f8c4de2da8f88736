package count_test

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/offsetmeta"
	"distributed-counter/internal/kafka/schema"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// So many videos are liked in one minute that their counts need several times the available memory. The videos are
// counted in several parts, and each final count is published exactly once and on time. Meanwhile the
// processor reports why running counts wait.
func TestMoreVideosThanMemory(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		cfg.Memory.Videos = 3 * 5_000
		health := pipelinetest.WatchHealth(&cfg)
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		cl := kafka.Client(kgo.ConsumeTopics(cfg.Topics.Aggregations[0]), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute)))
		const minutes, videos = 3, 3000
		for range minutes {
			for i := range videos {
				cl.Produce(t.Context(), &kgo.Record{Topic: cfg.Topics.Ingestion, Value: fmt.Appendf(nil, "video %d", i)}, nil)
				time.Sleep(time.Minute / videos)
			}
		}
		if why := health.Of("count"); !strings.Contains(why, "COUNTER_MEMORY_MIB") {
			t.Errorf("while running counts wait, /readyz has %q for COUNT, want COUNTER_MEMORY_MIB in it", why)
		}
		if pipelinetest.HeldUp(t, cfg, "count", "memory full") == 0 {
			t.Error("likes_held_up_tasks shows no task that is held up by full memory")
		}
		time.Sleep(20 * time.Second)
		finals := make(map[string]int)
		for len(finals) < minutes*videos {
			fetches := cl.PollFetches(t.Context())
			fetches.EachRecord(func(r *kgo.Record) {
				f, err := likes.ParseFinal(r.Value)
				if late := r.Timestamp.Sub(f.End); err != nil || f.Count != 1 || late > cfg.Grace+cfg.IdleAfter+10*time.Second {
					t.Fatalf("final count %s, %v after its window's end, error %v; want one like, without delay", r.Value, late, err)
				}
				if finals[string(f.Video)+f.Start.String()]++; finals[string(f.Video)+f.Start.String()] > 1 {
					t.Fatalf("%s came twice", r.Value)
				}
			})
		}
		if n := pipelinetest.Metrics(t, cfg)["likes_parts_total"]; n < minutes {
			t.Errorf("likes_parts_total is %v, want at least %d; "+
				"the test has too few videos to fill the memory", n, minutes)
		}
		stop()

		// The remedy: with more memory, all videos of a window are counted in one part.
		cfg.Memory.Videos, cfg.Metrics = 100*cfg.Memory.Videos, prometheus.NewRegistry()
		stop = pipelinetest.Start(t, cfg)
		for i := range videos {
			cl.Produce(t.Context(), &kgo.Record{Topic: cfg.Topics.Ingestion, Value: fmt.Appendf(nil, "video %d", i)}, nil)
		}
		time.Sleep(20 * time.Second)
		if c := pipelinetest.Metrics(t, cfg); !health.Ready() || c["likes_parts_total"] > 0 || c["likes_running_counts_total"] < videos {
			t.Errorf("with more memory: health %v, %v parts, %v running counts; want all ready, no parts, and %d counts",
				health, c["likes_parts_total"], c["likes_running_counts_total"], videos)
		}
		stop()
	})
}

// A backlog of many panes is published in parts that have no running counts. The offsets call its sums sent only once a
// resend has made up for those, since gateways would call old totals fresh.
func TestPanesInPartsAreSentAfterTheResend(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		const panes, videos = 40, 30
		cfg, kafka := pipelinetest.New(t)
		cfg.Memory.Videos, cfg.LiveBudget = 3*15_000, 20
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		stop()
		cl := kafka.Client()
		for pane := range panes {
			for i := range videos {
				cl.Produce(t.Context(), &kgo.Record{Topic: cfg.Topics.Ingestion, Value: fmt.Append(nil, pane, i)}, nil)
			}
			time.Sleep(cfg.Pane)
		}
		cfg.Metrics = prometheus.NewRegistry()
		defer pipelinetest.Start(t, cfg)()
		time.Sleep(3 * time.Second)
		admin := kadm.NewClient(cl)
		ends, err := admin.ListEndOffsets(t.Context(), cfg.Topics.Repartition)
		if err != nil {
			t.Fatal(err)
		}
		for all, began := false, time.Now(); !all; time.Sleep(time.Second) {
			offsets, err := offsetmeta.Fetch(t.Context(), admin, schema.CountGroup(cfg.Group))
			if err != nil || time.Since(began) > 5*time.Minute {
				t.Fatalf("the sums are not sent, error %v", err)
			}
			all = true
			ends.Each(func(end kadm.ListedOffset) {
				sent := offsets[end.Topic][end.Partition].Sent
				all = all && sent != nil && *sent >= end.Offset
			})
		}
		seen := make(map[string]bool)
		live := pipelinetest.Reader(kafka, cfg.Topics.Live)
		sentAt := time.Now()
		kafkatest.Poll(t, live, time.Second, func(r *kgo.Record) {
			if !r.Timestamp.After(sentAt) {
				seen[string(r.Key)] = true
			}
		})
		if parts := pipelinetest.Metrics(t, cfg)["likes_parts_total"]; len(seen) != panes*videos || parts == 0 {
			t.Errorf("%d videos have running counts after %v parts, want %d, and some parts", len(seen), parts, panes*videos)
		}
	})
}

// A task has folded all likes for one part of the videos long before their pane is due. The process
// does not consider the task stuck while the task waits for the pane.
func TestPartWaitsForItsPane(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		cfg.Pane, cfg.Memory.Videos = 4*time.Minute, 3*2_500
		stop := pipelinetest.Start(t, cfg)
		time.Sleep(10 * time.Second)
		cl := kafka.Client()
		const videos = 300
		pipelinetest.LikeAll(t, cfg, cl, videos)
		time.Sleep(2 * time.Minute)
		if pipelinetest.Metrics(t, cfg)["likes_parts_total"] == 0 {
			t.Error("the videos were not counted in several parts; the test has too few videos to fill the memory")
		}
		time.Sleep(2 * time.Minute)
		if n := pipelinetest.Metrics(t, cfg)["likes_final_counts_total"]; n != videos {
			t.Errorf("%v final counts, want %d", n, videos)
		}
		stop()
	})
}

// An import of pairs brings four times as many videos as have room for a tally, and more than the budget of running
// counts allows. Every like of a visitor is in a running count within a second all the same.
func TestImportDelaysNoLike(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		const steps, imported, step = 40, 200, 250 * time.Millisecond
		cfg, kafka := pipelinetest.New(t)
		cfg.Memory.Videos, cfg.LiveBudget = steps*imported/4*150, 100
		defer pipelinetest.Start(t, cfg)()
		time.Sleep(10 * time.Second)
		cl := kafka.Client(kgo.ConsumeTopics(cfg.Topics.Live), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute)))
		like := func(video string, kind likes.Kind) {
			header := kgo.RecordHeader{Key: likes.KindHeader, Value: []byte(kind.String())}
			rec := &kgo.Record{Topic: cfg.Topics.Ingestion, Value: []byte(video), Headers: []kgo.RecordHeader{header}}
			cl.Produce(t.Context(), rec, nil)
		}
		clicked := make(map[string]time.Time)
		for i := range steps {
			for j := range imported {
				like(fmt.Sprint("old ", j, " ", i), likes.Imported)
			}
			video := fmt.Sprint("visited ", i)
			like(video, likes.Clicked)
			clicked[video] = time.Now()
			time.Sleep(step)
		}
		for seen := make(map[string]bool); len(seen) < steps*(imported+1); {
			cl.PollFetches(t.Context()).EachRecord(func(r *kgo.Record) {
				counts, err := likes.ParseRunningCounts(r.Value)
				if err != nil || counts.Total != 1 {
					t.Fatalf("running counts %s, error %v; want a total of 1", r.Value, err)
				}
				video := string(r.Key)
				if at, is := clicked[video]; is && !seen[video] && r.Timestamp.Sub(at) > time.Second {
					t.Errorf("the like of %s was in a running count after %v", video, r.Timestamp.Sub(at))
				}
				seen[video] = true
			})
		}
	})
}
