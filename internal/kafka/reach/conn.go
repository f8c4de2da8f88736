package reach

import (
	"context"
	"encoding/binary"
	"errors"
	"io"
	"net"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/wait"
)

const (
	// suspectAfter is how long a client waits for an address before that is probed.
	suspectAfter = 500 * time.Millisecond
	// refusalPause keeps a client that dials again at once from taking a whole core.
	refusalPause = 20 * time.Millisecond
)

// refuses reports whether clients are kept from an address. One that nobody needs gets less patience. If no address
// answers, none is singled out. The caller holds mu.
func (l *Links) refuses(k *link) bool {
	limit := doubted
	if k.role == needed || l.surveys.listed == 0 {
		limit = missed
	}
	return k.state() >= limit && k.alone && l.heard()
}

// hangUp ends the connections to an address that match. One that carries a member's heartbeats stays until the cluster
// gives the broker up: the member would lose its partitions, although the broker may only have paused. The caller
// holds mu.
func (k *link) hangUp(match func(*conn) bool) {
	for c := range k.conns {
		kept := k.role != unlisted && c.heartbeats.Load()
		if !kept && match(c) {
			c.abort()
		}
	}
}

// isSilent reports whether a connection shares the silence of its link's probe. A broker at its limit of connections
// still serves those that it has. The caller holds mu.
func (c *conn) isSilent() bool {
	return time.Since(time.Unix(0, c.readAt.Load())) >= min(c.link.waited, MissedAfter)
}

// isLeftOver reports whether a connection is silent, and older than the probe. The caller holds mu.
func (c *conn) isLeftOver() bool { return c.isSilent() && time.Since(c.dialedAt) >= c.link.waited }

// conn is a client's connection.
type conn struct {
	net.Conn
	links      *Links
	link       *link
	dialedAt   time.Time
	readAt     atomic.Int64       // in Unix nanoseconds
	abort      context.CancelFunc // ends the dialing, or closes the connection; it does not wait
	heartbeats atomic.Bool        // it has carried one
	waiting    atomic.Bool        // an answer is due at once, and patience runs
	patience   *time.Timer
}

func (l *Links) connect(ctx context.Context, network, addr string) (net.Conn, error) {
	life, abort := context.WithCancel(context.Background())
	c := &conn{links: l, dialedAt: time.Now(), abort: abort}
	if !l.admit(c, addr) {
		abort()
		return l.dial(ctx, network, addr)
	}
	err := life.Err()
	if err == nil {
		stop := context.AfterFunc(ctx, abort)
		err = c.open(life, network)
		stop()
	}
	if err == nil {
		return c, nil
	}
	refused := life.Err() != nil
	c.forget()
	if !refused {
		return nil, err
	}
	if !wait.Sleep(ctx, refusalPause) {
		return nil, ctx.Err()
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	// A client takes this type of error as the sign to ask another broker.
	return nil, &net.OpError{Op: "dial", Net: network, Err: c.link.failure()}
}

// admit adds a connection to its link, and aborts it if the address is refused. It returns false after [Links.Close].
func (l *Links) admit(c *conn, addr string) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.closed {
		return false
	}
	known := l.links[addr]
	if known == nil || known.role == unlisted && !known.seed {
		l.surveys.hasten() // the client may have heard of a new broker
	}
	c.link = l.linkTo(addr)
	c.link.conns[c] = true
	if l.refuses(c.link) {
		c.abort()
	}
	return true
}

// open dials. The connection closes when life ends.
func (c *conn) open(life context.Context, network string) (err error) {
	c.patience = time.AfterFunc(suspectAfter, func() { c.links.suspect(c.link) })
	c.Conn, err = c.links.dial(life, network, c.link.Addr)
	if err != nil {
		return err // patience runs out, since the address has not answered
	}
	c.patience.Stop()
	context.AfterFunc(life, func() { c.Conn.Close() })
	return nil
}

// Write writes one whole request.
func (c *conn) Write(request []byte) (int, error) {
	const keyAt = 4 // after the size
	if len(request) >= keyAt+2 {
		c.expect(kmsg.Key(binary.BigEndian.Uint16(request[keyAt:])))
	}
	return c.Conn.Write(request)
}

// expect begins to wait for an answer, unless a broker may rightly hold it back.
func (c *conn) expect(key kmsg.Key) {
	switch key {
	case kmsg.Produce, kmsg.Fetch, kmsg.JoinGroup, kmsg.SyncGroup:
		return
	case kmsg.Heartbeat:
		c.heartbeats.Store(true)
	default:
	}
	if !c.waiting.Swap(true) {
		c.patience.Reset(suspectAfter)
	}
}

func (c *conn) Read(b []byte) (int, error) {
	n, err := c.Conn.Read(b)
	if n == 0 {
		if errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) {
			c.link.broken.Store(true)
		}
		return 0, err
	}
	now := time.Now().UnixNano()
	c.readAt.Store(now)
	if c.link.broken.Load() {
		c.links.backAt.Store(now)
		c.link.broken.Store(false)
	}
	if c.waiting.Load() {
		c.patience.Stop()
		c.waiting.Store(false)
	}
	return n, err
}

func (c *conn) Close() error {
	defer c.forget()
	return c.Conn.Close()
}

func (c *conn) forget() {
	c.abort()
	c.links.mu.Lock()
	defer c.links.mu.Unlock()
	delete(c.link.conns, c)
}
