// Package sockettest helps to test and measure Socket.IO servers. It has a network in memory that
// works under testing/synctest, and a simple client. With these, tests need not deal with pipes,
// handshakes and heartbeats. The package shares no code with the server.
package sockettest

import (
	"context"
	"net"
	"net/http"
	"sync"
)

// Network is a net.Listener whose connections are pipes: a write returns only after the other side
// has read the bytes.
type Network struct {
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

// Listen returns a new network. The caller must close it.
func Listen() *Network {
	return &Network{conns: make(chan net.Conn), closed: make(chan struct{})}
}

// DialContext connects to the listener, whatever the address.
func (n *Network) DialContext(ctx context.Context, _, _ string) (net.Conn, error) {
	return n.dial(ctx, nil)
}

// DialFrom is like DialContext, but the server sees the given address (host:port) as the client's address.
func (n *Network) DialFrom(ctx context.Context, address string) (net.Conn, error) {
	return n.dial(ctx, addr(address))
}

func (n *Network) dial(ctx context.Context, remote net.Addr) (net.Conn, error) {
	client, server := net.Pipe()
	if remote != nil {
		server = conn{server, remote}
	}
	select {
	case n.conns <- server:
		return client, nil
	case <-n.closed:
		return nil, net.ErrClosed
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

// HTTP returns an HTTP client that uses this network. A test under testing/synctest must close the
// client's idle connections.
func (n *Network) HTTP() *http.Client {
	return &http.Client{Transport: &http.Transport{DialContext: n.DialContext}}
}

// Accept implements net.Listener.
func (n *Network) Accept() (net.Conn, error) {
	select {
	case c := <-n.conns:
		return c, nil
	case <-n.closed:
		return nil, net.ErrClosed
	}
}

// Close implements net.Listener.
func (n *Network) Close() error {
	n.once.Do(func() { close(n.closed) })
	return nil
}

// Addr implements net.Listener.
func (n *Network) Addr() net.Addr { return addr("pipe") }

// conn is the server's end of a connection made by DialFrom. It reports the client's address.
type conn struct {
	net.Conn
	remote net.Addr
}

// RemoteAddr is part of net.Conn.
func (c conn) RemoteAddr() net.Addr { return c.remote }

type addr string

// Network is part of net.Addr.
func (addr) Network() string { return "pipe" }

// String is part of net.Addr.
func (a addr) String() string { return string(a) }
