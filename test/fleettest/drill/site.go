package drill

import (
	"context"
	"log/slog"
	"net"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/admin"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/outage"
	"distributed-counter/likes"
)

// Partitions is the number of brokers, and of the partitions of each topic. Each broker leads one of them.
const Partitions = 2

// spareSeed is a further address of the first broker, which no broker advertises.
const spareSeed = "seed:9092"

// Site is what a program runs on.
type Site struct {
	*testing.T
	Kafka   *kafkatest.Cluster // no outage hits the clients that it makes
	Topics  likes.Topics
	Brokers []string  // the program's seeds
	Options []kgo.Opt // for the program's clients
	Log     *slog.Logger
	// These two are new at each start of the program.
	Health  *admin.Health
	Metrics *prometheus.Registry

	network *outage.Network
	client  *kgo.Client
}

func newSite(t *testing.T) *Site {
	s := &Site{T: t, Topics: likes.DefaultTopics(), Log: slog.New(slog.NewTextHandler(t.Output(), nil))}
	s.Kafka = kafkatest.StartInMemory(t, kfake.NumBrokers(Partitions), kfake.Ports(9092, 9093))
	addrs := s.Kafka.ListenAddrs()
	s.Brokers = append([]string{spareSeed}, addrs...)
	s.network = outage.New(func(ctx context.Context, network, addr string) (net.Conn, error) {
		if addr == spareSeed {
			addr = addrs[0]
		}
		return s.Kafka.Net.DialContext(ctx, network, addr)
	})
	t.Cleanup(func() { time.Sleep(time.Second) }) // a dial may outlive its client
	s.Options = []kgo.Opt{kgo.Dialer(s.network.Dial)}
	s.client = s.Kafka.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerLinger(0))
	return s
}

// Must ends the test if there is an error.
func (s *Site) Must(err error) {
	s.Helper()
	if err != nil {
		s.Fatal(err)
	}
}

// Create creates topics.
func (s *Site) Create(topics ...string) {
	for _, topic := range topics {
		s.Must(s.Kafka.CreateTopic(topic, Partitions, nil))
	}
	s.Spread(topics...)
}

// Spread gives each broker a partition of each topic.
func (s *Site) Spread(topics ...string) {
	for _, topic := range topics {
		for p := range int32(Partitions) {
			s.Must(s.Kafka.MoveTopicPartition(topic, p, p))
		}
	}
}

// CreateCounts creates the topics of running and final counts.
func (s *Site) CreateCounts() { s.Create(append(s.Topics.Aggregations[:], s.Topics.Live)...) }

// Produce writes a record to the partition whose turn the nth like is.
func (s *Site) Produce(n int, topic string, key, value []byte) {
	s.Helper()
	record := &kgo.Record{Topic: topic, Partition: int32(n % Partitions), Key: key, Value: value}
	kafkatest.Produce(s.T, s.client, record)
}

// Publish writes the running counts and a final count of the nth like, as a processor would.
func (s *Site) Publish(n int) {
	video, now := likes.VideoID(Video(n)), time.Now().UTC()
	running := likes.RunningCounts{Video: video, Total: 1, AsOf: now}
	for i, w := range likes.Windows {
		length := time.Duration(w.Panes) * time.Minute
		running.Windows[i] = likes.WindowCount{Start: now.Truncate(length), End: now.Truncate(length).Add(length)}
	}
	end := now.Truncate(time.Minute)
	final := likes.Final{Type: "1min", Video: video, Count: 1, Total: 1, Start: end.Add(-time.Minute), End: end}
	s.Produce(n, s.Topics.Live, []byte(video), running.Append(nil))
	s.Produce(n, s.Topics.Aggregations[0], []byte(video), final.Append(nil))
}

// Gauge returns the sum of a gauge's values. The gauge must exist, since an alert cannot fire without it.
func (s *Site) Gauge(name string) (sum float64) {
	s.Helper()
	families, err := s.Metrics.Gather()
	s.Must(err)
	for _, family := range families {
		if family.GetName() != name {
			continue
		}
		for _, m := range family.GetMetric() {
			sum += m.GetGauge().GetValue()
		}
		return sum
	}
	s.Fatalf("the program has no metric %s", name)
	return 0
}

// Complains reports whether a health check is not ready, or has a note.
func (s *Site) Complains() bool {
	checks := s.Health.Report().Checks
	return slices.ContainsFunc(checks, func(c admin.CheckReport) bool { return c.Reason+c.Note != "" })
}
