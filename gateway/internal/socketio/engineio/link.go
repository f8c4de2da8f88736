package engineio

import (
	"errors"
	"net/http"
	"os"
	"time"

	"github.com/gorilla/websocket"
)

// errTooManyPackets is the error with which a read fails if the client's WebSocket pings or pongs exceed
// Config.PacketRate.
var errTooManyPackets = errors.New("too many packets")

// link is a WebSocket. One goroutine reads from it, and at most one at a time writes to it.
type link struct {
	wire wire // comes first for speed: wire.try then touches only the first cache line of the link
	ws   *websocket.Conn
}

// upgrade turns the connection of a request into a WebSocket. If it fails, it has answered
// the request or closed the connection.
func (s *Server) upgrade(w http.ResponseWriter, r *http.Request) (*link, error) {
	l := new(link)
	ws, err := s.upgrader.Upgrade(&hijacker{ResponseWriter: w, server: s, link: l}, negotiable(r), subprotocol(r))
	if err != nil {
		return nil, err
	}
	if err := l.wire.flush(s.cfg.WriteTimeout); err != nil {
		l.wire.cut()
		return nil, err
	}
	ws.SetReadLimit(int64(s.cfg.MaxPayload))
	ws.SetCloseHandler(func(int, string) error { return nil }) // Session.write answers the close frame
	l.ws = ws
	return l, nil
}

// openWebSocket opens a session on a WebSocket.
func (s *Server) openWebSocket(w http.ResponseWriter, r *http.Request) {
	session, refused := s.admit(r)
	if refused != nil {
		s.refuse(w, *refused)
		return
	}
	l, err := s.upgrade(w, r)
	if err != nil {
		s.roster.Release(session.address, true)
		s.running.Done()
		return
	}
	s.running.Add(1)
	// Queue the open packet first, so that it precedes anything that Config.Open sends.
	session.queue(session.handshake())
	session.start(l)
	session.kick()
	go func() { // read on a new goroutine to save memory: the request's goroutine has grown a larger stack
		defer s.running.Done()
		session.Close(session.read(l))
	}()
}

// kick starts the delivery of messages that were queued before there was a link.
func (s *Session) kick() {
	s.mu.Lock()
	defer s.mu.Unlock()
	if !s.closed && !s.out.Empty() {
		s.deliver()
	}
}

// read handles packets until the session must end, and returns the reason.
func (s *Session) read(l *link) Reason {
	l.ws.SetPingHandler(func(data string) error {
		if !s.packets.Allow() {
			return errTooManyPackets
		}
		s.Send(webSocketPong(data))
		return nil
	})
	l.ws.SetPongHandler(func(string) error { // only applies the rate limit: the server sends no WebSocket pings
		if !s.packets.Allow() {
			return errTooManyPackets
		}
		return nil
	})
	for {
		p, reason := s.server.readPacket(l)
		if reason == "" {
			reason = s.handle(p)
		}
		if reason != "" {
			return reason
		}
	}
}

// readPacket waits for the next packet.
func (s *Server) readPacket(l *link) (packet, Reason) {
	l.wire.message = 0
	kind, r, err := l.ws.NextReader()
	if err != nil {
		return packet{}, readReason(err)
	}
	data, err := s.readBounded(r)
	if err != nil {
		return packet{}, readReason(err)
	}
	if kind == websocket.BinaryMessage {
		return packet{Type: typeMessage, Binary: true, Data: data}, ""
	}
	p, err := parsePiece(data) // also decodes base64, which a client sends if it cannot send binary frames
	if err != nil {
		return packet{}, ParseError
	}
	return p, ""
}

