package resize_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/fleet"
	"distributed-counter/counter/internal/audit"
	"distributed-counter/counter/internal/resize"
	"distributed-counter/internal/kafkatest"
	"distributed-counter/internal/race"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
	"distributed-counter/processor/state"
	"distributed-counter/processor/window"
)

// The test changes the number of partitions several times. To imitate kill -9, it cuts the
// command off from Kafka at random points. Likes come before, during and after each change.
// The audit must find every like in its own window.
func TestResize(t *testing.T) {
	race.SkipSlow(t)
	cuts := 0
	for seed := range uint64(2) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCounter(t, seed)
				stop := c.start()
				c.like(3 * time.Minute)
				stop()
				for range 3 {
					c.like(time.Duration(c.rng.IntN(20)) * time.Second) // no processor is running, so these likes wait
					cuts += c.resize(1 + c.rng.IntN(7))
					stop = c.start()
					c.like(time.Duration(c.rng.IntN(150)) * time.Second)
					stop()
				}
				stop = c.start()
				time.Sleep(12 * time.Minute) // all windows close
				stop()
				c.audit()
			})
		})
	}
	t.Logf("the command was cut off from Kafka %d times", cuts)
	if cuts < 8 {
		t.Error("the command was interrupted too rarely, want at least 8 times")
	}
}

// counter is the system under test: a processor and its own Kafka cluster, connected by an in-memory network.
type counter struct {
	*testing.T
	rng        *rand.Rand
	net        *kfake.VirtualNetwork
	cluster    *kafkatest.Cluster
	cfg        pipeline.Config
	stores     stores
	partitions int
	cl         *kgo.Client
	sent       int64
}

// stores are the stores of a processor, in memory.
type stores struct{ disks []state.Disk }

func (s *stores) Open(p int) (state.Store, error) { return s.disks[p].Open() }
func (s *stores) Destroy(p int) error             { return s.disks[p].Destroy() }
func (s *stores) Partitions() ([]int, error)      { return nil, nil }

type health struct{}

func (health) Set(string, error)   {}
func (health) Note(string, string) {}

func newCounter(t *testing.T, seed uint64) *counter {
	t.Helper()
	c := &counter{T: t, rng: rand.New(rand.NewPCG(seed, 0)), net: new(kfake.VirtualNetwork), partitions: 3, stores: stores{make([]state.Disk, 10)}}
	c.cluster = kafkatest.StartOn(t, c.net)
	c.cfg = pipeline.Config{
		Brokers: c.cluster.ListenAddrs(), Client: []kgo.Opt{kgo.Dialer(c.net.DialContext)}, Group: "g", Topics: likes.DefaultTopics(),
		IngestionPartitions: 2, OutputPartitions: [3]int{1, 1, 1}, Replication: 1, IngestionRetention: 24 * time.Hour,
		Pane: time.Minute, Grace: 5 * time.Second, IdleAfter: 2 * time.Second, CommitInterval: 100 * time.Millisecond,
		LiveInterval: 100 * time.Millisecond, LiveBudget: 5000, Keys: window.KeyConfig{Window: 10 * time.Minute, Most: 1 << 20},
		Stores: &c.stores, Health: health{}, Log: slog.New(slog.NewTextHandler(t.Output(), &slog.HandlerOptions{Level: slog.LevelWarn})),
	}
	c.cl = c.cluster.Client(kgo.DefaultProduceTopic(c.cfg.Topics.Ingestion))
	return c
}

// start starts a processor, and returns a function that stops it.
func (c *counter) start() (stop func()) {
	ctx, cancel := context.WithCancel(context.Background())
	done := make(chan error, 1)
	cfg := c.cfg
	cfg.RepartitionPartitions, cfg.Metrics = c.partitions, prometheus.NewRegistry()
	go func() { done <- pipeline.Run(ctx, cfg) }()
	time.Sleep(10 * time.Second)
	return func() {
		cancel()
		if err := <-done; err != nil {
			c.Error(err)
		}
	}
}

