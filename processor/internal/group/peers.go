package group

import (
	"context"
	"errors"
	"log/slog"
	"net"
	"sync"
	"time"
)

// off is a value for [Config.Addr]. With this value, the process neither listens for other
// processors nor watches them.
const off = "off"

// Config configures the connections to other processors.
type Config struct {
	// Addr is the address to listen at, host:port. If its host is empty, the field Host is used. With port 0,
	// the system chooses a free port. If Addr is "off" or "", this process neither listens nor watches others.
	Addr string
	// Host is the address from which this machine reaches Kafka. Other processors
	// connect to this address if Addr names no specific host.
	Host string
	// Network provides the connections. If it is nil, real TCP connections are used.
	// Tests use simulated networks.
	Network Network
	Log     *slog.Logger
	Metrics *Metrics
}

// Network connects processes.
type Network interface {
	Listen(network, addr string) (net.Listener, error)
	DialContext(ctx context.Context, network, addr string) (net.Conn, error)
}

type tcp struct{ net.Dialer }

func (*tcp) Listen(network, addr string) (net.Listener, error) { return net.Listen(network, addr) }

// Peers holds a process's connections to the other processors, and what the process
// knows about these processors.
type Peers struct {
	id       ID
	addr     string // the address to which others connect; empty if this process does not listen
	log      *slog.Logger
	metrics  *Metrics
	listener net.Listener // nil if this process does not listen
	network  Network
	running  sync.WaitGroup // the goroutines that watch peers
	serving  sync.WaitGroup // the goroutines that accept and serve connections

	mu       sync.Mutex // guards the rest
	closed   bool
	groups   map[string]*Membership
	detector detector
	links    map[ID]*link
	served   map[net.Conn]bool
	warned   bool // whether the warning about an unreachable peer has been logged
}

// Listen listens for other processors. If that fails, it logs a warning, and the
// process works without connections to other processors. If such a process dies, its partitions
// are taken over only when its session has timed out. The caller must close the
// Peers.
func Listen(cfg Config) *Peers {
	p := newPeers(cfg)
	host, port, err := net.SplitHostPort(cfg.Addr)
	if cfg.Addr == off || cfg.Addr == "" || host == "" && cfg.Host == "" {
		return p
	}
	if host == "" {
		host = cfg.Host
	}
	var l net.Listener
	if err == nil {
		l, err = p.network.Listen("tcp", net.JoinHostPort(host, port))
	}
	if err != nil {
		p.log.Warn("cannot listen for other processors: if this process dies, its partitions are taken over only after COUNTER_SESSION_TIMEOUT; "+
			"set COUNTER_PEER_ADDR to a free address of this machine", "addr", cfg.Addr, "err", err)
		return p
	}
	if ip := net.ParseIP(host); ip != nil && ip.IsUnspecified() && cfg.Host != "" {
		host = cfg.Host
	}
	_, port, _ = net.SplitHostPort(l.Addr().String())
	p.serve(l, net.JoinHostPort(host, port))
	return p
}

func newPeers(cfg Config) *Peers {
	if cfg.Network == nil {
		cfg.Network = new(tcp)
	}
	return &Peers{
		id: newID(), log: cfg.Log, metrics: cfg.Metrics, network: cfg.Network,
		groups: make(map[string]*Membership), links: make(map[ID]*link), served: make(map[net.Conn]bool),
		detector: detector{peers: make(map[ID]*peer)},
	}
}

// Join returns this process's membership in a group. It is called before the process joins that group.
func (p *Peers) Join(group string) *Membership {
	m := &Membership{peers: p, group: group, missed: -1}
	p.mu.Lock()
	defer p.mu.Unlock()
	p.groups[group] = m
	return m
}

// Close sends a goodbye message to the peers, and ends all connections. The peers conclude from the
// goodbye that this process has left its groups, so the caller must leave the groups first.
func (p *Peers) Close() {
	p.mu.Lock()
	p.closed = true
	for _, l := range p.links {
		l.stop()
	}
	p.mu.Unlock()
	p.running.Wait()
	p.stopServing()
	p.metrics.connected.Set(0)
}

