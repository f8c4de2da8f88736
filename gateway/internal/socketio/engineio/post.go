package engineio

import (
	"io"
	"net/http"
	"time"
)

// servePost handles the packets of a POST.
func (s *Session) servePost(w http.ResponseWriter, r *http.Request) {
	s.mu.Lock()
	switch {
	case s.closed, s.link != nil:
		s.mu.Unlock()
		s.server.refuse(w, errBadRequest)
		return
	case s.posting:
		s.mu.Unlock()
		s.overlap(w)
		return
	}
	s.posting = true
	s.mu.Unlock()
	reason := s.readPost(w, r)
	s.mu.Lock()
	s.posting = false
	s.mu.Unlock()
	switch reason {
	case "":
		_ = s.respond(w, []byte("ok"))
	case TransportClose:
		s.Close(reason)
		_ = s.respond(w, []byte("ok"))
	case PayloadTooBig:
		s.Close(reason)
		s.server.refuse(w, errPayloadLarge)
	case Overloaded:
		s.Close(reason)
		s.server.refuse(w, errFull)
	default:
		s.Close(reason)
		s.server.refuse(w, errBadRequest)
	}
}

// readPost handles the packets of the body. If any packet is malformed, readPost handles none of them.
// It returns the reason why the session must end, or "" if the session goes on.
func (s *Session) readPost(w http.ResponseWriter, r *http.Request) Reason {
	cfg := &s.server.cfg
	if r.ContentLength > int64(cfg.MaxPayload) {
		return PayloadTooBig
	}
	// A body that arrives too slowly must not keep the connection open after the heartbeat has
	// ended the session.
	deadline := time.Now().Add(cfg.PingInterval + cfg.PingTimeout + closeTimeout)
	http.NewResponseController(w).SetReadDeadline(deadline)
	body, err := s.server.readBounded(io.LimitReader(r.Body, int64(cfg.MaxPayload)+1))
	if err != nil {
		return readReason(err)
	}
	http.NewResponseController(w).SetReadDeadline(time.Time{})
	s.server.roster.BytesIn.Add(uint64(len(body)))
	packets, err := parsePayload(body)
	if err != nil {
		return ParseError
	}
	for _, p := range packets {
		if reason := s.handle(p); reason != "" {
			return reason
		}
		if s.ended() {
			break
		}
	}
	return ""
}
