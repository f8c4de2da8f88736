package group

import (
	"context"
	"io"
	"net"
	"sync"
	"syscall"
	"time"
)

// network connects processes under fake time. It can delay everything that is
// sent, and hold back what one process sends to another. As with TCP, nothing
// is lost for good.
type network struct {
	mu        sync.Mutex // guards the rest
	listeners map[string]*listener
	lost      map[direction]bool
	delay     time.Duration
	conns     map[net.Conn]direction // both ends of each connection, with the direction in which that end sends
}

type direction struct{ from, to string }

func newNetwork() *network {
	return &network{listeners: make(map[string]*listener), lost: make(map[direction]bool), conns: make(map[net.Conn]direction)}
}

// lose controls one direction of the network. If the argument lost is true, the data that is sent
// in this direction is held back. Otherwise the data is let through again.
func (n *network) lose(lost bool, from, to string) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.lost[direction{from, to}] = lost
}

func (n *network) cut(lost bool, a, b string) {
	n.lose(lost, a, b)
	n.lose(lost, b, a)
}

func (n *network) setDelay(d time.Duration) {
	n.mu.Lock()
	defer n.mu.Unlock()
	n.delay = d
}

// wait waits until nothing is held back in a direction. It returns false if the channel done is closed first.
func (n *network) wait(done <-chan struct{}, d direction) bool {
	for {
		n.mu.Lock()
		lost := n.lost[d]
		n.mu.Unlock()
		if !lost {
			return true
		}
		select {
		case <-time.After(50 * time.Millisecond):
		case <-done:
			return false
		}
	}
}

type listener struct {
	n      *network
	name   string
	conns  chan net.Conn
	closed chan struct{}
	once   sync.Once
}

func (n *network) listen(name string) net.Listener {
	l := &listener{n: n, name: name, conns: make(chan net.Conn, 100), closed: make(chan struct{})}
	n.mu.Lock()
	defer n.mu.Unlock()
	n.listeners[name] = l
	return l
}

func (l *listener) Accept() (net.Conn, error) {
	select {
	case c := <-l.conns:
		return c, nil
	case <-l.closed:
		return nil, net.ErrClosed
	}
}

func (l *listener) Close() error {
	l.once.Do(func() {
		close(l.closed)
		l.n.mu.Lock()
		defer l.n.mu.Unlock()
		if l.n.listeners[l.name] == l {
			delete(l.n.listeners, l.name)
		}
	})
	return nil
}

func (l *listener) Addr() net.Addr { return nil }

// place is the network as a process sees it.
type place struct {
	n    *network
	from string
}

func (p *place) Listen(_, addr string) (net.Listener, error) { return p.n.listen(addr), nil }

func (p *place) DialContext(ctx context.Context, _, to string) (net.Conn, error) {
	n, from := p.n, p.from
	if !n.wait(ctx.Done(), direction{from, to}) || !n.wait(ctx.Done(), direction{to, from}) {
		return nil, ctx.Err()
	}
	n.mu.Lock()
	defer n.mu.Unlock()
	l := n.listeners[to]
	if l == nil {
		return nil, syscall.ECONNREFUSED
	}
	near, a := net.Pipe()
	far, b := net.Pipe()
	n.conns[near], n.conns[far] = direction{from, to}, direction{to, from}
	go n.carry(a, b, direction{from, to})
	go n.carry(b, a, direction{to, from})
	l.conns <- far
	return near, nil
}

// carry delivers the bytes that are sent in one direction. When the sender closes its
// end of the connection, carry closes the receiver's end.
func (n *network) carry(from, to net.Conn, d direction) {
	type packet struct {
		bytes []byte
		due   time.Time
	}
	packets := make(chan packet, 10_000)
	go func() {
		defer close(packets)
		for {
			b := make([]byte, 512)
			k, err := from.Read(b)
			n.mu.Lock()
			due := time.Now().Add(n.delay)
			n.mu.Unlock()
			if err != nil {
				return
			}
			packets <- packet{b[:k], due}
		}
	}()
	for p := range packets {
		time.Sleep(time.Until(p.due))
		n.wait(nil, d)
		_, _ = to.Write(p.bytes)
	}
	n.wait(nil, d)
	to.Close()
}

// kill ends a process as kill -9 does: its kernel closes all connections.
func (n *network) kill(name string) {
	n.mu.Lock()
	l := n.listeners[name]
	var ends []io.Closer
	for c, d := range n.conns {
		if d.from == name {
			ends = append(ends, c)
		}
	}
	n.mu.Unlock()
	if l != nil {
		l.Close()
	}
	for _, c := range ends {
		c.Close()
	}
}
