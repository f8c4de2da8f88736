package resize_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/counter/internal/audit"
	"distributed-counter/counter/internal/cluster"
	"distributed-counter/counter/internal/resize"
	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/window"
	"distributed-counter/test/fleettest"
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
	*fleettest.Fleet
	rng  *rand.Rand
	sent int64
}

func newCounter(t *testing.T, seed uint64) *counter {
	c := &counter{Fleet: fleettest.New(t), rng: rand.New(rand.NewPCG(seed, 0))}
	c.Cfg.IngestionPartitions = 2
	c.Client = c.Kafka.Client(kgo.DefaultProduceTopic(c.Cfg.Topics.Ingestion)) // it chooses the partitions
	return c
}

// start starts a processor, and returns a function that stops it.
func (c *counter) start() (stop func()) {
	stop = fleettest.Start(c.T, c.Next())
	time.Sleep(10 * time.Second)
	return stop
}

// like sends likes for some time.
func (c *counter) like(d time.Duration) {
	for end := time.Now().Add(d); time.Now().Before(end); time.Sleep(time.Duration(c.rng.IntN(3000)) * time.Millisecond) {
		c.Produce(&kgo.Record{Value: fmt.Appendf(nil, "v%d", c.rng.IntN(30))})
		c.sent++
	}
}

// resize changes the number of partitions to n, in as many attempts as it takes. Before each attempt, it may
// decide at random to go back to the old number instead. It returns the number of failed attempts.
// Nearly all failures occur because the test has cut the command off from Kafka.
func (c *counter) resize(n int) (cuts int) {
	for ; ; cuts++ {
		if c.rng.IntN(4) == 0 {
			n = c.Cfg.RepartitionPartitions
		}
		line := &cable{dial: c.Kafka.Net.DialContext}
		line.left.Store(int64(5 + c.rng.IntN(200+10*cuts))) // so that an attempt gets through in the end
		err := c.try(n, line)
		if err == nil {
			c.Cfg.RepartitionPartitions = n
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
	f, err := cluster.Open(cluster.Config{Brokers: c.Cfg.Brokers, Kafka: kafka, Topics: c.Cfg.Topics, Group: c.Cfg.Group})
	c.Must(err)
	defer f.Close()
	r, err := resize.Open(resize.Config{Brokers: c.Cfg.Brokers, Kafka: kafka, Topics: c.Cfg.Topics, Group: c.Cfg.Group, Fence: f.Fence})
	c.Must(err)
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
	t := c.Cfg.Topics
	report, err := audit.Run(c.Context(), audit.Config{
		Brokers: c.Cfg.Brokers, Kafka: c.Cfg.Client, Keys: c.Cfg.Keys.Window, Videos: 1000,
		Topics: audit.Topics{Ingestion: t.Ingestion, Repartition: t.Repartition, Changelog: t.Changelog, Live: t.Live, Dead: t.Dead, Finals: t.Aggregations},
	})
	c.Must(err)
	if report.Findings > 0 || report.Late > 0 || report.Counted != c.sent {
		c.Errorf("%d likes were sent; want each counted once, in its own window: %+v", c.sent, report)
	}
	c.Logf("%d partitions, %+v", c.Cfg.RepartitionPartitions, report.Sums)
}
