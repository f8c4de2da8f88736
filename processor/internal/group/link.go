package group

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"syscall"
	"time"

	"distributed-counter/internal/wait"
	"distributed-counter/processor/internal/every"
)

// redialInterval is the time between two attempts to connect to a peer. When a connection
// breaks, the next attempt is made at once. But if the last two connections each lasted less
// than redialInterval, the next attempt is made only after redialInterval.
const redialInterval = time.Second

const (
	// maxNotices is the greatest number of notices (see [notice]) that can wait to be sent to one peer.
	maxNotices = 8
	// warnAfter is how long this process tries to connect to a new peer before it
	// logs a warning. This time is longer than the default session timeout, so a
	// dead peer is out of the group before it can cause the warning.
	warnAfter = 15 * time.Second
)

// link is this process's connection to a peer that it watches.
type link struct {
	peer    ID
	addr    string
	stop    context.CancelFunc
	since   time.Time   // when this process began to watch the peer, or was last connected to it
	notices chan notice // notices to send to the peer; new ones are dropped while the channel is full
}

// watch maintains a connection to a peer until ctx is done. If the peer is dead, watch
// removes it from its groups.
func (p *Peers) watch(ctx context.Context, l *link) {
	short := false
	for ctx.Err() == nil {
		began := time.Now()
		conn, err := p.connect(ctx, l)
		if err == nil {
			began = time.Now()
			p.connected(l.peer)
			end := p.talk(ctx, l, conn)
			if ctx.Err() != nil {
				return
			}
			l.since = time.Now()
			p.ended(l.peer, end)
			before := short
			if short = time.Since(began) < redialInterval; !short || !before {
				continue
			}
		} else if ctx.Err() == nil && p.unreachable(began, l, err) {
			p.remove(ctx, l.peer)
		}
		wait.Sleep(ctx, redialInterval)
	}
}

func (p *Peers) connect(ctx context.Context, l *link) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	conn, err := p.network.DialContext(ctx, "tcp", l.addr)
	if err != nil {
		return nil, fmt.Errorf("connect: %w", err)
	}
	deadline, _ := ctx.Deadline()
	if err := errors.Join(conn.SetDeadline(deadline), greet(conn, p.id, l.peer)); err != nil {
		conn.Close()
		return nil, err
	}
	return conn, conn.SetDeadline(time.Time{})
}

// talk sends heartbeats and notices to a peer until the connection ends. It
// closes the connection, and returns the reason for the end.
func (p *Peers) talk(ctx context.Context, l *link, conn net.Conn) error {
	ctx, stop := context.WithCancel(ctx)
	sent := make(chan struct{})
	go func() {
		defer close(sent)
		p.send(ctx, l, conn)
		conn.Close()
	}()
	defer func() { stop(); <-sent }()
	for {
		conn.SetReadDeadline(time.Now().Add(silence))
		var kind [1]byte
		if _, err := io.ReadFull(conn, kind[:]); err != nil {
			return err
		}
		switch kind[0] {
		case heartbeat:
		case goodbye:
			return errLeft
		default:
			return errProtocol
		}
	}
}

// send sends heartbeats and notices until ctx is done. Its writes need no deadline: if the peer stops
// reading, it also stops answering. Then the read in [Peers.talk] times out, and the connection is closed.
func (p *Peers) send(ctx context.Context, l *link, conn net.Conn) {
	beat, last := time.NewTicker(every.PeerHeartbeat), time.Now()
	defer beat.Stop()
	defer context.AfterFunc(ctx, func() { conn.Close() })()
	for {
		message := []byte{heartbeat}
		select {
		case <-ctx.Done():
			return
		case n := <-l.notices:
			message = n.append(nil)
		case <-beat.C:
			now := time.Now()
			p.beat(last, now)
			last = now
		}
		if _, err := conn.Write(message); err != nil {
			<-ctx.Done() // the read in Peers.talk reports why the connection has ended
			return
		}
	}
}

var errLeft = errors.New("the peer has left")

// Windows reports these error numbers instead of ECONNRESET and ECONNREFUSED. No other system uses them.
const (
	wsaConnReset   = syscall.Errno(10054)
	wsaConnRefused = syscall.Errno(10061)
)

// isClosed reports whether a connection was closed from the other side, as the
// kernel does for a process that has died.
func isClosed(err error) bool {
	return errors.Is(err, io.EOF) || errors.Is(err, syscall.ECONNRESET) || errors.Is(err, wsaConnReset)
}

// isVacant reports whether the error of an attempt to connect shows that the peer
// no longer listens at its address: the connection was refused, or another process answered.
func isVacant(err error) bool {
	return errors.Is(err, syscall.ECONNREFUSED) || errors.Is(err, wsaConnRefused) || errors.Is(err, errOtherProcess)
}
