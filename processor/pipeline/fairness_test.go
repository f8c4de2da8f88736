package pipeline_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafkatest"
	"distributed-counter/internal/race"
	"distributed-counter/likes"
	"distributed-counter/processor/pipeline"
)

// link is a network that delays what a processor sends.
type link struct {
	*kfake.VirtualNetwork
	request time.Duration // the delay of each request
	commit  time.Duration // extra delay of a transaction; each Produce or EndTxn request waits half this time
	bytes   int           // how many bytes all connections together can send per second; 0 sets no limit
	quota   int           // bytes per second that the broker accepts on average; 0 sets no limit
	hangs   atomic.Bool   // if true, nothing arrives any more, but connections stay open

	mu   sync.Mutex // guards the rest
	paid time.Time  // when sending would end if all bytes so far were sent at the rate of the quota
	free time.Time  // when everything sent so far has arrived
}

// options returns the options of a client that sends over the link.
func (l *link) options() []kgo.Opt { return []kgo.Opt{kgo.Dialer(l.dial)} }

func (l *link) dial(ctx context.Context, network, address string) (net.Conn, error) {
	conn, err := l.DialContext(ctx, network, address)
	if err != nil {
		return nil, err
	}
	c := &linkConn{Conn: conn, link: l, sent: make(chan []byte, 1024), closed: make(chan struct{})}
	go c.deliver()
	return c, nil
}

// linkConn delivers written bytes after a delay, as a network does. If Write
// itself took time, fake time would stop for good: Kafka's client holds a lock
// while it writes, and fake time does not move while a goroutine waits for a
// lock.
type linkConn struct {
	net.Conn
	link   *link
	sent   chan []byte
	close  sync.Once
	closed chan struct{}
}

func (c *linkConn) Write(b []byte) (int, error) {
	select {
	case c.sent <- bytes.Clone(b):
		return len(b), nil
	case <-c.closed:
		return 0, net.ErrClosed
	}
}

func (c *linkConn) deliver() {
	for {
		select {
		case b := <-c.sent:
			time.Sleep(c.link.request + c.link.replicate(b) + c.link.queue(len(b)))
			if c.link.hangs.Load() {
				continue
			}
			if _, err := c.Conn.Write(b); err != nil {
				_ = c.Close()
				return
			}
			time.Sleep(c.link.throttle(len(b)))
		case <-c.closed:
			return
		}
	}
}

func (c *linkConn) Close() error {
	c.close.Do(func() { close(c.closed) })
	return c.Conn.Close()
}