// like sends likes for some time.
func (c *counter) like(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Duration(c.rng.IntN(3000)) * time.Millisecond) {
		r := &kgo.Record{Value: fmt.Appendf(nil, "v%d", c.rng.IntN(30))}
		if err := c.cl.ProduceSync(c.Context(), r).FirstErr(); err != nil {
			c.Fatal(err)
		}
		c.sent++
	}
}

// resize changes the number of partitions to n, in as many attempts as it takes. Before each attempt, it may
// decide at random to go back to the old number instead. It returns the number of failed attempts.
// Nearly all failures occur because the test has cut the command off from Kafka.
func (c *counter) resize(n int) (cuts int) {
	for ; ; cuts++ {
		if c.rng.IntN(4) == 0 {
			n = c.partitions
		}
		line := &cable{dial: c.net.DialContext}
		line.left.Store(int64(5 + c.rng.IntN(200)))
		err := c.try(n, line)
		if err == nil {
			c.partitions = n
			return cuts
		}
		if line.left.Load() > 0 {
			if !errors.Is(err, window.ErrUnsettled) {
				c.Fatalf("resize to %d partitions: %v", n, err)
			}
			c.start()() // as the error message advises
		}
	}
}

func (c *counter) try(n int, line *cable) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	line.cut = cancel
	kafka := []kgo.Opt{kgo.Dialer(line.connect)}
	f, err := fleet.Open(fleet.Config{Brokers: c.cfg.Brokers, Kafka: kafka, Topics: c.cfg.Topics, Group: c.cfg.Group})
	if err != nil {
		c.Fatal(err)
	}
	defer f.Close()
	r, err := resize.Open(resize.Config{Brokers: c.cfg.Brokers, Kafka: kafka, Topics: c.cfg.Topics, Group: c.cfg.Group, Fence: f.Fence})
	if err != nil {
		c.Fatal(err)
	}
	defer r.Close()
	p, err := r.Plan(ctx, n)
	if err != nil {
		return err
	}
	if err := r.Run(ctx, p); err != nil {
		return err
	}
	p, err = r.Plan(ctx, n)
	if err == nil && len(p.Steps) > 0 {
		c.Errorf("after a resize to %d partitions, a new plan for that number is %+v, want no steps", n, p)
	}
	return nil
}

// cable is a network that breaks forever after some writes.
type cable struct {
	dial func(context.Context, string, string) (net.Conn, error)
	left atomic.Int64
	cut  func()
}

var errCut = errors.New("cut off")

func (l *cable) connect(ctx context.Context, network, addr string) (net.Conn, error) {
	if l.left.Load() <= 0 {
		return nil, errCut
	}
	conn, err := l.dial(ctx, network, addr)
	return &cutConn{conn, l}, err
}

type cutConn struct {
	net.Conn
	line *cable
}

func (c *cutConn) Write(b []byte) (int, error) {
	if c.line.left.Add(-1) <= 0 {
		c.line.cut()
		return 0, errCut
	}
	return c.Conn.Write(b)
}

// audit checks that every like is counted once, in its own window.
func (c *counter) audit() {
	t := c.cfg.Topics
	report, err := audit.Run(c.Context(), audit.Config{
		Brokers: c.cfg.Brokers, Kafka: c.cfg.Client, Keys: c.cfg.Keys.Window, Videos: 1000,
		Topics: audit.Topics{Ingestion: t.Ingestion, Repartition: t.Repartition, Changelog: t.Changelog, Live: t.Live, Dead: t.Dead, Finals: t.Aggregations},
	})
	if err != nil {
		c.Fatal(err)
	}
	if report.Findings > 0 || report.Late > 0 || report.Counted != c.sent {
		c.Errorf("%d likes were sent; want each counted once, in its own window: %+v", c.sent, report)
	}
	c.Logf("%d partitions, %+v", c.partitions, report.Sums)
}
