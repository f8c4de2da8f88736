// Package limits keeps slow or numerous clients from using up the connections of an HTTP server. It bounds how many
// are open, how long a request's body may take, and how much the kernel buffers for a stream.
package limits

import (
	"container/list"
	"context"
	"net"
	"net/http"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"distributed-counter/gateway/internal/clients"
	"distributed-counter/internal/http/remote"
)

// connectionsPerClient is the factor by which the bounds for clients are multiplied to
// get the bounds for connections that serve requests. A polling client uses two
// connections, one for a GET and one for a POST.
const connectionsPerClient = 2

// Connections bounds the number of accepted connections, in total and per address.
// Once a connection becomes a WebSocket or a stream, it counts toward the bounds of the
// roster instead. When a bound is reached, the
// connection that has been idle for the longest time is closed. If none is idle, the new connection is
// closed.
type Connections struct {
	most       int // in total
	perAddress int // from one address; 0: no bound
	files      int // as in Bounds
	roster     *clients.Roster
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
	idle    list.List // like Connections.idle, but only for this address
}

// connection is an open connection.
type connection struct {
	conn   net.Conn
	host   *host // nil if the bound per address does not apply to the connection
	served bool  // the headers of a request have arrived
	// place and placeOfHost are this connection's elements in Connections.idle and
	// host.idle. Both are nil while the connection is not idle.
	place, placeOfHost *list.Element
}

// connectionKey is the key of a request's connection in the context of the request.
type connectionKey struct{}

// Bounds are the numbers from which the bounds of connections follow.
type Bounds struct {
	Clients    int
	PerAddress int // clients of one address; 0 is no bound
	Files      int // connections of all kinds together, including those of the roster's clients
}

// NewConnections returns bounded connections. Those from a peer carry the requests of many clients, so the bound per
// address does not apply to them.
func NewConnections(b Bounds, roster *clients.Roster, isPeer func(string) bool, r prometheus.Registerer) *Connections {
	auto := promauto.With(r)
	return &Connections{most: connectionsPerClient * b.Clients, perAddress: connectionsPerClient * b.PerAddress,
		files: b.Files, roster: roster, isPeer: isPeer,
		open: make(map[net.Conn]*connection), hosts: make(map[string]*host),
		unserved: auto.NewCounter(prometheus.CounterOpts{
			Name: "likes_gateway_connections_unserved_total",
			Help: "Connections that ended before the headers of a request had arrived.",
		}),
		refused: auto.NewCounterVec(prometheus.CounterOpts{
			Name: "likes_gateway_connections_refused_total", Help: "Connections that were closed at once, because there were too many.",
		}, []string{"bound"}),
		evicted: auto.NewCounter(prometheus.CounterOpts{
			Name: "likes_gateway_connections_evicted_total", Help: "Idle connections that were closed to make room for new ones.",
		}),
	}
}

// Accept handles a new connection. If a bound is reached and no idle connection can be evicted,
// Accept closes the new connection before anything is read from it. The http.Server calls Accept.
func (c *Connections) Accept(ctx context.Context, conn net.Conn) context.Context {
	from := conn.RemoteAddr().String()
	address, bounded := remote.Client(from), c.perAddress > 0
	if host, _, err := net.SplitHostPort(from); err == nil && bounded {
		bounded = !c.isPeer(host)
	}
	k := &connection{conn: conn}
	live, _ := c.roster.Clients()
	most := min(c.most, c.files-live) // a polling client counts twice, which errs on the safe side
	c.mu.Lock()
	defer c.mu.Unlock()
	h := c.hosts[address]
	switch {
	case bounded && h != nil && h.open >= c.perAddress && !c.evict(&h.idle):
		c.refuse(conn, "address", clients.ErrAddress)
		return ctx
	case len(c.open) >= most && !c.evict(&c.idle):
		c.refuse(conn, "all", clients.ErrFull)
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
func (c *Connections) refuse(conn net.Conn, bound string, why error) {
	c.roster.Refused(why)
	c.refused.WithLabelValues(bound).Inc()
	_ = conn.Close()
}

// evict closes the connection that has been idle for the longest time, and reports whether there was one.
// HTTP allows a server to close an idle connection at any time. If a browser is sending a request at that moment,
// it repeats the request on another connection. The caller holds mu.
func (c *Connections) evict(idle *list.List) bool {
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

// Change handles the change of a connection's state. It is called by the http.Server.
func (c *Connections) Change(conn net.Conn, state http.ConnState) {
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

// Serve notes that the headers of a request have arrived on its connection.
func (c *Connections) Serve(r *http.Request) {
	k, is := r.Context().Value(connectionKey{}).(*connection)
	if !is {
		return
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	k.served = true
}

// WriteBuffer bounds the bytes that the kernel holds for a request's connection. Without a bound, it may buffer
// megabytes for a slow client.
func WriteBuffer(r *http.Request, bytes int) {
	if k, is := r.Context().Value(connectionKey{}).(*connection); is {
		if tcp, is := k.conn.(*net.TCPConn); is {
			_ = tcp.SetWriteBuffer(bytes)
		}
	}
}

// stir removes k from the lists of idle connections. The caller holds mu.
func (c *Connections) stir(k *connection) {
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
func (c *Connections) forget(k *connection) {
	c.stir(k)
	c.leave(k)
	delete(c.open, k.conn)
}

// enter adds a connection to the count of its address. The caller holds mu.
func (c *Connections) enter(k *connection, address string) {
	h := c.hosts[address]
	if h == nil {
		h = &host{address: address}
		c.hosts[address] = h
	}
	h.open++
	k.host = h
}

// leave removes a connection from the count of its address. The caller holds mu.
func (c *Connections) leave(k *connection) {
	if k.host == nil {
		return
	}
	if k.host.open--; k.host.open == 0 {
		delete(c.hosts, k.host.address)
	}
	k.host = nil
}