// write writes queued messages until the queue is empty. If the session has ended, write then closes the link.
func (s *Session) write(l *link) {
	defer s.server.running.Done()
	for {
		s.mu.Lock()
		batch, closed, reason := s.out.Take(batchBytes), s.closed, s.reason
		if len(batch) == 0 && !closed && !l.wire.behind() {
			s.writing = false
			s.mu.Unlock()
			return
		}
		s.mu.Unlock()
		if len(batch) == 0 && closed {
			l.close(reason)
			return
		}
		err := s.server.writeBatch(l, batch, s.server.cfg.WriteTimeout)
		s.server.sent(batch)
		if err != nil {
			// Close the session before cutting the wire: otherwise Session.read would fail first, and its error, not
			// the write error, would become the reason why the session ended. The field writing stays true, so that no
			// other goroutine writes to l.
			s.Close(writeReason(err))
			l.wire.cut()
			s.mu.Lock()
			s.discard() // an orderly Close, as in a shutdown, keeps the queued messages; drop them now
			s.mu.Unlock()
			return
		}
	}
}

// direct writes a message on the caller's goroutine and reports whether it did. It does so
// only if nothing is queued, the message is one small frame, and the kernel accepts at
// least some of its bytes without waiting. [Session.write] sends any remaining bytes. The caller holds mu.
func (s *Session) direct(m *Message) bool {
	if s.link == nil || s.writing || !s.out.Empty() || len(m.parts) != 1 {
		return false
	}
	p, w := &m.parts[0], &s.link.wire
	if p.kind == websocket.PongMessage || len(p.data) >= s.server.cfg.CompressFrom {
		return false
	}
	n := w.try(p.frame)
	if n == 0 {
		return false
	}
	s.server.roster.PacketsOut.Add(1)
	if n < len(p.frame) {
		_, _ = w.Write(p.frame[n:])
		s.deliver()
	}
	return true
}

// writeBatch writes messages to l in one piece.
func (s *Server) writeBatch(l *link, batch []*Message, timeout time.Duration) error {
	for _, m := range batch {
		for i := range m.parts {
			p := &m.parts[i]
			if p.kind == websocket.PongMessage {
				_ = l.ws.WriteControl(p.kind, p.data, time.Time{}) // a write to the wire cannot fail
				continue
			}
			if len(p.data) < s.cfg.CompressFrom {
				_, _ = l.wire.Write(p.frame) // cannot fail
			} else if err := p.deflate(l.ws); err != nil {
				return err
			}
			s.roster.PacketsOut.Add(1)
		}
	}
	return l.wire.flush(timeout)
}

// end sets a deadline for all remaining writes. If abort is true, end instead cuts the connection at once.
// Session.Close calls end before [link.close] runs.
func (l *link) end(abort bool) {
	if abort {
		l.wire.cut()
		return
	}
	l.wire.end(closeTimeout)
}

// close sends a close frame, if the client is still reading, and ends the connection.
func (l *link) close(reason Reason) {
	how := reason.ending()
	if !how.abort {
		_ = l.ws.WriteControl(websocket.CloseMessage, websocket.FormatCloseMessage(how.code, string(reason)),
			time.Time{})
		if l.wire.flush(closeTimeout) == nil {
			_ = l.wire.Close() // unlike wire.cut, Close lets the kernel deliver what was written
			return
		}
	}
	l.wire.cut()
}

// readReason returns the reason for the end of a session after a failed read.
func readReason(err error) Reason {
	var closed *websocket.CloseError
	switch {
	case errors.As(err, &closed):
		return TransportClose
	case errors.Is(err, websocket.ErrReadLimit), errors.Is(err, errTooBig):
		return PayloadTooBig
	case errors.Is(err, errBusy):
		return Overloaded
	case errors.Is(err, errTooManyPackets):
		return TooManyPackets
	case isNetwork(err):
		return TransportError
	}
	return ParseError // the WebSocket library has found a malformed frame
}

// writeReason returns the reason for the end of a session after a failed write.
func writeReason(err error) Reason {
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return SlowClient
	case errors.Is(err, websocket.ErrCloseSent): // the library has read a malformed frame and sent a close frame
		return ParseError
	}
	return TransportError
}
