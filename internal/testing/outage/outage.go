// Package outage keeps programs from reaching Kafka, in each of the ways in which a broker can be away. It works under
// fake time too.
package outage

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"distributed-counter/internal/kafka/kclient"
	"distributed-counter/internal/wait"
)

// Kind is what becomes of connections during an outage.
type Kind string

// The kinds of outages.
const (
	Refused Kind = "refused" // the broker's process has ended
	Closed  Kind = "closed"  // a proxy accepts each connection, and closes it at once
	Silent  Kind = "silent"  // the broker's machine has vanished
	Frozen  Kind = "frozen"  // connections open, but get no answer
)

// Kinds lists all kinds.
var Kinds = []Kind{Refused, Closed, Silent, Frozen}

const (
	// dialTimeout is how long the programs try to connect to a silent address.
	dialTimeout = 3 * time.Second
	// trip keeps fake time moving while a client dials again without a pause.
	trip = time.Millisecond
)

// Network is a way to Kafka that can fail. It is safe for concurrent use.
type Network struct {
	open kclient.DialFunc

	mu    sync.Mutex // guards the rest
	kind  Kind       // empty while all is well
	addrs []string
	conns map[*conn]bool
}

// New returns a network without an outage, which connects with open.
func New(open kclient.DialFunc) *Network {
	return &Network{open: open, conns: make(map[*conn]bool)}
}

// Begin begins an outage at the given addresses, or at all if none is given. It also hits the open connections.
func (n *Network) Begin(kind Kind, addrs ...string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.kind, n.addrs = kind, addrs
	for c := range n.conns {
		c.suffer(n.kindAt(c.addr))
	}
}

// End ends the outage. The connections that it has hit are closed, as after a broker's restart.
func (n *Network) End() {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.kind = ""
	for c := range n.conns {
		if c.cut.Load() {
			c.suffer(Closed)
		}
	}
}

// kindAt returns the outage of an address, if any. The caller holds mu.
func (n *Network) kindAt(addr string) Kind {
	if len(n.addrs) > 0 && !slices.Contains(n.addrs, addr) {
		return ""
	}
	return n.kind
}

// Dial is for [kgo.Dialer]. Its errors and those of its connections are the errors of TCP.
func (n *Network) Dial(ctx context.Context, network, addr string) (net.Conn, error) {
	time.Sleep(trip)
	n.mu.Lock()
	kind := n.kindAt(addr)
	n.mu.Unlock()
	switch kind {
	case Refused:
		return nil, &net.OpError{Op: "dial", Net: network, Err: os.NewSyscallError("connect", syscall.ECONNREFUSED)}
	case Silent:
		wait.Sleep(ctx, dialTimeout)
		return nil, &net.OpError{Op: "dial", Net: network, Err: os.ErrDeadlineExceeded}
	case Closed, Frozen:
	}
	inner, err := n.open(ctx, network, addr)
	if err != nil {
		return nil, err
	}
	c := &conn{Conn: inner, network: n, addr: addr}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.conns[c] = true
	c.suffer(n.kindAt(addr))
	return c, nil
}

type conn struct {
	net.Conn
	network *Network
	addr    string
	cut     atomic.Bool // nothing passes in either direction
	hungUp  atomic.Bool // the far side has closed it
}

func (c *conn) suffer(kind Kind) {
	if kind != "" {
		c.cut.Store(true)
	}
	if kind == Refused || kind == Closed {
		c.hungUp.Store(true)
		c.Conn.Close()
	}
}

func (c *conn) Write(b []byte) (int, error) {
	if c.cut.Load() {
		return len(b), nil // only a read shows what has happened
	}
	n, err := c.Conn.Write(b)
	return n, c.asTCP(err)
}

func (c *conn) Read(b []byte) (int, error) {
	for {
		n, err := c.Conn.Read(b)
		if err != nil || !c.cut.Load() {
			return n, c.asTCP(err)
		}
	}
}

func (c *conn) asTCP(err error) error {
	switch {
	case err != nil && c.hungUp.Load():
		return io.EOF
	case errors.Is(err, io.ErrClosedPipe):
		return net.ErrClosed
	}
	return err
}

func (c *conn) Close() error {
	c.network.mu.Lock()
	defer c.network.mu.Unlock()
	delete(c.network.conns, c)
	return c.Conn.Close()
}
