package fleet_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/fleet"
	"distributed-counter/counter/internal/audit"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/test/fleettest"
)

// site is a Kafka cluster, and a processor that has no store yet.
type site struct{ *fleettest.Fleet }

func newSite(t *testing.T) *site {
	s := &site{fleettest.New(t)}
	s.Cfg.IngestionPartitions = 2
	s.Cfg.PeerAddr = "off" // so fetches and heartbeats are as rare as commits
	return s
}

// run lets the processor count for some time, and returns its error.
func (s *site) run(d time.Duration) error { return fleettest.RunFor(s.T, s.Next(), d) }

// open opens the site as a command with the processor's settings does, until the test ends.
func (s *site) open() *fleet.Fleet {
	c := s.Cfg
	f, err := fleet.Open(fleet.Config{Brokers: c.Brokers, Kafka: c.Client, Topics: c.Topics, Group: c.Group,
		Pane: c.Pane, Grace: c.Grace, IdleAfter: c.IdleAfter, Viewers: c.Viewers})
	s.Must(err)
	s.Cleanup(f.Close)
	return f
}

// audit returns the configuration for an audit of the site.
func (s *site) audit() audit.Config {
	t := s.Cfg.Topics
	return audit.Config{
		Brokers: s.Cfg.Brokers, Kafka: s.Cfg.Client, Keys: s.Cfg.Keys.Window, Videos: 1000, Topics: audit.Topics{
			Ingestion: t.Ingestion, Repartition: t.Repartition, Changelog: t.Changelog, Live: t.Live, Dead: t.Dead, Finals: t.Aggregations,
		},
	}
}

// copy copies the committed records of a topic to another site. The last argument is the number
// of records to leave out at the end. The copies do not keep their original offsets.
func (s *site) copy(to *site, topic string, without int) {
	s.Helper()
	listed, err := kadm.NewClient(s.Client).ListTopics(s.Context(), topic)
	s.Must(err)
	policy := "delete"
	if topic == s.Cfg.Topics.Changelog || topic == s.Cfg.Viewers.Pairs {
		policy = "compact"
	}
	config := map[string]*string{"cleanup.policy": &policy}
	_, err = kadm.NewClient(to.Client).CreateTopic(s.Context(), int32(len(listed[topic].Partitions)), 1, config, topic)
	s.Must(err)
	other := to.Kafka.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.TransactionalID("shift"))
	defer other.Close()
	s.Must(other.BeginTransaction())
	for range 5 { // these records are aborted, and only shift the offsets
		kafkatest.Produce(s, other, &kgo.Record{Topic: topic})
	}
	s.Must(other.EndTransaction(s.Context(), kgo.TryAbort))
	cl := s.Kafka.Client(kgo.ConsumeTopics(topic), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
	defer cl.Close()
	var all []*kgo.Record
	kafkatest.Poll(s, cl, 10*time.Second, func(r *kgo.Record) { all = append(all, r) })
	for _, r := range all[:len(all)-without] {
		to.Produce(&kgo.Record{Topic: topic, Partition: r.Partition, Key: r.Key, Value: r.Value, Headers: r.Headers, Timestamp: r.Timestamp})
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
				s.Produce(&kgo.Record{Topic: s.Cfg.Topics.Ingestion, Partition: random.Int32N(2), Value: fmt.Appendf(nil, "v%d", random.IntN(30))})
				time.Sleep(time.Duration(random.IntN(1000)) * time.Millisecond)
				sent++
			}
		}
		stopped := make(chan error)
		go func() { stopped <- from.run(5 * time.Minute) }()
		again := &kgo.Record{Topic: from.Cfg.Topics.Ingestion, Partition: 1, Value: []byte("v1"), Headers: []kgo.RecordHeader{{Key: "idempotency-key", Value: []byte("a")}}}
		like(from, 400)
		from.Produce(again)
		sent++
		like(from, 300) // the last of these likes come after the processor has ended
		if err := <-stopped; err != nil {
			t.Fatal(err)
		}
		topics := from.Cfg.Topics
		for _, topic := range append(topics.Aggregations[:], topics.Ingestion) {
			from.copy(to, topic, 0)
		}
		from.copy(to, topics.Changelog, 1) // the last transaction lacks its position
		if err := to.run(time.Minute); err == nil || !strings.Contains(err.Error(), "counter adopt") {
			t.Fatalf("a processor returned %v, want an error that refuses the copied topics", err)
		}
		f, err := fleet.Open(fleet.Config{ // Pane deliberately differs from the processors' pane
			Brokers: to.Cfg.Brokers, Kafka: to.Cfg.Client, Topics: topics, Group: "g", Pane: time.Hour,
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
		to.Produce(again) // the viewer got no answer to this like, and sends it again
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
