package engineio

import (
	"cmp"
	"fmt"
	"time"
)

// heartbeat sends a ping or, if the last ping has not been answered, ends the session.
func (s *Session) heartbeat() {
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return
	}
	late, ping := s.awaiting, cmp.Or(s.ping, s.server.ping)
	switch {
	case late:
	case s.stream: // a stream's client sends no pong; the ping keeps proxies from closing the connection
		s.beat.Reset(s.server.cfg.PingInterval)
	default:
		// The wait for the pong is measured from the scheduled time of the ping, so a ping that is sent late does not
		// extend the deadline. But the client always gets at least half of PingTimeout to answer.
		timeout := s.server.cfg.PingTimeout
		s.awaiting = true
		s.due = s.due.Add(timeout)
		if least := time.Now().Add(timeout / 2); s.due.Before(least) {
			s.due = least
		}
		s.beat.Reset(time.Until(s.due))
	}
	s.mu.Unlock()
	if late {
		s.Close(PingTimeout)
		return
	}
	if !s.pingFirst(ping) {
		s.Send(ping)
	}
}

// pingFirst puts the ping of a polling session at the head of its queue, and reports whether it did. A long queue
// takes many GETs, so a ping at its end could arrive too late for the pong.
func (s *Session) pingFirst(ping *Message) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.stream || s.link != nil {
		return false
	}
	s.out.PutFirst(s.server.roster, ping, ping.size)
	s.wake()
	return true
}

// overdue reports whether the pong is late, even if the timer has not fired yet. The caller
// holds mu.
func (s *Session) overdue() bool {
	return s.awaiting && !time.Now().Before(s.due)
}

func (s *Session) pong() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.awaiting && !s.closed {
		s.awaiting = false
		s.due = time.Now().Add(s.server.cfg.PingInterval)
		s.beat.Reset(s.server.cfg.PingInterval)
	}
}

// handle handles a packet from the client. It returns the reason why the session must end, or "" if the session
// goes on.
func (s *Session) handle(p packet) Reason {
	s.server.roster.PacketsIn.Add(1)
	if !s.allow() {
		return TooManyPackets
	}
	switch p.Type {
	case typePong:
		s.pong()
	case typeClose:
		return TransportClose
	case typePing: // in this version of the protocol only the server sends pings
		return ParseError
	case typeMessage:
		if err := s.receive(p); err != nil {
			return ParseError
		}
	}
	return "" // packets of the types open, upgrade and noop are ignored
}

func (s *Session) receive(p packet) error {
	s.receiving.take()
	defer s.receiving.give()
	if s.ended() {
		return nil
	}
	if err := s.receiver.Receive(p.Binary, p.Data); err != nil {
		return fmt.Errorf("receive: %w", err)
	}
	return nil
}

func (s *Session) ended() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.closed
}

// allow reports whether one more packet from the client is within Config.PacketRate.
func (s *Session) allow() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.bucket.take(s.server.cfg.PacketRate, s.server.cfg.PacketBurst)
}

// bucket is a token bucket. The arguments of [bucket.take] give its refill rate, in tokens per second, and its size.
type bucket struct {
	tokens float64
	at     time.Time
}

func (b *bucket) take(rate, burst int) bool {
	now := time.Now()
	b.tokens = min(float64(burst), b.tokens+now.Sub(b.at).Seconds()*float64(rate))
	b.at = now
	if b.tokens < 1 {
		return false
	}
	b.tokens--
	return true
}
