package fleet_test

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/fleet"
	"distributed-counter/counter/internal/audit"
	"distributed-counter/internal/kafkatest"
	"distributed-counter/internal/race"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// site is a Kafka cluster, and a processor that has no store yet.
type site struct {
	*testing.T
	cfg  pipeline.Config
	cl   *kgo.Client
	disk [3]state.Disk
}

func (s *site) Open(p int) (state.Store, error) { return s.disk[p].Open() }
func (s *site) Destroy(p int) error             { return s.disk[p].Destroy() }
func (s *site) Partitions() ([]int, error)      { return nil, nil }
func (s *site) Set(string, error)               {}
func (s *site) Note(string, string)             {}

func newSite(t *testing.T) *site {
	t.Helper()
	cluster := kafkatest.StartInMemory(t)
	s := &site{T: t, cfg: pipeline.Config{
		Brokers: cluster.ListenAddrs(), Client: []kgo.Opt{kgo.Dialer(cluster.Net.DialContext)}, Group: "g", Topics: likes.DefaultTopics(),
		IngestionPartitions: 2, RepartitionPartitions: 3, OutputPartitions: [3]int{1, 1, 1}, Replication: 1, IngestionRetention: 24 * time.Hour,
		Pane: time.Minute, Grace: 5 * time.Second, IdleAfter: 2 * time.Second, CommitInterval: 100 * time.Millisecond,
		LiveInterval: 100 * time.Millisecond, LiveBudget: 5000, Keys: window.KeyConfig{Window: 10 * time.Minute, Most: 1 << 20},
		Log: slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn})),
	}}
	s.cfg.Stores, s.cfg.Health = s, s
	s.cl = cluster.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()))
	return s
}

// run lets the processor count for some time, and returns its error.
func (s *site) run(d time.Duration) error {
	ctx, cancel := context.WithTimeout(context.Background(), d)
	defer cancel()
	cfg := s.cfg
	cfg.Metrics = prometheus.NewRegistry()
	return pipeline.Run(ctx, cfg)
}

// audit returns the configuration for an audit of the site.
func (s *site) audit() audit.Config {
	t := s.cfg.Topics
	return audit.Config{
		Brokers: s.cfg.Brokers, Kafka: s.cfg.Client, Keys: s.cfg.Keys.Window, Videos: 1000, Topics: audit.Topics{
			Ingestion: t.Ingestion, Repartition: t.Repartition, Changelog: t.Changelog, Live: t.Live, Dead: t.Dead, Finals: t.Aggregations,
		},
	}
}

func (s *site) produce(r *kgo.Record) {
	s.Helper()
	if err := s.cl.ProduceSync(context.Background(), r).FirstErr(); err != nil {
		s.Fatal(err)
	}
}

// copy copies the committed records of a topic to another site. The last argument is the number
// of records to leave out at the end. The copies do not keep their original offsets.
func (s *site) copy(to *site, topic string, without int) {
	s.Helper()
	listed, err := kadm.NewClient(s.cl).ListTopics(s.Context(), topic)
	if err != nil {
		s.Fatal(err)
	}
	policy := "delete"
	if topic == s.cfg.Topics.Changelog || topic == s.cfg.Viewers.Likes {
		policy = "compact"
	}
	config := map[string]*string{"cleanup.policy": &policy}
	if _, err := kadm.NewClient(to.cl).CreateTopic(s.Context(), int32(len(listed[topic].Partitions)), 1, config, topic); err != nil {
		s.Fatal(err)
	}
	other, err := kgo.NewClient(append(to.cfg.Client, kgo.SeedBrokers(to.cfg.Brokers...), kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.TransactionalID("shift"))...)
	if err != nil {
		s.Fatal(err)
	}
	defer other.Close()
	if err := other.BeginTransaction(); err != nil {
		s.Fatal(err)
	}
	for range 5 { // these records are aborted, and only shift the offsets
		if err := other.ProduceSync(s.Context(), &kgo.Record{Topic: topic}).FirstErr(); err != nil {
			s.Fatal(err)
		}
	}
	if err := other.EndTransaction(s.Context(), kgo.TryAbort); err != nil {
		s.Fatal(err)
	}
	cl, err := kgo.NewClient(append(s.cfg.Client, kgo.SeedBrokers(s.cfg.Brokers...), kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()))...)
	if err != nil {
		s.Fatal(err)
	}
	defer cl.Close()
	ctx, cancel := context.WithTimeout(s.Context(), 10*time.Second)
	defer cancel()
	var all []*kgo.Record
	for ctx.Err() == nil {
		all = append(all, cl.PollFetches(ctx).Records()...)
	}
	for _, r := range all[:len(all)-without] {
		to.produce(&kgo.Record{Topic: topic, Partition: r.Partition, Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp})
	}
}

