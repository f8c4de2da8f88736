package pipelinetest

import (
	"context"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
	"distributed-counter/test/fleettest"
)

// Storage is a test setup of three parts: a Kafka whose disk can lose records
// and topics, a processor that can be stopped and started, and a client.
type Storage struct {
	fleettest.Fleet
	Dir   string
	Log   *Log
	Login []kgo.Opt // how the test's own clients log in

	// If Twice is true, [Storage.Truncate] imitates two unclean leader elections in a row. The winner of the first
	// election leads in epoch 1. The winner of the second election has no record of epoch 1, but it has more
	// records of epoch 0 than the first winner had.
	Twice bool

	Cancel context.CancelFunc // nil while no processor runs
	Ended  chan error
}

// NewStorage starts the Kafka, but no processor yet. A pane is ten seconds long.
func NewStorage(t *testing.T) *Storage { return NewStorageWith(t, nil) }

// NewStorageWith is like [NewStorage], but also takes options for the cluster and a login for
// the test's own clients.
func NewStorageWith(t *testing.T, kafka []kfake.Opt, login ...kgo.Opt) *Storage {
	s := &Storage{T: t, Dir: t.TempDir(), Log: new(Log), Login: login}
	s.Cfg, s.Kafka = New(t, append(kafka, kfake.DataDir(s.Dir))...)
	// Delay each request by a millisecond. Kafka's client repeats its requests for a deleted topic without pausing.
	// Without the delay, the client would always be busy, and synctest would never advance its fake clock.
	s.Cfg.Client = (&Link{VirtualNetwork: s.Kafka.Net, Request: time.Millisecond}).Options()
	s.Cfg.Pane = 10 * time.Second
	s.Cfg.Log = slog.New(slog.NewTextHandler(s.Log, nil))
	s.Client = s.NewClient(kgo.DisableIdempotentWrite(), kgo.MetadataMinAge(100*time.Millisecond))
	t.Cleanup(func() {
		s.Stop()
		if t.Failed() {
			t.Logf("the log of the processors:\n%s", s.Log.All())
		}
	})
	return s
}

// SlowStorage returns a new [Storage], and the network link between its processor and Kafka.
// At first, the bandwidth of the link is unlimited.
func SlowStorage(t *testing.T) (*Storage, *Link) {
	t.Cleanup(func() { time.Sleep(time.Minute) }) // until the link has delivered everything
	s := NewStorage(t)
	l := &Link{VirtualNetwork: s.Kafka.Net, Request: time.Millisecond}
	s.Cfg.Client = l.Options()
	return s, l
}

// Counted returns a storage whose processor has counted seven likes of "cat", and has
// stopped. Five of the likes are in a final count.
func Counted(t *testing.T) *Storage {
	s := NewStorage(t)
	s.Start()
	s.Like("cat", 5)
	time.Sleep(20 * time.Second)
	s.Like("cat", 2)
	time.Sleep(time.Second)
	s.Stop()
	return s
}

// Start starts a processor, and waits until it works.
func (s *Storage) Start() {
	ctx, cancel := context.WithCancel(context.Background())
	ended := make(chan error, 1)
	s.Cancel, s.Ended = cancel, ended
	cfg := s.Next()
	s.Cfg.Metrics = cfg.Metrics // other goroutines read the other fields
	go func() { ended <- pipeline.Run(ctx, cfg) }()
	time.Sleep(10 * time.Second)
}

// Stop stops the processor, which must not have ended by itself.
func (s *Storage) Stop() {
	if s.Cancel == nil {
		return
	}
	s.Cancel()
	s.Cancel = nil
	if err := <-s.Ended; err != nil {
		s.T.Errorf("the processor ended: %v", err)
	}
}

// Refuses starts a processor, and checks that it ends with an error that contains the given remedy.
func (s *Storage) Refuses(remedy string) {
	s.T.Helper()
	s.Start()
	select {
	case err := <-s.Ended:
		s.Cancel()
		s.Cancel = nil
		if err == nil || !strings.Contains(err.Error(), remedy) {
			s.T.Fatalf("the processor ended with %v, want an error with %q", err, remedy)
		}
	case <-time.After(2 * time.Minute):
		s.T.Fatalf("the processor still runs, want it to end with %q", remedy)
	}
}

// GoesOn starts a processor, and checks that it adds three likes of "cat" to
// the seven that were sent by [Counted].
func (s *Storage) GoesOn() {
	s.T.Helper()
	s.Start()
	s.Like("cat", 3)
	time.Sleep(time.Minute)
	s.Want("cat", 10)
}