// update replaces the list of the members that this process watches in a group.
func (p *Peers) update(group string, members []Member) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.addr == "" || p.closed {
		return
	}
	p.detector.update(time.Now(), group, members)
	for id, l := range p.links {
		if peer := p.detector.peers[id]; peer == nil || len(peer.members) == 0 || peer.addr != l.addr {
			l.stop()
			delete(p.links, id)
		}
	}
	for id, peer := range p.detector.peers {
		if len(peer.members) == 0 || p.links[id] != nil {
			continue
		}
		ctx, stop := context.WithCancel(context.Background())
		l := &link{peer: id, addr: peer.addr, stop: stop, since: time.Now(), notices: make(chan notice, maxNotices)}
		p.links[id] = l
		p.running.Go(func() { p.watch(ctx, l) })
	}
	p.count()
}

// count sets the metric of connected peers. The caller holds mu.
func (p *Peers) count() {
	n := 0
	for _, peer := range p.detector.peers {
		if len(peer.members) > 0 && peer.reached && !peer.lost {
			n++
		}
	}
	p.metrics.connected.Set(float64(n))
}

// announce sends a notice to all peers that this process watches.
func (p *Peers) announce(n notice) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, l := range p.links {
		select {
		case l.notices <- n:
		default: // the notice is dropped; the peer will learn from Kafka that the group is rebalancing
		}
	}
}

func (p *Peers) connected(id ID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.detector.connected(id)
	p.count()
}

func (p *Peers) beat(last, now time.Time) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.detector.beat(last, now)
}

// ended handles the end of a connection. If the peer has sent a goodbye, it is not suspected of
// being dead, and this process rejoins the peer's groups at once, without waiting for Kafka.
func (p *Peers) ended(id ID, why error) {
	p.mu.Lock()
	if errors.Is(why, errLeft) {
		p.detector.left(id)
	} else {
		p.detector.broken(id, isClosed(why))
	}
	p.count()
	p.mu.Unlock()
	if errors.Is(why, errLeft) {
		for m := range p.memberships(id) {
			m.Rejoin()
		}
	}
}

// unreachable handles a failed attempt to connect to a peer, and reports whether
// the peer is dead.
func (p *Peers) unreachable(began time.Time, l *link, err error) bool {
	now := time.Now()
	p.mu.Lock()
	defer p.mu.Unlock()
	if errors.Is(err, errUnknown) {
		p.detector.answered(l.peer)
		return false
	}
	peer := p.detector.peers[l.peer]
	if peer != nil && !peer.reached && now.Sub(l.since) > warnAfter && !p.warned {
		p.warned = true
		p.log.Warn("cannot connect to another processor: if no peer can reach that processor and it dies, its partitions are taken over only after COUNTER_SESSION_TIMEOUT; "+
			"open the port, or set COUNTER_PEER_ADDR on that processor", "addr", l.addr, "err", err)
	}
	return p.detector.unreachable(began, now, l.peer, isVacant(err))
}

// memberships returns the groups that a peer shares with this process, and the
// peer's member id in each.
func (p *Peers) memberships(id ID) map[*Membership]string {
	p.mu.Lock()
	defer p.mu.Unlock()
	shared := make(map[*Membership]string)
	if peer := p.detector.peers[id]; peer != nil {
		for group, memberID := range peer.members {
			if m := p.groups[group]; m != nil {
				shared[m] = memberID
			}
		}
	}
	return shared
}

// remove removes a dead peer from all groups that it shares with this process.
func (p *Peers) remove(ctx context.Context, id ID) {
	shared := p.memberships(id)
	p.metrics.removed.Inc()
	var removing sync.WaitGroup
	for m, memberID := range shared {
		removing.Go(func() {
			err := m.remove(ctx, memberID)
			switch {
			case err == nil:
				// Join again only if the latest assignment still lists the dead peer. Another process may
				// have removed the peer first, and the group may have rebalanced already.
				if p.memberships(id)[m] == memberID {
					m.Rejoin()
				}
				p.log.Info("a processor does not answer any more, and was removed from the group", "group", m.group, "member", memberID)
			case ctx.Err() == nil:
				p.log.Warn("cannot remove a processor that does not answer, waiting until its session times out", "group", m.group, "err", err)
			}
		})
	}
	removing.Wait()
}
