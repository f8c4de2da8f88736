package sse

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"net/http"
	"os"
	"sync"
	"time"

	"distributed-counter/gateway/internal/clients"
)

// Stream is one client. Its methods may be called from any goroutine.
//
// The fields that a direct write needs come first, on one cache line, because cache misses limit how fast an event
// reaches a crowd.
type Stream struct {
	mu      sync.Mutex // guards all but server and address; never held while waiting
	server  *Server
	fd      int  // for direct writes, or clients.NoDescriptor
	chunked bool // the stream frames its events itself
	// writing reports whether a goroutine owns the link. It is set while anything is queued, before [Stream.Serve] has
	// begun the response, and from the stream's end on.
	writing bool
	ended   string // "" while the stream is open; the reasons of all clients share a metric

	link      link   // nil before Serve
	broken    bool   // a write has failed, so the response cannot be completed
	rest      []byte // what a direct write has left of an event
	out       clients.Outbox[*Event]
	address   string
	heartbeat *Event
	timer     *time.Timer // for the heartbeat
	finished  func()
}

// Send writes or queues an event. It never waits, and does nothing once the stream has ended.
func (s *Stream) Send(e *Event) {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch {
	case s.ended != "":
	case s.direct(e):
	case s.out.Put(s.server.roster, e, e.key, len(e.text)):
		s.startWriter()
	default:
		s.endLocked(clients.SlowClient)
	}
}

// direct writes an event on the caller's goroutine, and reports whether the kernel has taken any of it. The caller
// holds mu.
func (s *Stream) direct(e *Event) bool {
	if s.writing || s.fd == clients.NoDescriptor {
		return false
	}
	p := e.bytes(s.chunked)
	n := clients.SendNow(s.fd, p)
	if n == 0 {
		return false
	}
	s.server.roster.PacketsOut.Add(1)
	s.server.roster.BytesOut.Add(uint64(len(e.text)))
	if n < len(p) {
		s.rest = p[n:]
		s.startWriter()
	}
	return true
}

// SetHeartbeat sends an event now, and then in place of the comment that keeps the connection open.
func (s *Stream) SetHeartbeat(e *Event) {
	s.mu.Lock()
	s.heartbeat = e
	s.mu.Unlock()
	s.Send(e)
}

func (s *Stream) beat() {
	s.mu.Lock()
	e := s.heartbeat
	if s.ended == "" {
		s.timer.Reset(s.server.heartbeat)
	}
	s.mu.Unlock()
	s.Send(e)
}

// Serve answers a request with the stream. It returns as soon as the stream no longer needs the handler, which is
// usually at once. The function finished is called when the stream has ended, without any lock held.
func (s *Stream) Serve(w http.ResponseWriter, r *http.Request, finished func()) {
	h := w.Header()
	h.Set("Content-Type", "text/event-stream; charset=utf-8")
	h.Set("Cache-Control", "no-store, no-transform") // a compressing proxy would delay the events
	h.Set("X-Accel-Buffering", "no")                 // buffering in nginx would also delay the events
	answer := &response{ResponseController: http.NewResponseController(w), writer: w, finished: make(chan struct{})}
	s.mu.Lock()
	s.link, s.finished = answer, finished
	// A browser waits that long before it reconnects. It is random, so that not all return at once after a restart.
	s.rest = fmt.Appendf(nil, "retry: %d\n\n", 1000+rand.IntN(4000))
	s.timer = time.AfterFunc(s.server.heartbeat, s.beat)
	s.writeBatch()
	conn := s.takeOver(answer, r)
	s.write()
	s.mu.Unlock()
	if conn != nil {
		go s.watch(conn) // on a new goroutine, since the handler's has grown a larger stack
		return
	}
	select {
	case <-answer.finished:
	case <-r.Context().Done():
		s.end(clients.TransportClose)
		<-answer.finished
	}
}

// takeOver makes the connection the stream's link and returns it, if net/http gives it up. The caller holds mu, and
// has flushed the response.
func (s *Stream) takeOver(answer *response, r *http.Request) net.Conn {
	if s.ended != "" {
		return nil
	}
	conn, _, err := answer.Hijack()
	if err != nil {
		return nil
	}
	s.chunked = r.ProtoAtLeast(1, 1) // as net/http has announced
	s.link, s.fd = connection{conn, s.chunked}, clients.Descriptor(conn)
	return conn
}

// watch ends the stream when the client closes the connection. It ignores what the client sends, up to a bound.
func (s *Stream) watch(conn net.Conn) {
	ignored := make([]byte, 128)
	for left := batchBytes; left > 0; {
		n, err := conn.Read(ignored)
		if err != nil {
			s.end(clients.TransportClose)
			return
		}
		left -= n
	}
	s.end(clients.PayloadTooBig)
}

// startWriter makes sure that a goroutine owns the link. The caller holds mu.
func (s *Stream) startWriter() {
	if s.writing {
		return
	}
	s.writing = true
	go func() {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.write()
	}()
}

// write empties the queue, and finishes the stream if it has ended. The caller holds mu, which is released during
// each write, and owns the link.
func (s *Stream) write() {
	for len(s.rest) > 0 || !s.out.Empty() {
		s.writeBatch()
	}
	if s.ended == "" {
		s.writing = false
		return
	}
	s.timer.Stop()
	complete := s.ended == clients.ServerShutdown || s.ended == clients.TransportClose
	s.mu.Unlock()
	defer s.mu.Lock()
	s.link.finish(complete && !s.broken)
	s.finished()
	s.server.running.Done()
}

// writeBatch writes the rest of an event and the next queued ones in one piece. The caller is as for [Stream.write].
func (s *Stream) writeBatch() {
	roster := s.server.roster
	batch, p, size := s.out.Take(batchBytes), append([]byte(nil), s.rest...), 0
	s.rest = nil
	for _, e := range batch {
		p = append(p, e.bytes(s.chunked)...)
		size += len(e.text)
	}
	s.setDeadline()
	s.mu.Unlock()
	_, err := s.link.Write(p)
	s.mu.Lock()
	roster.Queued.Add(-int64(size))
	switch {
	case err == nil:
		roster.PacketsOut.Add(uint64(len(batch)))
		roster.BytesOut.Add(uint64(size))
	case errors.Is(err, os.ErrDeadlineExceeded):
		s.broken = true
		s.endLocked(clients.SlowClient)
	default:
		s.broken = true
		s.endLocked(clients.TransportError)
	}
}

// setDeadline bounds the next write, and one that has begun. The caller holds mu.
func (s *Stream) setDeadline() {
	timeout := endTimeout
	switch s.ended {
	case "":
		timeout = writeTimeout
	case clients.SlowClient:
		timeout = 0
	}
	_ = s.link.SetWriteDeadline(time.Now().Add(timeout)) // without deadlines, the queue's bound still holds
}

// end ends the stream, unless it has ended. It does not wait.
func (s *Stream) end(reason string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.endLocked(reason)
}

func (s *Stream) endLocked(reason string) {
	if s.ended != "" {
		return
	}
	s.ended = reason
	s.out.Discard(s.server.roster)
	s.server.release(s, reason)
	if s.link != nil {
		s.setDeadline()
	}
	s.startWriter()
}
