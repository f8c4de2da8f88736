package engineio

import (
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
	late := s.awaiting
	if !late {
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
	if !s.pingFirst(s.server.ping) {
		s.Send(s.server.ping)
	}
}

// pingFirst puts the ping of a polling session at the head of its queue, and reports whether it did. A long queue
// takes many GETs, so a ping at its end could arrive too late for the pong.
func (s *Session) pingFirst(ping *Message) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.link != nil {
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
	if !s.packets.Allow() {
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
