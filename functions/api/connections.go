package api

import (
	"net"
	"net/http"
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/internal/http/remote"
	"distributed-counter/internal/http/respond"
)

// connections bounds the open connections of a server, in total and per address.
// Excess connections are closed before anything is read from them. The bound per address keeps
// one client with many slow connections from locking out the others. The timeouts of
// [API.Serve] bound how long a connection may be slow.
type connections struct {
	most       int // in total
	perAddress int // 0 means that there is no bound per address
	refused    *prometheus.CounterVec
	logs       map[string]*respond.RefusalLog // by bound

	mu        sync.Mutex // guards what follows
	open      map[net.Conn]string
	byAddress map[string]int
}

func newConnections(cfg Config, refused *prometheus.CounterVec) *connections {
	if cfg.AddressHeader != "" {
		cfg.ConnectionsPerAddress = 0 // all connections come from a proxy
	}
	logs := map[string]*respond.RefusalLog{
		"all": respond.NewRefusalLog(cfg.Log, "the API refuses connections, because too many are open",
			"raise COUNTER_API_CONNECTIONS, or add servers"),
		"address": respond.NewRefusalLog(cfg.Log, "the API refuses connections, because an address has too many",
			"if visitors share an address, raise COUNTER_API_CONNECTIONS_PER_ADDRESS, "+
				"or set COUNTER_API_ADDRESS_HEADER if all requests come through a proxy"),
	}
	return &connections{most: cfg.Connections, perAddress: cfg.ConnectionsPerAddress, refused: refused, logs: logs,
		open: make(map[net.Conn]string), byAddress: make(map[string]int)}
}

// change handles a new state of a connection. It is the server's [http.Server.ConnState] hook.
func (c *connections) change(conn net.Conn, state http.ConnState) {
	switch state {
	case http.StateNew:
		c.enter(conn)
	case http.StateClosed, http.StateHijacked:
		c.leave(conn)
	}
}

func (c *connections) enter(conn net.Conn) {
	address := remote.Client(conn.RemoteAddr().String())
	c.mu.Lock()
	defer c.mu.Unlock()
	var bound string
	switch {
	case len(c.open) >= c.most:
		bound = "all"
	case c.perAddress > 0 && c.byAddress[address] >= c.perAddress:
		bound = "address"
	default:
		c.open[conn] = address
		c.byAddress[address]++
		return
	}
	c.refused.WithLabelValues(bound).Inc()
	c.logs[bound].Note()
	_ = conn.Close() // the server's first read then fails, and the server drops the connection
}

func (c *connections) leave(conn net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	address, counted := c.open[conn]
	if !counted {
		return
	}
	delete(c.open, conn)
	if c.byAddress[address]--; c.byAddress[address] == 0 {
		delete(c.byAddress, address)
	}
}