// A fleet moves to a mirrored cluster while some likes are not published yet. Processors refuse
// to count in that cluster until the topics are adopted. After the adoption, each like is counted once.
func TestAdopt(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		random := rand.New(rand.NewPCG(1, 2))
		from, to := newSite(t), newSite(t)
		if err := from.run(10 * time.Second); err != nil { // the processor creates the topics
			t.Fatal(err)
		}
		sent := int64(0)
		like := func(s *site, n int) {
			for range n {
				s.produce(&kgo.Record{Topic: s.cfg.Topics.Ingestion, Partition: random.Int32N(2), Value: fmt.Appendf(nil, "v%d", random.IntN(30))})
				time.Sleep(time.Duration(random.IntN(1000)) * time.Millisecond)
				sent++
			}
		}
		stopped := make(chan error)
		go func() { stopped <- from.run(5 * time.Minute) }()
		again := &kgo.Record{Topic: from.cfg.Topics.Ingestion, Partition: 1, Value: []byte("v1"), Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte("a")}}}
		like(from, 400)
		from.produce(again)
		sent++
		like(from, 300) // the last of these likes come after the processor has ended
		if err := <-stopped; err != nil {
			t.Fatal(err)
		}
		topics := from.cfg.Topics
		for _, topic := range append(topics.Aggregations[:], topics.Ingestion) {
			from.copy(to, topic, 0)
		}
		from.copy(to, topics.Changelog, 1) // the last transaction lacks its position
		if err := to.run(time.Minute); err == nil || !strings.Contains(err.Error(), "counter adopt") {
			t.Fatalf("a processor returned %v, want an error that refuses the copied topics", err)
		}
		f, err := fleet.Open(fleet.Config{ // Pane deliberately differs from the processors' pane
			Brokers: to.cfg.Brokers, Kafka: to.cfg.Client, Topics: topics, Group: "g", Pane: time.Hour,
		})
		if err != nil {
			t.Fatal(err)
		}
		defer f.Close()
		time.Sleep(time.Minute) // the group forgets the processor
		plan, err := f.PlanAdoption(t.Context())
		if err != nil || plan == nil || plan.Likes == 0 || plan.Likes >= sent {
			t.Fatalf("got %+v, %v; want a plan that rereads some but not all of the %d likes", plan, err, sent)
		}
		if err := f.Adopt(t.Context(), plan); err != nil {
			t.Fatal(err)
		}
		if plan, err := f.PlanAdoption(t.Context()); plan != nil || err != nil {
			t.Errorf("afterwards: %+v, %v; want nothing to adopt", plan, err)
		}
		go func() { stopped <- to.run(20 * time.Minute) }()
		again.Timestamp = time.Time{}
		to.produce(again) // the viewer got no answer to this like, and sends it again
		like(to, 100)
		if err := <-stopped; err != nil {
			t.Fatal(err)
		}
		report, err := audit.Run(t.Context(), to.audit())
		if err != nil || report.Findings > 0 || report.Counted != sent || report.Repeated != 1 {
			t.Errorf("%d likes were sent, one of them twice; want each counted once: %+v, %v", sent, report, err)
		}
	})
}
