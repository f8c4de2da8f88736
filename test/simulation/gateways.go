package simulation

import (
	"context"
	"fmt"
	"net"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/gateway/server"
	"distributed-counter/internal/testing/sockettest"
	"distributed-counter/test/gatewaytest"
)

// gatewayHost is a machine on which gateways run one after the other.
type gatewayHost struct {
	w    *world
	name string

	mu     sync.Mutex     // guards the rest
	run    *gatewayLife   // nil while no gateway runs
	folder *gatewayFolder // if it is nil, the gateways keep their counts in memory, and have no history
	kills  int
}

// gatewayLife is one run of a gateway.
type gatewayLife struct {
	g      *gatewayHost
	wire   *wire // to the broker
	viewer *viewerNetwork
	cancel context.CancelFunc
	done   chan struct{}
	began  time.Time

	mu       sync.Mutex // guards the rest
	ready    time.Time  // when the gateway became ready; zero while it is not ready
	dead     bool
	troubles []trouble
}

// trouble is a period in which a gateway has a fault or recovers from it. During this period, the
// gateway's viewers need not be up to date.
type trouble struct{ from, to time.Time }

// recovery is how long a gateway may take to catch up once its network works
// again. Its Kafka client waits up to two seconds between two attempts, and may have to
// look up the partitions' leaders.
const recovery = 5 * time.Second

// viewerNetwork is the network between viewers and a gateway.
type viewerNetwork struct {
	*sockettest.Network
	mu    sync.Mutex // guards conns
	conns []net.Conn
}

// Accept records the connection, so that it can be cut.
func (s *viewerNetwork) Accept() (net.Conn, error) {
	c, err := s.Network.Accept()
	if err == nil {
		s.mu.Lock()
		s.conns = append(s.conns, c)
		s.mu.Unlock()
	}
	return c, err
}

func (s *viewerNetwork) cut() {
	s.Close()
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, c := range s.conns {
		c.Close()
	}
}

// ReadyWith implements server.Health.
func (l *gatewayLife) ReadyWith(string) { l.Ready() }

// Ready implements feed.Health.
func (l *gatewayLife) Ready() { l.setReady(time.Now()) }

// NotReady implements feed.Health.
func (l *gatewayLife) NotReady(string) { l.setReady(time.Time{}) }

func (l *gatewayLife) setReady(at time.Time) {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.ready.IsZero() || at.IsZero() {
		l.ready = at
	}
}

// startGateways starts n gateways. It may be called before any topic exists.
func (w *world) startGateways(n int) {
	for range n {
		w.addGateway(nil)
	}
}

// addGateway starts a gateway on a new host. Only the first host of a world may have a folder.
func (w *world) addGateway(folder *gatewayFolder) *gatewayHost {
	g := &gatewayHost{w: w, name: fmt.Sprintf("g%d", len(w.gateways)+1), folder: folder}
	w.gateways = append(w.gateways, g)
	g.start()
	return g
}

func (g *gatewayHost) start() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.run != nil {
		return
	}
	ctx, cancel := context.WithCancel(context.Background())
	l := &gatewayLife{g: g, wire: g.w.newWire(), cancel: cancel, done: make(chan struct{}), began: time.Now(),
		viewer: &viewerNetwork{Network: sockettest.Listen()}}
	l.wire.transfer = l.transferTime
	l.wire.mutate = g.w.mutateGateway
	g.run = l
	g.w.note("%s starts", g.name)
	cfg := server.Config{
		Listener: l.viewer, Brokers: g.w.cluster.ListenAddrs(), Topics: g.w.topics, Group: g.w.cfg.Group,
		Health: l, Log: g.w.logger(g.name), Kafka: []kgo.Opt{kgo.Dialer(l.wire.dial)},
		Pane: g.w.plan.pane, CommitInterval: g.w.cfg.CommitInterval,
	}
	if g.folder != nil {
		cfg.Store, cfg.HistoryBytes = g.folder, gatewayHistory
	}
	g.w.background.Go(func() {
		defer close(l.done)
		err := gatewaytest.Run(ctx, cfg)
		l.mu.Lock()
		defer l.mu.Unlock()
		if !l.dead && (err != nil || ctx.Err() == nil) {
			g.w.addViolation("%s stopped: %v", g.name, err)
		}
		l.dead = true
	})
}

// life returns the current life, or nil.
func (g *gatewayHost) life() *gatewayLife {
	g.mu.Lock()
	defer g.mu.Unlock()
	return g.run
}

// stop sends the equivalent of SIGTERM, and waits until the gateway has ended.
func (g *gatewayHost) stop() {
	l := g.take()
	if l == nil {
		return
	}
	g.w.note("%s is stopping", g.name)
	l.cancel()
	select {
	case <-l.done:
	case <-time.After(time.Minute):
		g.w.addViolation("%s did not stop within a minute", g.name)
	}
	l.wire.cut()
}

// kill simulates kill -9: from this instant on, the gateway reaches neither Kafka nor its
// viewers. Its folder may lose its last writes, as in a power cut.
func (g *gatewayHost) kill() {
	l := g.take()
	if l == nil {
		return
	}
	g.w.note("%s is killed", g.name)
	g.crashFolder()
	l.mu.Lock()
	l.dead = true
	l.mu.Unlock()
	l.viewer.cut()
	l.wire.cut()
	l.wire.resume()
	l.cancel()
}

func (g *gatewayHost) crashFolder() {
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.folder == nil {
		return
	}
	g.kills++
	lost := g.w.rand("folder of a gateway", g.kills).IntN(mostLostWrites + 1)
	g.w.note("the folder of %s loses up to %d writes", g.name, lost)
	g.w.counters.add("crashes of a gateway with a folder")
	g.folder = g.folder.afterCrash(lost)
}

func (g *gatewayHost) take() *gatewayLife {
	g.mu.Lock()
	defer g.mu.Unlock()
	l := g.run
	g.run = nil
	return l
}
