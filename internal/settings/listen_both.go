package settings

import (
	"errors"
	"net"
	"sync"
)

// listenOnLoopback listens at a port of both 127.0.0.1 and ::1, since clients take localhost for either. It does
// without ::1 on a machine that lacks it, but not if another program has the port there.
func listenOnLoopback(port string) (net.Listener, error) {
	for {
		v4, err := net.Listen("tcp", net.JoinHostPort("127.0.0.1", port))
		if err != nil {
			return nil, err
		}
		_, chosen, _ := net.SplitHostPort(v4.Addr().String())
		v6, err := net.Listen("tcp", net.JoinHostPort("::1", chosen))
		switch {
		case err == nil:
			return both(v4, v6), nil
		case !errors.Is(err, errInUse):
			return v4, nil
		case port != "0":
			return nil, errors.Join(err, v4.Close())
		}
		defer v4.Close() // only at the end, so that the system chooses another port
	}
}

// pair accepts the connections of two listeners. Its address is that of the first.
type pair struct {
	net.Listener
	second   net.Listener
	accepted chan accepted
	closed   chan struct{}
	closing  sync.Once
}

type accepted struct {
	conn net.Conn
	err  error
}

func both(first, second net.Listener) *pair {
	p := &pair{Listener: first, second: second, accepted: make(chan accepted), closed: make(chan struct{})}
	go p.pass(first)
	go p.pass(second)
	return p
}

func (p *pair) pass(from net.Listener) {
	for {
		conn, err := from.Accept()
		select {
		case p.accepted <- accepted{conn, err}:
		case <-p.closed:
			if conn != nil {
				_ = conn.Close()
			}
			return
		}
	}
}

// Accept implements [net.Listener].
func (p *pair) Accept() (net.Conn, error) {
	select {
	case a := <-p.accepted:
		return a.conn, a.err
	case <-p.closed:
		return nil, net.ErrClosed
	}
}

// Close implements [net.Listener].
func (p *pair) Close() error {
	p.closing.Do(func() { close(p.closed) })
	return errors.Join(p.Listener.Close(), p.second.Close())
}
