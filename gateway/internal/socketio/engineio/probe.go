package engineio

import (
	"net/http"
	"time"
)

// probeWord is the data of the ping that begins an upgrade. The pong that answers this ping has the same data.
const probeWord = "probe"

// upgradeSession moves a polling session to the WebSocket that the request opens:
//
//	client   opens with the sid   2probe          5
//	                │               │  ▲          │
//	session  polling│        probing│  │3probe    │ link
//	                ▼               ▼  │          ▼
//	GETs            as usual        end with noop   400
//
// If the upgrade fails before the upgrade packet (5) has arrived, the session goes on polling. A second
// WebSocket for the same session is closed, as the protocol demands.
func (s *Server) upgradeSession(w http.ResponseWriter, r *http.Request, session *Session) {
	claimed := session.claim()
	l, err := s.upgrade(w, r)
	switch {
	case err != nil && claimed:
		session.unclaim()
		return
	case err != nil:
		return
	case !claimed:
		l.close(Overlap)
		return
	}
	s.running.Go(func() {
		if !session.handOver(l) {
			session.unclaim()
			l.close(ParseError)
			return
		}
		session.Close(session.read(l))
	})
}

// claim begins an upgrade and reports whether it did: a session can be upgraded only once,
// and by one WebSocket at a time. After a successful claim, Server.Close waits until
// [Session.unclaim] is called, or until the reader of the link has ended.
func (s *Session) claim() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.link != nil || s.probing {
		return false
	}
	s.probing = true
	s.server.running.Add(1)
	return true
}

// unclaim ends an upgrade that has failed.
func (s *Session) unclaim() {
	s.mu.Lock()
	s.probing, s.probed, s.probe = false, false, nil
	s.mu.Unlock()
	s.server.running.Done()
}

// handOver does the handshake of an upgrade and reports whether the session has moved to l.
func (s *Session) handOver(l *link) bool {
	cfg := &s.server.cfg
	s.mu.Lock()
	if s.closed {
		s.mu.Unlock()
		return false
	}
	s.probe = l
	s.mu.Unlock()
	l.wire.SetReadDeadline(time.Now().Add(cfg.UpgradeTimeout))
	l.ws.SetPingHandler(func(string) error { return nil })

	p, reason := s.server.readPacket(l)
	if reason != "" || p.Type != typePing || string(p.Data) != probeWord {
		return false
	}
	answer := []*Message{control(typePong, probeWord)}
	if err := s.server.writeBatch(l, answer, closeTimeout); err != nil {
		return false
	}
	s.mu.Lock()
	s.probed = true
	s.wake()
	s.mu.Unlock()

	p, reason = s.server.readPacket(l)
	if reason != "" || p.Type != typeUpgrade {
		return false
	}
	return s.adopt(l)
}

// adopt makes l the session's transport, and reports whether it did. It fails if the
// session has ended, or if a POST is being read.
func (s *Session) adopt(l *link) bool {
	l.wire.SetReadDeadline(time.Time{})
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.closed || s.posting {
		return false
	}
	s.link, s.probe, s.probing, s.probed = l, nil, false, false
	s.wake()
	if !s.out.Empty() {
		s.deliver()
	}
	s.server.running.Done() // matches the Add in claim; upgradeSession counts the goroutine that reads from l
	return true
}

// wake makes the pending GET check the session again. The caller holds mu.
func (s *Session) wake() {
	if s.poll == nil {
		return
	}
	select {
	case s.poll <- struct{}{}:
	default:
	}
}
