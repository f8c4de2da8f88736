package pipeline_test

import (
	"fmt"
	"slices"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
)

// stream sends a like to each of three partitions in turn, one every millisecond, for the given time.
func stream(t *testing.T, cl *kgo.Client, topic string, d time.Duration) {
	for i := range int(d / time.Millisecond) {
		cl.Produce(t.Context(), &kgo.Record{Topic: topic, Partition: int32(i % 3), Value: fmt.Append(nil, i%50)}, nil)
		time.Sleep(time.Millisecond)
	}
}

// wantPace checks that the metric shows one interval, in seconds, and one reason for each of the six tasks.
func wantPace(t *testing.T, cfg pipeline.Config, reason string, interval float64) {
	t.Helper()
	families, err := cfg.Metrics.(prometheus.Gatherer).Gather()
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, family := range families {
		for _, m := range family.Metric {
			for _, label := range m.Label {
				if family.GetName() == "likes_commit_interval_seconds" && label.GetName() == "reason" {
					got = append(got, fmt.Sprint(label.GetValue(), " ", m.GetGauge().GetValue()))
				}
			}
		}
	}
	if want := slices.Repeat([]string{fmt.Sprint(reason, " ", interval)}, 6); !slices.Equal(got, want) {
		t.Errorf("the metric shows %q, want %q", got, want)
	}
}

// Tasks commit at the short interval only while their transactions are quick.
func TestIntervalFollowsTheLoad(t *testing.T) {
	race.SkipShort(t)
	for name, tt := range map[string]struct {
		short, transaction time.Duration
		want               float64 // transactions per second, in each of the six tasks
		reason             string
	}{
		"transactions are quick":    {50 * time.Millisecond, 10 * time.Millisecond, 20, "short"},
		"transactions are slow":     {50 * time.Millisecond, 30 * time.Millisecond, 10, "configured"},
		"the short interval is off": {0, 10 * time.Millisecond, 10, "configured"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg, kafka := pipelinetest.New(t)
				cfg.ShortInterval = tt.short
				cfg.Client = (&pipelinetest.Link{VirtualNetwork: kafka.Net, Commit: tt.transaction}).Options()
				defer pipelinetest.Start(t, cfg)()
				time.Sleep(10 * time.Second)
				cl := pipelinetest.Reader(kafka, cfg.Topics.Dead)
				stream(t, cl, cfg.Topics.Ingestion, time.Second)
				before := pipelinetest.Metrics(t, cfg)["likes_transactions_total"]
				stream(t, cl, cfg.Topics.Ingestion, 2*time.Second)
				got := (pipelinetest.Metrics(t, cfg)["likes_transactions_total"] - before) / 2 / 6
				if got < tt.want-1 || got > tt.want+1 {
					t.Errorf("each task committed %.1f times a second, want %v", got, tt.want)
				}
				wantPace(t, cfg, tt.reason, 1/tt.want)
			})
		})
	}
}

// Commits are quick in all cases. The likes go to 10,000 videos in turn, so nearly each needs a running count.
func TestAHeavyLoadEndsTheDefaultShortInterval(t *testing.T) {
	race.SkipSlow(t)
	for name, tt := range map[string]struct {
		short  time.Duration
		rate   int
		want   float64 // transactions per second, in each of the six tasks
		reason string
	}{
		"an ordinary load":  {50 * time.Millisecond, 20_000, 20, "short"},
		"a heavy load":      {50 * time.Millisecond, 54_000, 10, "heavy"},
		"a chosen interval": {40 * time.Millisecond, 54_000, 25, "short"},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				cfg, kafka := pipelinetest.New(t)
				cfg.ShortInterval = tt.short
				cfg.LiveBudget = 20_000
				cfg.Client = (&pipelinetest.Link{VirtualNetwork: kafka.Net, Commit: 4 * time.Millisecond}).Options()
				defer pipelinetest.Start(t, cfg)()
				time.Sleep(10 * time.Second)
				cl := pipelinetest.Reader(kafka, cfg.Topics.Dead)
				second := func() float64 {
					for i := range tt.rate {
						video := fmt.Append(nil, i%10_000)
						cl.Produce(t.Context(), &kgo.Record{Topic: cfg.Topics.Ingestion, Partition: int32(i % 3), Value: video}, nil)
						if i%(tt.rate/200) == 0 {
							time.Sleep(5 * time.Millisecond)
						}
					}
					return pipelinetest.Metrics(t, cfg)["likes_transactions_total"]
				}
				second() // the load is judged after a second
				before := second()
				// COUNT's probes come on top.
				if got := (second() - before) / 6; got < tt.want-1 || got > tt.want+3 {
					t.Errorf("each task committed %.1f times a second, want %v", got, tt.want)
				}
				second() // a task notes its pace once a second, and the metric takes it over in the next
				wantPace(t, cfg, tt.reason, 1/tt.want)
			})
		})
	}
}

// Under a steady stream, likes are fetched only shortly before each commit, and not as each of them arrives.
// TestALikeWaitsOnce shows that the likes are still fetched in time for that commit.
func TestLikesAreFetchedBeforeTheBeat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := pipelinetest.New(t)
		defer pipelinetest.Start(t, cfg)()
		time.Sleep(10 * time.Second)
		cl := kafka.Client(kgo.ProducerLinger(0),
			kgo.RecordPartitioner(kgo.ManualPartitioner()))
		topic := kafka.TopicInfo(cfg.Topics.Ingestion).TopicID
		var fetches atomic.Int64
		kafka.ControlKey(kmsg.Fetch.Int16(), func(r kmsg.Request) (kmsg.Response, error, bool) {
			kafka.KeepControl()
			if topics := r.(*kmsg.FetchRequest).Topics; len(topics) > 0 && topics[0].TopicID == topic {
				fetches.Add(1)
			}
			return nil, nil, false
		})
		stream(t, cl, cfg.Topics.Ingestion, time.Second)
		if n := fetches.Load(); n == 0 || n > 300 {
			t.Errorf("1,000 likes took %d fetches, want 1 to 300", n)
		}
	})
}
