package engineio

import (
	"fmt"
	"math/rand/v2"
	"net/http"

	"github.com/gorilla/websocket"
)

// RefusedError is the error that ServeStream returns if there are too many sessions.
//
// Deprecated: the gateway serves its streams without this package, which keeps them only for compatibility.
type RefusedError struct {
	Status  int // the HTTP status code
	Message string
}

// Error implements error.
func (e *RefusedError) Error() string { return e.Message }

// ServeStream serves the session of a receive-only client. The messages are written to the
// response as server-sent events, until the session ends or the client closes the connection. The
// session has the same limits as any other session, and is included in the statistics.
//
// The function open takes the place of Config.Open. It must return a Receiver even if it returns
// an error; in that case only the Receiver's method Closed is called. The function appendEvent
// appends the text of a message to dst in the form of server-sent events. If open returns an
// error, or there are too many sessions, ServeStream returns the error and writes nothing.
//
// Deprecated: the gateway serves its streams without this package, which keeps them only for compatibility.
func (s *Server) ServeStream(w http.ResponseWriter, r *http.Request, open func(*Session) (Receiver, error),
	appendEvent func(dst, text []byte) []byte) error {
	session, refused := s.admit(r)
	if refused != nil {
		s.roster.CountRefused(refused.Message)
		return &RefusedError{refused.Status, refused.Message}
	}
	session.stream = true
	session.poll = make(chan struct{}, 1)
	var failed error
	session.start(nil, func(session *Session) (receiver Receiver) {
		receiver, failed = open(session)
		return receiver
	})
	if failed != nil {
		session.Close(ForcedClose)
		return failed
	}
	s.roster.Streams.Add(1)
	defer s.roster.Streams.Add(-1)
	session.writeEvents(w, r, appendEvent)
	return nil
}

// SetHeartbeat sends m to the client of a stream now, and then in place of each ping. It does nothing on other
// transports, whose clients must answer pings.
//
// Deprecated: the gateway serves its streams without this package, which keeps them only for compatibility.
func (s *Session) SetHeartbeat(m *Message) {
	if !s.stream {
		return
	}
	s.mu.Lock()
	s.ping = m
	s.mu.Unlock()
	s.Send(m)
}

// writeEvents writes messages until the session ends. If the client is gone, writeEvents ends the session.
func (s *Session) writeEvents(w http.ResponseWriter, r *http.Request, appendEvent func(dst, text []byte) []byte) {
	h := w.Header()
	h.Set("Content-Type", "text/event-stream; charset=utf-8")
	h.Set("Cache-Control", "no-store, no-transform") // a compressing proxy would delay the events
	h.Set("X-Accel-Buffering", "no")                 // buffering in nginx would also delay the events
	err := s.flushEvents(w, retry())
	for err == nil {
		s.mu.Lock()
		batch, closed := s.out.Take(batchBytes), s.closed
		s.mu.Unlock()
		if len(batch) > 0 {
			var events []byte
			for _, m := range batch {
				events = m.appendEvents(events, appendEvent)
				s.server.roster.PacketsOut.Add(uint64(len(m.parts)))
			}
			err = s.flushEvents(w, events)
			s.server.sent(batch)
			continue
		}
		if closed {
			s.server.limitAnswer(w) // sets a deadline, because net/http still has to write the response's end
			return
		}
		select {
		case <-s.poll:
		case <-r.Context().Done():
			s.Close(TransportClose)
			return
		}
	}
	s.Close(writeReason(err))
}

// retry returns the event stream's field "retry", which sets how long a browser waits before it reconnects.
// The delay is random, so that the clients do not all reconnect at once after a gateway has stopped.
func retry() []byte {
	return fmt.Appendf(nil, "retry: %d\n\n", 1000+rand.IntN(4000))
}

func (s *Session) flushEvents(w http.ResponseWriter, events []byte) error {
	s.server.limitAnswer(w)
	n, err := w.Write(events)
	s.server.roster.BytesOut.Add(uint64(n))
	if err != nil {
		return err
	}
	return http.NewResponseController(w).Flush()
}

// appendEvents appends the message to a stream. A ping becomes a comment. Binary parts are left out.
func (m *Message) appendEvents(dst []byte, appendEvent func(dst, text []byte) []byte) []byte {
	for _, p := range m.parts {
		switch {
		case p.kind != websocket.TextMessage:
		case packetType(p.data[0]) == typeMessage:
			dst = appendEvent(dst, p.data[1:])
		case packetType(p.data[0]) == typePing:
			dst = append(dst, ":\n\n"...)
		}
	}
	return dst
}