// NewClient returns a new client. Like s.Client, it writes each record to the partition that
// Record.Partition names.
func (s *Storage) NewClient(opts ...kgo.Opt) *kgo.Client {
	s.T.Helper()
	return s.Kafka.Client(slices.Concat(s.Login, opts, []kgo.Opt{kgo.RecordPartitioner(kgo.ManualPartitioner())})...)
}

// Like sends likes of a video to ingestion partition 0, each in a request of its
// own.
func (s *Storage) Like(video string, n int) {
	s.T.Helper()
	for range n {
		s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte(video)})
	}
}

// LikeAt sends a like with the given timestamp. The ingestion topic keeps that timestamp if
// [pipeline.Config.CreateTime] is set.
func (s *Storage) LikeAt(video string, at time.Time) {
	s.T.Helper()
	s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte(video), Timestamp: at})
}

// LikeWithKey appends a like of the video "cat" with an idempotency key.
func (s *Storage) LikeWithKey(key string) {
	s.T.Helper()
	s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte("cat"),
		Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte(key)}}})
}

// ManyKeys sends 4,000 likes with keys. That is more than the smallest tables in memory hold.
func (s *Storage) ManyKeys() int {
	s.T.Helper()
	records := make([]*kgo.Record, 4000)
	for i := range records {
		records[i] = &kgo.Record{Topic: s.Cfg.Topics.Ingestion, Value: []byte("cat"),
			Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: fmt.Append(nil, i)}}}
	}
	s.Produce(records...)
	return len(records)
}

// CreateIngestion creates the ingestion topic as an administrator would.
func (s *Storage) CreateIngestion(partitions int32) {
	s.T.Helper()
	admin, config := kadm.NewClient(s.Client), TopicConfig("cleanup.policy", "delete")
	if _, err := admin.CreateTopic(s.T.Context(), partitions, 1, config, s.Cfg.Topics.Ingestion); err != nil {
		s.T.Fatal(err)
	}
}

// Alter changes a setting of a topic.
func (s *Storage) Alter(topic, key, value string) {
	s.T.Helper()
	change := []kadm.AlterConfig{{Op: kadm.SetConfig, Name: key, Value: &value}}
	if _, err := kadm.NewClient(s.Client).AlterTopicConfigs(s.T.Context(), change, topic); err != nil {
		s.T.Fatal(err)
	}
}

// PartitionOf returns the repartition partition that owns a video.
func (s *Storage) PartitionOf(video string) int32 {
	return int32(likes.Partition([]byte(video), s.Cfg.RepartitionPartitions))
}

// Read calls the given function for each committed record that is currently in a topic.
func (s *Storage) Read(topic string, see func(*kgo.Record)) {
	s.T.Helper()
	cl := s.NewClient(kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kafkatest.ShortFetches())
	defer cl.Close()
	kafkatest.Poll(s.T, cl, 5*time.Second, see)
}

// Finals returns the sum of a video's final counts in windows of one pane, and the
// video's greatest total. It fails the test if a window has two records.
func (s *Storage) Finals(video string) (sum, total uint64) {
	s.T.Helper()
	seen := make(map[time.Time]bool)
	s.Read(s.Cfg.Topics.Aggregations[0], func(r *kgo.Record) {
		f, err := likes.ParseFinal(r.Value)
		if err != nil {
			s.T.Error(err)
		}
		if string(f.Video) != video {
			return
		}
		if seen[f.Start] {
			s.T.Errorf("%s: two final records for the window from %v", video, f.Start)
		}
		seen[f.Start] = true
		sum, total = sum+f.Count, max(total, uint64(f.Total))
	})
	return sum, total
}

// Total returns the total in the newest running counts. It is for tests with one video.
func (s *Storage) Total() (total int64) {
	s.T.Helper()
	s.Read(s.Cfg.Topics.Live, func(r *kgo.Record) {
		running, err := likes.ParseRunningCounts(r.Value)
		if err != nil {
			s.T.Error(err)
		}
		total = running.Total
	})
	return total
}

// Want checks that a video has the given number of likes, both in its final counts and in its total.
func (s *Storage) Want(video string, likes uint64) {
	s.T.Helper()
	if sum, total := s.Finals(video); sum != likes || total != likes {
		s.T.Errorf("%s: final counts add up to %d, and the total is %d; want %d for both", video, sum, total, likes)
	}
}

// WantLine checks that n lines in the log of the processors contain a text.
func (s *Storage) WantLine(text string, n int) {
	s.T.Helper()
	if got := s.Log.With(text); got != n {
		s.T.Errorf("%d log lines with %q, want %d", got, text, n)
	}
}

// WantMetric checks a value of [Metrics].
func (s *Storage) WantMetric(name string, want float64) {
	s.T.Helper()
	if got := Metrics(s.T, s.Cfg)[name]; got != want {
		s.T.Errorf("%s is %v, want %v", name, got, want)
	}
}
