// Package queuedial connects to brokers without losing a place in their queue.
//
// A broker that limits the rate of new connections lets them wait: TCP connects, but nothing answers. A connection
// that was given up still uses its turn, so clients that time out and dial again keep the queue full for good. A long
// timeout does not help, because a Kafka client sends a broker nothing else while it connects, and tries no other
// address. So a [Dialer] fails after a short timeout, but leaves the connection waiting, and the next dial resumes it.
package queuedial

import (
	"context"
	"errors"
	"net"
	"net/http/httptrace"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

// Patience is how long a connection may wait for its turn, and then for a dial that takes it. Kafka queues 50
// connections by default, which take about 13 seconds at four a second.
const Patience = 30 * time.Second

// Neither error is marked as temporary, so that a client asks another broker next.
var (
	errUnreachable = errors.New("timed out")
	errWaiting     = errors.New("connected, but not answered yet: the broker may limit the rate of new connections")
)

// DialFunc opens a connection, with TLS if the broker needs it.
type DialFunc = func(ctx context.Context, network, addr string) (net.Conn, error)

// Dialer opens the connections of Kafka clients, which must use [GreetingVersion]. It is safe for concurrent use.
type Dialer struct {
	dial     DialFunc
	timeout  time.Duration
	greeting []byte

	mu       sync.Mutex // guards the rest
	attempts []*attempt // those that no dial has taken, oldest first
	queued   time.Time  // when a dial last left a connection waiting
}

// attempt is a connection on its way to the broker's first answer.
type attempt struct {
	addr      string
	began     time.Time
	abort     context.CancelFunc // closes the connection, unless it was kept
	awaited   bool               // a dial is waiting for it; guarded by Dialer.mu
	connected atomic.Bool        // TCP has connected, so it has a place in the queue

	done chan struct{} // closed once the rest is set
	conn *conn
	keep func() bool // detaches conn from abort, and reports whether it is still open
	err  error       // why there is no conn
}

// New returns a Dialer whose dials take at most the timeout. The function dial must allow for [Patience], since the
// handshake of TLS waits in the queue too.
func New(dial DialFunc, timeout time.Duration, clientID string) *Dialer {
	return &Dialer{dial: dial, timeout: timeout, greeting: greeting(clientID)}
}

// Dial returns a connection to which the broker has responded.
func (d *Dialer) Dial(ctx context.Context, network, addr string) (net.Conn, error) {
	a := d.resumeOrBegin(network, addr)
	timeout := time.NewTimer(d.timeout)
	defer timeout.Stop()
	select {
	case <-a.done:
	case <-timeout.C:
	case <-ctx.Done():
	}
	if a.finished() {
		return d.take(a)
	}
	err := d.leave(a)
	if ctx.Err() != nil {
		err = ctx.Err()
	}
	return nil, &net.OpError{Op: "dial", Net: network + " " + addr, Err: err}
}

// Queued returns when a dial last left a connection waiting for its turn, or the zero time.
func (d *Dialer) Queued() time.Time {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.queued
}

// Close closes the connections that no dial has taken. Call it after closing the clients.
func (d *Dialer) Close() {
	d.drop(func(*attempt) bool { return true })
}

// resumeOrBegin returns the oldest attempt that an earlier dial has left for the address, or else a new one.
func (d *Dialer) resumeOrBegin(network, addr string) *attempt {
	d.drop(func(a *attempt) bool { return !a.awaited && a.useless() })
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, a := range d.attempts {
		if a.addr == addr && !a.awaited {
			a.awaited = true
			return a
		}
	}
	life, abort := context.WithTimeout(context.Background(), Patience)
	a := &attempt{addr: addr, began: time.Now(), abort: abort, awaited: true, done: make(chan struct{})}
	d.attempts = append(d.attempts, a)
	go d.connect(life, network, a)
	return a
}

// connect runs an attempt.
func (d *Dialer) connect(life context.Context, network string, a *attempt) {
	defer close(a.done)
	// Package net calls this hook for any protocol. It tells a waiting handshake of TLS from a host that is gone.
	trace := &httptrace.ClientTrace{ConnectDone: func(_, _ string, err error) {
		if err == nil {
			a.connected.Store(true)
		}
	}}
	raw, err := d.dial(httptrace.WithClientTrace(life, trace), network, a.addr)
	if err != nil {
		a.err = err
		if life.Err() != nil { // a client would take the context's error for that of its request
			a.err = net.ErrClosed
		}
		return
	}
	a.connected.Store(true)
	a.keep = context.AfterFunc(life, func() { raw.Close() })
	a.conn = greet(raw, d.greeting)
	// Whatever has cut an open connection, for example during a freeze, has probably cut the waiting ones too.
	a.conn.silent = func() {
		d.drop(func(other *attempt) bool { return other.addr == a.addr })
	}
}

// take returns the result of a finished attempt.
func (d *Dialer) take(a *attempt) (net.Conn, error) {
	defer d.drop(a.is)
	if a.err != nil {
		return nil, a.err
	}
	if !a.keep() {
		return nil, net.ErrClosed
	}
	return a.conn, nil
}

// leave leaves an unfinished attempt to the next dial if it has a place to lose. It returns the error of this dial.
func (d *Dialer) leave(a *attempt) error {
	if !a.connected.Load() {
		d.drop(a.is)
		return errUnreachable
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	a.awaited = false
	d.queued = time.Now()
	return errWaiting
}

// drop aborts and forgets the attempts that match.
func (d *Dialer) drop(match func(*attempt) bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.attempts = slices.DeleteFunc(d.attempts, func(a *attempt) bool {
		if !match(a) {
			return false
		}
		a.abort()
		return true
	})
}

func (a *attempt) is(other *attempt) bool { return a == other }

func (a *attempt) finished() bool {
	select {
	case <-a.done:
		return true
	default:
		return false
	}
}

// useless reports whether the attempt has failed or is too old. Just after a freeze, its timer may not have fired yet.
func (a *attempt) useless() bool {
	failed := a.finished() && (a.err != nil || a.conn.refusal != nil)
	return failed || time.Since(a.began) >= Patience
}