// queue puts a request of the given size in line, and returns how long it takes to arrive.
// Small requests do not wait, since they fit between the large requests of other
// connections.
func (l *link) queue(bytes int) time.Duration {
	if l.bytes == 0 || bytes < 1000 {
		return 0
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if now := time.Now(); l.free.Before(now) {
		l.free = now
	}
	l.free = l.free.Add(time.Duration(bytes) * time.Second / time.Duration(l.bytes))
	return time.Until(l.free)
}

// replicate returns how long a request waits for the broker's followers.
func (l *link) replicate(request []byte) time.Duration {
	if key := kmsg.Key(binary.BigEndian.Uint16(request[4:])); key == kmsg.Produce || key == kmsg.EndTxn {
		return l.commit / 2
	}
	return 0
}

// throttle returns how long the broker ignores a connection after a request of the given size.
// As in Apache Kafka, a producer may send ten seconds' worth of its quota in one burst. Small requests
// do not count against the quota, since most of them carry no records.
func (l *link) throttle(bytes int) time.Duration {
	if l.quota == 0 || bytes < 1000 {
		return 0
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	if unused := time.Now().Add(-10 * time.Second); l.paid.Before(unused) {
		l.paid = unused
	}
	l.paid = l.paid.Add(time.Duration(bytes) * time.Second / time.Duration(l.quota))
	return time.Until(l.paid)
}

// counters returns the counters and gauges of a processor, by name, each summed
// over its labels.
func counters(t *testing.T, cfg pipeline.Config) map[string]float64 {
	t.Helper()
	families, err := cfg.Metrics.(*prometheus.Registry).Gather()
	if err != nil {
		t.Fatal(err)
	}
	values := make(map[string]float64)
	for _, f := range families {
		for _, m := range f.Metric {
			values[f.GetName()] += m.GetCounter().GetValue() + m.GetGauge().GetValue()
		}
	}
	return values
}

// start runs a processor until the returned function is called. That function fails the test if the
// processor has ended by itself.
func start(t *testing.T, cfg pipeline.Config) (stop func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(context.Background()) // not t.Context(), so that stop may run as a cleanup
	done := make(chan error, 1)
	go func() { done <- pipeline.Run(ctx, cfg) }()
	return func() {
		t.Helper()
		select {
		case err := <-done:
			t.Errorf("the processor ended by itself: %v", err)
			cancel()
			return
		default:
		}
		cancel()
		if err := <-done; err != nil {
			t.Error(err)
		}
	}
}

// runFor runs a processor until it ends by itself, or for at most the given time.
func runFor(t *testing.T, cfg pipeline.Config, d time.Duration) error {
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	return pipeline.Run(ctx, cfg)
}

// In each second, 50 videos get likes, but each of three partitions may send only ten
// running counts. In addition, a transaction takes longer than LiveInterval.
// Still, every window closes on time, and running counts are sent throughout the test.
func TestFinalCountsDoNotStarve(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := broker(t)
		cfg.Client = (&link{VirtualNetwork: kafka.Net, request: 60 * time.Millisecond}).options()
		cfg.LiveBudget = 10
		stop := start(t, cfg)
		time.Sleep(10 * time.Second)
		cl := kafka.Client(kgo.ProducerLinger(0),
			kgo.ConsumeTopics(cfg.Topics.Aggregations[0]), kgo.FetchIsolationLevel(kgo.ReadCommitted()))
		time.Sleep(time.Until(time.Now().Truncate(time.Minute).Add(time.Minute)))
		const minutes = 3
		end := time.Now().Add(minutes * time.Minute)
		go func() {
			for i := 0; time.Now().Before(end); i++ {
				cl.Produce(context.Background(), &kgo.Record{Topic: cfg.Topics.Ingestion, Value: fmt.Appendf(nil, "video %d", i%50)}, nil)
				time.Sleep(20 * time.Millisecond)
			}
		}()
		finals := 0
		kafkatest.Poll(t, cl, time.Until(end), func(r *kgo.Record) {
			finals++
			count, err := likes.ParseFinal(r.Value)
			if late := time.Since(count.End); err != nil || late > cfg.Grace+cfg.IdleAfter+5*time.Second {
				t.Errorf("final count %s came %v after its window's end, error %v", r.Value, late, err)
			}
		})
		if want := (minutes - 1) * 50; finals != want {
			t.Errorf("%d final counts in %d minutes, want %d", finals, minutes, want)
		}
		if sent := counters(t, cfg)["likes_running_counts_total"]; sent < minutes*60*10 {
			t.Errorf("%v running counts in %d minutes, want at least %d", sent, minutes, minutes*60*10)
		}
		stop()
	})
}

// A processor was away for ten hours. The backlog waits in Kafka, not in memory, while
// the processor publishes the panes, many of them in each transaction.
func TestBacklogStaysInKafka(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		cfg, kafka := broker(t)
		cfg.Client = (&link{VirtualNetwork: kafka.Net, request: 5 * time.Millisecond}).options()
		cfg.IngestionPartitions = 1 // otherwise a pane stays open until the slowest partition has been read
		stop := start(t, cfg)
		time.Sleep(10 * time.Second)
		stop()
		cl := kafka.Client()
		const panes, each = 600, 30
		for range panes {
			time.Sleep(time.Minute)
			for i := range each {
				cl.Produce(t.Context(), &kgo.Record{Topic: cfg.Topics.Ingestion, Value: fmt.Appendf(nil, "video %d", i)}, nil)
			}
		}
		if err := cl.Flush(t.Context()); err != nil {
			t.Fatal(err)
		}
		cfg.Metrics = prometheus.NewRegistry()
		stop = start(t, cfg)
		var waiting, final float64
		for end := time.Now().Add(10 * time.Minute); final < panes*each && time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
			c := counters(t, cfg)
			// Each video gets a like every minute, and so a final count every minute,
			// another one every five minutes, and a third one every ten minutes.
			final = c["likes_final_counts_total"] / (1 + 1./5 + 1./10)
			waiting = max(waiting, c["likes_counted_total"]-final)
		}
		if final < (panes-1)*each {
			t.Errorf("%v likes are in final counts, want at least %d", final, (panes-1)*each)
		}
		// The limit is generous, because each of three partitions publishes the panes in its own
		// transactions, and running counts take transactions as well.
		if n := counters(t, cfg)["likes_transactions_total"]; n > panes/2 {
			t.Errorf("%v transactions for %d panes, want at most %d, with several panes in each", n, panes, panes/2)
		}
		// PARTITION sends the likes of up to 64 panes at once, and a few more panes
		// may already be waiting. A limit of 100 panes leaves some margin.
		if most := float64(100 * each); waiting > most {
			t.Errorf("%v likes were folded but not published, want at most %v", waiting, most)
		}
		stop()
	})
}
