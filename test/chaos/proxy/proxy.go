package proxy

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"sync"
	"time"
)

// Proxy is a running proxy.
type Proxy struct {
	listener net.Listener
	broker   string
	end      context.CancelFunc
	open     sync.WaitGroup

	mu     sync.Mutex // guards the fields below
	owners map[string]*owner
	faults []*Fault
	cuts   map[*cut]bool
	late   Late
}

// Late holds the requests that were forwarded to the broker after their writers
// were fenced.
type Late struct {
	Sent     int      // the number of these requests
	Accepted []string // a description of each such request that the broker accepted; there must be none
}

// Start starts a proxy that listens at one address and forwards to the broker at
// another.
func Start(listen, broker string) (*Proxy, error) {
	l, err := net.Listen("tcp", listen)
	if err != nil {
		return nil, fmt.Errorf("listen for clients of Kafka: %w", err)
	}
	return serve(l, broker), nil
}

func serve(l net.Listener, broker string) *Proxy {
	ctx, end := context.WithCancel(context.Background())
	p := &Proxy{listener: l, broker: broker, end: end, owners: make(map[string]*owner), cuts: make(map[*cut]bool)}
	p.open.Go(func() { p.accept(ctx) })
	return p
}

// Close ends all connections and waits for their goroutines.
func (p *Proxy) Close() {
	p.end()
	p.listener.Close()
	p.open.Wait()
}

// acceptPause is the pause after a connection could not be accepted.
const acceptPause = 10 * time.Millisecond

// accept serves connections until Close is called.
func (p *Proxy) accept(ctx context.Context) {
	for ctx.Err() == nil {
		c, err := p.listener.Accept()
		if err != nil {
			// Either the listener was closed, or the process has too many open files for a moment.
			select {
			case <-ctx.Done():
			case <-time.After(acceptPause):
			}
			continue
		}
		p.open.Go(func() { p.serve(ctx, c) })
	}
}

// maxPending bounds the unanswered requests of a connection.
const maxPending = 1024

// serve forwards the data of one connection until either side closes it. A broker answers
// a connection's requests in order, so each answer belongs to the oldest pending request.
func (p *Proxy) serve(ctx context.Context, client net.Conn) {
	broker, err := (&net.Dialer{Timeout: 5 * time.Second}).DialContext(ctx, "tcp", p.broker)
	if err != nil {
		client.Close()
		return
	}
	both, end := context.WithCancel(ctx)
	stop := context.AfterFunc(both, func() {
		client.Close()
		broker.Close()
	})
	defer stop()
	defer client.Close()
	defer broker.Close()
	defer end()
	c := &connection{p: p, client: client, broker: broker, pending: make(chan request, maxPending)}
	var answering sync.WaitGroup
	answering.Go(func() {
		defer end()
		c.answers(both)
	})
	c.requests(both)
	end()
	answering.Wait()
}

type connection struct {
	p              *Proxy
	client, broker net.Conn
	pending        chan request
}

// requests forwards the client's requests. The proxy inspects each request first, and may drop it.
func (c *connection) requests(ctx context.Context) {
	for {
		frame, err := readFrame(c.client)
		if err != nil {
			return
		}
		r, err := parseRequest(frame)
		if err != nil {
			return
		}
		if !c.p.pass(ctx, r.client, Requests) || !c.p.request(ctx, &r) {
			return
		}
		select {
		case c.pending <- r:
		case <-ctx.Done():
			return
		}
		if _, err := c.broker.Write(frame); err != nil {
			return
		}
	}
}

func (c *connection) answers(ctx context.Context) {
	for {
		frame, err := readFrame(c.broker)
		if err != nil {
			return
		}
		select {
		case r := <-c.pending:
			if !c.p.answer(&r, frame) || !c.p.pass(ctx, r.client, Answers) {
				return
			}
		case <-ctx.Done():
			return
		}
		if _, err := c.client.Write(frame); err != nil {
			return
		}
	}
}

// maxFrame bounds a request or an answer, in bytes.
const maxFrame = 128 << 20

var errFrame = errors.New("malformed frame")

// readFrame reads a frame and returns it with its length prefix.
func readFrame(r io.Reader) ([]byte, error) {
	var size [4]byte
	if _, err := io.ReadFull(r, size[:]); err != nil {
		return nil, err
	}
	n := binary.BigEndian.Uint32(size[:])
	if n < 4 || n > maxFrame {
		return nil, errFrame
	}
	frame := make([]byte, 4+n)
	copy(frame, size[:])
	_, err := io.ReadFull(r, frame[4:])
	return frame, err
}
