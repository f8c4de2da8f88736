// Package tasktest runs a single task, or single steps of it, on a Kafka under fake time. The test plays the group and
// the other stages. So it takes milliseconds, and reaches states that whole processors pass only by chance.
//
// The package imports no stage, so a stage's internal tests can use it. Their TestMain calls faketime.Main.
package tasktest

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/kafka/markers"
	"distributed-counter/internal/kafka/reach"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
	"distributed-counter/processor/internal/fetch"
	"distributed-counter/processor/internal/health"
	"distributed-counter/processor/internal/pace"
	"distributed-counter/processor/internal/task"
	"distributed-counter/processor/internal/topics"
	"distributed-counter/processor/window"
)

// Site is a Kafka with all topics, and the services of one processor. A pane is a minute long.
type Site struct {
	*testing.T
	Env     *task.Env
	Topics  likes.Topics
	Kafka   *kafkatest.Cluster
	Client  *kgo.Client // writes each record to the partition that the record names
	Metrics *prometheus.Registry

	reports reports
}

// Run runs a test under fake time. The repartition topic and the topics of viewers have the given number of
// partitions, and the ingestion topic has one.
func Run(t *testing.T, partitions int, test func(*Site)) {
	synctest.Test(t, func(t *testing.T) {
		s := &Site{T: t, Topics: likes.DefaultTopics(), Metrics: prometheus.NewRegistry()}
		t.Cleanup(func() { time.Sleep(time.Second) }) // for the requests that [Site.Stall] delays
		s.Kafka = kafkatest.StartInMemory(t)
		s.Client = s.NewClient(kgo.DisableIdempotentWrite())
		s.wire(partitions)
		s.Go(func(ctx context.Context) error {
			s.Env.Kafka.Run(ctx)
			s.Env.AwaitJobs()
			return nil
		})
		s.Must(s.Env.TopicSet.Open(t.Context()))
		test(s)
	})
}

func (s *Site) wire(partitions int) {
	options := func(string) []kgo.Opt { return s.Kafka.ClientOptions(kgo.MetadataMinAge(10 * time.Millisecond)) }
	cl := kafkatest.NewClient(s.T, options("")...)
	admin := kadm.NewClient(cl)
	s.reports.out = s.Output()
	metrics := health.NewMetrics(s.Metrics)
	e := &task.Env{
		Topics: s.Topics, Group: "g", Brokers: s.Kafka.ListenAddrs(),
		Pane: time.Minute, CommitInterval: 100 * time.Millisecond,
		RepartitionPartitions: partitions, OutputPartitions: [3]int{2, 1, 1}, Grace: 5 * time.Second,
		IdleAfter: 2 * time.Second, LiveInterval: 100 * time.Millisecond, LiveBudget: 5000,
		Clock: new(commit.Clock), Pacer: new(pace.Pacer), Metrics: metrics,
		Log: slog.New(slog.NewTextHandler(&s.reports, nil)),
	}
	viewers := pairs.Config{
		On: true, Intents: pairs.DefaultIntents, Pairs: pairs.DefaultPairs, Group: "g-viewer", Partitions: partitions,
	}
	e.Producers = &commit.Producers{
		Topics: s.Topics, ClientOptions: options, Admin: admin, Clock: e.Clock, Log: e.Log, Adopted: new(atomic.Int64),
		Guard: &markers.Guard{
			Client: cl, Options: options(""), Topics: markers.Witnesses(s.Topics, viewers), Log: e.Log,
		},
	}
	e.TopicSet = &topics.Set{
		Topics: s.Topics, IngestionPartitions: 1, RepartitionPartitions: partitions, Viewers: viewers,
		OutputPartitions: e.OutputPartitions, Replication: 1, IngestionRetention: 24 * time.Hour,
		Brokers: e.Brokers, Client: cl, Admin: admin, Links: new(reach.Links), Log: e.Log, Health: &s.reports,
		IDs: make(map[string]window.TopicID), OnConfigs: e.Producers.Limits.Learn, OnWait: func(error) {},
		BeforeCreate: func(context.Context, kadm.TopicDetails) error { return nil },
	}
	var err error
	e.Kafka, err = fetch.NewCluster(cl, fetch.Config{
		Ingestion: s.Topics.Ingestion, Internal: []string{s.Topics.Positions, s.Topics.Repartition, s.Topics.Changelog},
		IDs: e.TopicSet.IDs, ClientOptions: options, OnUnreadable: e.PassCommitted,
		Sizes: fetch.Sizes{Fetches: 1 << 26, Fetch: 1 << 20}, Beat: func() time.Duration { return time.Millisecond },
	})
	s.Must(err)
	s.Env = e
}

// NewTask returns a standby task of partition 0, which does not run yet.
func (s *Site) NewTask(stage task.Stage) *task.Task {
	t := s.Env.NewTask(stage, 0, func() {})
	t.CommitOffsets = func(context.Context, map[int32]int64) error { return nil }
	return t
}

// Go runs a function, such as an attempt, until stop is called or the test ends. stop returns the function's result.
func (s *Site) Go(run func(context.Context) error) (stop func() error) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	go func() { done <- run(ctx) }()
	stop = sync.OnceValue(func() error {
		cancel()
		return <-done
	})
	s.Cleanup(func() { _ = stop() }) // a test that needs the result calls stop itself
	return stop
}

// Pass lets time pass, and returns when all other goroutines wait.
func (s *Site) Pass(d time.Duration) {
	time.Sleep(d)
	synctest.Wait()
}

// Settle lets a second pass, in which tasks handle what was written.
func (s *Site) Settle() { s.Pass(time.Second) }

// TellEnd gives a task the end offset of partition 0 of a topic, as the member does, and lets a second pass.
func (s *Site) TellEnd(to chan<- health.EndOffset, topic string) {
	s.Helper()
	select {
	case to <- health.EndOffset{Time: time.Now(), Offset: s.End(topic)}:
	default:
		s.Fatal("the task has not taken the last end offset")
	}
	s.Settle()
}

// ListEnd makes the processor believe that partition 0 of a topic ends at an offset now.
func (s *Site) ListEnd(topic string, end int64) {
	s.Pass(time.Millisecond)
	ends := kadm.ListedOffsets{topic: {0: {Offset: end}}}
	s.Env.Kafka.LastSnapshot.Store(&health.OffsetSnapshot{Time: time.Now(), Ends: ends})
}
