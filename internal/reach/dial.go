package reach

import (
	"context"
	"encoding/binary"
	"fmt"
	"net"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/wait"
)

// refusalPause keeps a client that dials again at once from taking a whole core.
const refusalPause = 20 * time.Millisecond

// Options returns the options of a client that does not wait for a silent broker. They come after all other options.
func (l *Links) Options() []kgo.Opt {
	return []kgo.Opt{kgo.DialTLSConfig(nil), kgo.Dialer(l.connect)} // l.dial does TLS, and kgo refuses to get both
}

// refuses reports whether clients are kept from an address. If no broker answers, none is singled out, so that
// clients report the true errors. The caller holds mu.
func (l *Links) refuses(addr string) bool {
	k := l.links[addr]
	return !l.closed && k != nil && k.missed() && l.heard()
}

// conn is a client's connection.
type conn struct {
	net.Conn
	links *Links
	addr  string
	kept  atomic.Bool        // it stays open while the cluster lists the broker
	abort context.CancelFunc // ends the dialing, or closes the connection; it does not wait
}

func (l *Links) connect(ctx context.Context, network, addr string) (net.Conn, error) {
	life, abort := context.WithCancel(context.Background())
	c := &conn{links: l, addr: addr, abort: abort}
	l.mu.Lock()
	refused := l.refuses(addr)
	l.conns[c] = true
	l.mu.Unlock()
	var err error
	if !refused {
		stop := context.AfterFunc(ctx, abort)
		c.Conn, err = l.dial(life, network, addr)
		if stop(); err == nil {
			context.AfterFunc(life, func() { c.Conn.Close() })
			return c, nil
		}
		refused = life.Err() != nil
	}
	c.forget()
	if !refused {
		return nil, err
	}
	if !wait.Sleep(ctx, refusalPause) {
		return nil, ctx.Err()
	}
	// A client takes this type of error as the sign to ask another broker.
	return nil, &net.OpError{Op: "dial", Net: network, Err: fmt.Errorf("the broker at %s does not answer", addr)}
}

// Write writes one whole request. A connection that carries a member's heartbeats is kept. The member would lose its
// partitions over a failed heartbeat, although the broker may only have paused.
func (c *conn) Write(request []byte) (int, error) {
	const keyAt = 4 // after the size
	if len(request) >= keyAt+2 && kmsg.Key(binary.BigEndian.Uint16(request[keyAt:])) == kmsg.Heartbeat {
		c.kept.Store(true)
	}
	return c.Conn.Write(request)
}

func (c *conn) Close() error {
	defer c.forget()
	return c.Conn.Close()
}

func (c *conn) forget() {
	c.abort()
	c.links.mu.Lock()
	defer c.links.mu.Unlock()
	delete(c.links.conns, c)
}
