package server

import (
	"container/list"
	"context"
	"net"
	"net/http"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/internal/remote"
)

// connectionsPerClient is the factor by which MaxClients and MaxPerAddress are multiplied to
// get the bounds for connections that are not WebSockets. A polling client uses two
// connections, one for a GET and one for a POST.
const connectionsPerClient = 2

// connections bounds the number of accepted connections, in total and per address.
// Once a connection becomes a WebSocket, it no longer counts toward these bounds; the
// Socket.IO server has its own bounds for WebSockets. When a bound is reached, the
// connection that has been idle for the longest time is closed. If none is idle, the new connection is
// closed.
type connections struct {
	most       int // in total
	perAddress int // from one address; 0: no bound
	isPeer     func(host string) bool
	unserved   prometheus.Counter
	refused    *prometheus.CounterVec
	evicted    prometheus.Counter

	mu    sync.Mutex // guards the fields below, and the fields of every host and connection
	open  map[net.Conn]*connection
	hosts map[string]*host
	idle  list.List // each *connection that waits for its next request; the one that has waited longest comes first
}

// host is an address with open connections.
type host struct {
	address string
	open    int
	idle    list.List // like connections.idle, but only for this address
}

// connection is an open connection.
type connection struct {
	conn   net.Conn
	host   *host // nil if the bound per address does not apply to the connection
	served bool  // the headers of a request have arrived
	// place and placeOfHost are this connection's elements in connections.idle and
	// host.idle. Both are nil while the connection is not idle.
	place, placeOfHost *list.Element
}

// connectionKey is the key of a request's connection in the context of the request.
type connectionKey struct{}

// newConnections returns connections that are bounded as cfg describes. Connections from a peer carry the
// requests of many clients, so the bound per address does not apply to them. If cfg.AddressHeader is set, all
// connections come from a proxy. The bound per address is then turned off, and the proxy itself must bound the
// connections of each client.
func newConnections(cfg Config, isPeer func(host string) bool) *connections {
	c := &connections{most: connectionsPerClient * cfg.MaxClients, perAddress: connectionsPerClient * cfg.MaxPerAddress,
		isPeer: isPeer,
		open:   make(map[net.Conn]*connection), hosts: make(map[string]*host),
		unserved: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "likes_gateway_connections_unserved_total",
			Help: "Connections that ended before the headers of a request had arrived.",
		}),
		refused: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "likes_gateway_connections_refused_total", Help: "Connections that were closed at once, because there were too many.",
		}, []string{"bound"}),
		evicted: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "likes_gateway_connections_evicted_total", Help: "Idle connections that were closed to make room for new ones.",
		}),
	}
	if cfg.AddressHeader != "" {
		c.perAddress = 0
	}
	return c
}

// accept handles a new connection. If a bound is reached and no idle connection can be evicted,
// accept closes the new connection before anything is read from it. The http.Server calls accept.
func (c *connections) accept(ctx context.Context, conn net.Conn) context.Context {
	from := conn.RemoteAddr().String()
	address, bounded := remote.Client(from), c.perAddress > 0
	if host, _, err := net.SplitHostPort(from); err == nil && bounded {
		bounded = !c.isPeer(host)
	}
	k := &connection{conn: conn}
	c.mu.Lock()
	defer c.mu.Unlock()
	h := c.hosts[address]
	switch {
	case bounded && h != nil && h.open >= c.perAddress && !c.evict(&h.idle):
		c.refuse(conn, "address")
		return ctx
	case len(c.open) >= c.most && !c.evict(&c.idle):
		c.refuse(conn, "all")
		return ctx
	}
	c.open[conn] = k
	if bounded {
		c.enter(k, address)
	}
	return context.WithValue(ctx, connectionKey{}, k)
}

// refuse closes a new connection that has not been added to c.open. The
// http.Server notices the closed connection at its first read.
// The caller holds mu.
func (c *connections) refuse(conn net.Conn, bound string) {
	c.refused.WithLabelValues(bound).Inc()
	_ = conn.Close()
}

// evict closes the connection that has been idle for the longest time, and reports whether there was one.
// HTTP allows a server to close an idle connection at any time. If a browser is sending a request at that moment,
// it repeats the request on another connection. The caller holds mu.
func (c *connections) evict(idle *list.List) bool {
	oldest := idle.Front()
	if oldest == nil {
		return false
	}
	k := oldest.Value.(*connection)
	c.forget(k)
	c.evicted.Inc()
	_ = k.conn.Close()
	return true
}

// change handles the change of a connection's state. It is called by the http.Server.
func (c *connections) change(conn net.Conn, state http.ConnState) {
	c.mu.Lock()
	defer c.mu.Unlock()
	k := c.open[conn]
	if k == nil {
		return // refused or evicted
	}
	c.stir(k)
	switch state {
	case http.StateIdle:
		k.place = c.idle.PushBack(k)
		if k.host != nil {
			k.placeOfHost = k.host.idle.PushBack(k)
		}
	case http.StateClosed, http.StateHijacked:
		if !k.served {
			c.unserved.Inc()
		}
		c.forget(k)
	}
}

// serve notes that the headers of a request have arrived on the connection.
func (c *connections) serve(k *connection) {
	c.mu.Lock()
	defer c.mu.Unlock()
	k.served = true
}

// stir removes k from the lists of idle connections. The caller holds mu.
func (c *connections) stir(k *connection) {
	if k.place != nil {
		c.idle.Remove(k.place)
		k.place = nil
	}
	if k.placeOfHost != nil {
		k.host.idle.Remove(k.placeOfHost)
		k.placeOfHost = nil
	}
}

// forget removes a connection. The caller holds mu.
func (c *connections) forget(k *connection) {
	c.stir(k)
	c.leave(k)
	delete(c.open, k.conn)
}

// enter adds a connection to the count of its address. The caller holds mu.
func (c *connections) enter(k *connection, address string) {
	h := c.hosts[address]
	if h == nil {
		h = &host{address: address}
		c.hosts[address] = h
	}
	h.open++
	k.host = h
}

// leave removes a connection from the count of its address. The caller holds mu.
func (c *connections) leave(k *connection) {
	if k.host == nil {
		return
	}
	if k.host.open--; k.host.open == 0 {
		delete(c.hosts, k.host.address)
	}
	k.host = nil
}
