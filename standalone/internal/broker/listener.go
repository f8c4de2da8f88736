package broker

import (
	"context"
	"errors"
	"net"
	"sync"
	"time"
)

// listener accepts the connections of clients, and stays open while kfake restarts. A
// client that connects during a restart waits until kfake runs again, and is not
// refused.
type listener struct {
	inner  net.Listener
	addr   net.Addr
	conns  chan net.Conn
	closed chan struct{}
}

// acceptPause is the pause after a failed attempt to accept a connection: the process
// may be out of file descriptors for a moment.
const acceptPause = 100 * time.Millisecond

// listen returns a listener that accepts connections until it is closed. The broker advertises that
// listener's address to clients, so clients must be able to connect to the address. An address that
// stands for all interfaces, such as 0.0.0.0, is therefore replaced with the loopback address.
func listen(inner net.Listener) *listener {
	l := &listener{inner: inner, addr: inner.Addr(), conns: make(chan net.Conn), closed: make(chan struct{})}
	if a, ok := l.addr.(*net.TCPAddr); ok && a.IP.IsUnspecified() {
		l.addr = &net.TCPAddr{IP: net.IPv4(127, 0, 0, 1), Port: a.Port}
	}
	go l.accept()
	return l
}

func (l *listener) accept() {
	for {
		conn, err := l.inner.Accept()
		if errors.Is(err, net.ErrClosed) {
			return
		}
		if err != nil {
			time.Sleep(acceptPause)
			continue
		}
		select {
		case l.conns <- conn:
		case <-l.closed:
			conn.Close()
			return
		}
	}
}

// dial connects a client inside the broker, without the network. It ignores the address.
func (l *listener) dial(ctx context.Context, _, _ string) (net.Conn, error) {
	client, server := net.Pipe()
	select {
	case l.conns <- server:
		return client, nil
	case <-ctx.Done():
		return nil, ctx.Err()
	}
}

func (l *listener) close() {
	close(l.closed)
	l.inner.Close()
}

// instanceListener is the listener of one instance of kfake.
type instanceListener struct {
	shared *listener
	own    net.Conn      // the broker's own connection to the instance
	first  net.Conn      // kfake's end of that connection; nil once kfake has accepted it
	open   chan struct{} // closed once the instance is ready for clients
	closed chan struct{}
	once   sync.Once
	flush  func() error // if not nil, it is called before each answer to a client
}

func (l *listener) forInstance() *instanceListener {
	own, first := net.Pipe()
	return &instanceListener{shared: l, own: own, first: first, open: make(chan struct{}), closed: make(chan struct{})}
}

// Accept implements [net.Listener]. Only one goroutine may call it.
func (l *instanceListener) Accept() (net.Conn, error) {
	if conn := l.first; conn != nil {
		l.first = nil
		return conn, nil
	}
	select {
	case <-l.open:
	case <-l.closed:
		return nil, net.ErrClosed
	}
	select {
	case conn := <-l.shared.conns:
		if l.flush != nil {
			conn = heldConn{conn, l.flush}
		}
		return withEmptyLists(conn), nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

// Close implements [net.Listener]. The shared listener stays open.
func (l *instanceListener) Close() error {
	l.once.Do(func() { close(l.closed) })
	return nil
}

// Addr implements [net.Listener].
func (l *instanceListener) Addr() net.Addr { return l.shared.addr }
