package group

import (
	"io"
	"net"
	"time"
)

const (
	// maxServed bounds the number of incoming connections. Each peer opens one connection to this process.
	maxServed = 4 * mostPeers
	// idleTimeout is how long a connection is kept without a heartbeat. This timeout
	// can be generous, since it plays no part in deciding whether a peer is dead.
	idleTimeout = 10 * time.Second
	// goodbyeTimeout bounds how long this process, when it ends, waits for its peers
	// to hang up.
	goodbyeTimeout = 200 * time.Millisecond
)

// serve accepts connections from the peers that watch this process. The argument addr
// is the address at which they reach the listener.
func (p *Peers) serve(l net.Listener, addr string) {
	p.listener, p.addr = l, addr
	p.serving.Go(func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				if p.isClosed() {
					return
				}
				time.Sleep(acceptPause) // the process has too many open files, for example
				continue
			}
			if !p.admit(conn) {
				conn.Close()
				continue
			}
			p.serving.Go(func() {
				defer p.dismiss(conn)
				_ = p.answer(conn) // after an error, the peer connects again
			})
		}
	})
}

// acceptPause is the pause after a connection could not be accepted.
const acceptPause = 100 * time.Millisecond

// stopServing sends a goodbye to the peers that watch this process, waits a
// moment for them to hang up, and closes the connections.
func (p *Peers) stopServing() {
	if p.listener == nil {
		return
	}
	p.listener.Close()
	ended := make(chan struct{})
	go func() { p.serving.Wait(); close(ended) }()
	deadline := time.Now().Add(goodbyeTimeout)
	p.mu.Lock()
	for conn := range p.served {
		conn.SetWriteDeadline(deadline)
		_, _ = conn.Write([]byte{goodbye}) // without a goodbye, the peer would suspect that this process is dead
	}
	p.mu.Unlock()
	select {
	case <-ended:
		return
	case <-time.After(goodbyeTimeout):
	}
	p.mu.Lock()
	for conn := range p.served {
		conn.Close()
	}
	p.mu.Unlock()
	<-ended
}

func (p *Peers) isClosed() bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.closed
}

func (p *Peers) admit(conn net.Conn) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.closed || len(p.served) >= maxServed {
		return false
	}
	p.served[conn] = true
	return true
}

func (p *Peers) dismiss(conn net.Conn) {
	conn.Close()
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.served, conn)
}

// answer answers a peer until the connection ends. A process that is not a member of
// any of this process's groups gets only the greeting.
func (p *Peers) answer(conn net.Conn) error {
	conn.SetReadDeadline(time.Now().Add(dialTimeout))
	conn.SetWriteDeadline(time.Now().Add(dialTimeout))
	id, err := readGreeting(conn)
	if err != nil {
		return err
	}
	known := byte(0)
	if p.knows(id) {
		known = 1
	}
	if _, err := conn.Write(append(greeting(p.id), known)); err != nil || known == 0 {
		return err
	}
	for {
		deadline := time.Now().Add(idleTimeout)
		conn.SetReadDeadline(deadline)
		conn.SetWriteDeadline(deadline)
		var kind [1]byte
		if _, err := io.ReadFull(conn, kind[:]); err != nil {
			return err
		}
		switch kind[0] {
		case heartbeat:
			if _, err := conn.Write(kind[:]); err != nil {
				return err
			}
		case joining:
			n, err := readNotice(conn)
			if err != nil {
				return err
			}
			p.mu.Lock()
			m := p.groups[n.group]
			p.mu.Unlock()
			if m != nil {
				m.follow(n.generation)
			}
		default:
			return errProtocol
		}
	}
}

func (p *Peers) knows(id ID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	peer := p.detector.peers[id]
	return peer != nil && len(peer.members) > 0
}
