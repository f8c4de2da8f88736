package kafkatest

import (
	"context"
	"errors"
	"io"
	"net"
	"os"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"distributed-counter/internal/wait"
)

// Routes is an in-memory network in which addresses can be gone, and brokers can move. The port alone selects the
// broker. It is safe for concurrent use.
type Routes struct {
	Net *kfake.VirtualNetwork

	read  atomic.Int64
	moves atomic.Int32

	mu    sync.Mutex // guards the rest
	gone  []string   // hosts and addresses
	conns []*routedConn
}

// Listen is for [kfake.ListenFn].
func (r *Routes) Listen(network, addr string) (net.Listener, error) {
	l, err := r.Net.Listen(network, addr)
	return routedListener{l, r}, err
}

type routedListener struct {
	net.Listener
	routes *Routes
}

func (l routedListener) Addr() net.Addr {
	_, port, _ := net.SplitHostPort(l.Listener.Addr().String())
	addr, _ := net.ResolveTCPAddr("tcp", net.JoinHostPort(l.routes.host(), port))
	return addr
}

// host returns the host that the brokers advertise.
func (r *Routes) host() string { return net.IPv4(127, 0, 0, byte(1+r.moves.Load())).String() }

// Remove makes a host or an address answer nothing any more.
func (r *Routes) Remove(name string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.gone = append(r.gone, name)
	for _, c := range r.conns {
		if r.isGone(c.addr) {
			c.silent.Store(true)
		}
	}
}

// Move gives all brokers a new host, and removes the old one. Names such as localhost lead to the new host. All
// connections are closed if the move is orderly, and otherwise fall silent.
func (r *Routes) Move(orderly bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.gone = append(r.gone, r.host())
	r.moves.Add(1)
	for _, c := range r.conns {
		c.silent.Store(true)
		if orderly {
			c.Close()
		}
	}
	r.conns = nil
}

// BytesRead returns how much the clients have read.
func (r *Routes) BytesRead() int64 { return r.read.Load() }

func (r *Routes) isGone(addr string) bool {
	host, _, _ := net.SplitHostPort(addr)
	return slices.Contains(r.gone, addr) || slices.Contains(r.gone, host)
}

// Dial is for [kgo.Dialer]. It gives up a gone address after three seconds, as the programs do.
func (r *Routes) Dial(ctx context.Context, network, addr string) (net.Conn, error) {
	r.mu.Lock()
	gone := r.isGone(addr)
	r.mu.Unlock()
	if gone {
		wait.Sleep(ctx, 3*time.Second)
		return nil, &net.OpError{Op: "dial", Net: network, Err: os.ErrDeadlineExceeded}
	}
	_, port, _ := net.SplitHostPort(addr)
	conn, err := r.Net.DialContext(ctx, network, "localhost:"+port)
	if err != nil {
		return nil, err
	}
	c := &routedConn{Conn: conn, routes: r, addr: addr}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.conns = append(r.conns, c)
	return c, nil
}

type routedConn struct {
	net.Conn
	routes *Routes
	addr   string
	silent atomic.Bool
}

func (c *routedConn) Write(b []byte) (int, error) {
	if c.silent.Load() {
		return len(b), nil
	}
	return c.Conn.Write(b)
}

// Read fails as it does on a closed socket. Clients know that error, but not that of a closed pipe.
func (c *routedConn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	c.routes.read.Add(int64(n))
	if errors.Is(err, io.ErrClosedPipe) {
		err = net.ErrClosed
	}
	return n, err
}
