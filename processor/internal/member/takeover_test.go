package member_test

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"syscall"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
	"distributed-counter/processor/pipeline"
)

// machine is the network of a process that can be killed.
type machine struct {
	*kfake.VirtualNetwork

	peers net.Listener // accepts connections from other processors

	mu    sync.Mutex // guards the rest
	dead  bool
	conns []net.Conn
}

func (m *machine) Listen(network, addr string) (net.Listener, error) {
	l, err := m.VirtualNetwork.Listen(network, addr)
	m.peers = &accepting{l, m}
	return m.peers, err
}

type accepting struct {
	net.Listener
	m *machine
}

func (a *accepting) Accept() (net.Conn, error) {
	conn, err := a.Listener.Accept()
	if err == nil {
		a.m.add(conn)
	}
	return conn, err
}

func (m *machine) add(conn net.Conn) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.conns = append(m.conns, conn)
}

func (m *machine) DialContext(ctx context.Context, network, addr string) (net.Conn, error) {
	m.mu.Lock()
	dead := m.dead
	m.mu.Unlock()
	if dead {
		select {
		case <-time.After(time.Second): // a client that redials without a pause would stop synctest's clock
		case <-ctx.Done(): // the client is closed: return at once, so that this goroutine does not outlive the test
		}
		return nil, errors.New("this process is dead")
	}
	conn, err := m.VirtualNetwork.DialContext(ctx, network, addr)
	if err != nil {
		return nil, fmt.Errorf("%w: %w", syscall.ECONNREFUSED, err)
	}
	m.add(conn)
	return conn, nil
}

// kill closes all connections, as the kernel does when a process is killed.
func (m *machine) kill() {
	m.mu.Lock()
	m.dead = true
	conns := m.conns
	m.mu.Unlock()
	m.peers.Close()
	for _, c := range conns {
		c.Close()
	}
}

// A processor is killed while likes come in. Running counts must resume long before the dead processor's session times
// out after six seconds. The test measures the pause in fake time, so a busy machine does not matter.
func TestTakeoverNeedsNoSession(t *testing.T) {
	race.SkipSlow(t)
	synctest.Test(t, func(t *testing.T) {
		const most = time.Second // a takeover usually takes 0.2 to 0.4 s
		cfg, kafka := pipelinetest.New(t)
		ctx, stop := context.WithCancel(context.Background())
		defer stop()
		machines := make([]*machine, 3)
		done := make(chan error, len(machines))
		for i := range machines {
			m := &machine{VirtualNetwork: kafka.Net}
			one := cfg
			one.Client, one.PeerNetwork, one.PeerAddr = []kgo.Opt{kgo.Dialer(m.DialContext)}, m, fmt.Sprintf("localhost:%d", 9301+i)
			one.Stores, one.Metrics = new(pipelinetest.Disks), prometheus.NewRegistry()
			machines[i] = m
			go func() { done <- pipeline.Run(ctx, one) }()
		}
		time.Sleep(20 * time.Second)
		s := startSilence(t, ctx, cfg, kafka)
		time.Sleep(5 * time.Second)
		for _, m := range machines[1:] {
			s.begin()
			m.kill()
			time.Sleep(10 * time.Second)
			if longest := s.longest(); longest > most {
				t.Errorf("running counts stood still for %v after a processor was killed, want at most %v", longest, most)
			} else {
				t.Logf("running counts stood still for %v", longest)
			}
		}
		stop()
		s.cl.Close()
		for range machines {
			<-done
		}
	})
}

// silence measures pauses in running counts. It sends likes for nine videos: one video for each pair of an ingestion
// partition and a repartition partition. It notes the longest time for which any of these videos got no running count.
type silence struct {
	cl *kgo.Client

	mu   sync.Mutex // guards the rest
	last map[string]time.Time
	most time.Duration
}

func startSilence(t *testing.T, ctx context.Context, cfg pipeline.Config, kafka *kafkatest.Cluster) *silence {
	cl := kafka.Client(kgo.RecordPartitioner(kgo.ManualPartitioner()),
		kgo.ConsumeTopics(cfg.Topics.Live), kgo.FetchIsolationLevel(kgo.ReadCommitted()), kafkatest.ShortFetches())
	s := &silence{cl: cl, last: make(map[string]time.Time)}
	var videos [9]string
	for i := range videos {
		for n := 0; videos[i] == "" || likes.Partition([]byte(videos[i]), 3) != i/3; n++ {
			videos[i] = fmt.Sprintf("video-%d-%d", i, n)
		}
	}
	go func() {
		for i := 0; ctx.Err() == nil; i = (i + 1) % len(videos) {
			cl.Produce(ctx, &kgo.Record{Topic: cfg.Topics.Ingestion, Partition: int32(i % 3), Value: []byte(videos[i])}, nil)
			time.Sleep(2 * time.Millisecond)
		}
	}()
	go func() {
		for ctx.Err() == nil {
			fetches := cl.PollFetches(ctx)
			s.mu.Lock()
			fetches.EachRecord(func(r *kgo.Record) {
				if at, known := s.last[string(r.Key)]; known {
					s.most = max(s.most, time.Since(at))
				}
				s.last[string(r.Key)] = time.Now()
			})
			s.mu.Unlock()
		}
	}()
	return s
}

func (s *silence) begin() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.most = 0
}

// longest returns the longest silence since the method begin was last called, including silences that have not
// ended.
func (s *silence) longest() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, at := range s.last {
		s.most = max(s.most, time.Since(at))
	}
	return s.most
}
