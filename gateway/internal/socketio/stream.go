package socketio

import (
	"bytes"
	"net/http"

	"distributed-counter/gateway/internal/socketio/engineio"
)

// ServeEvents serves a receive-only client. The client enters the namespace without the
// Socket.IO protocol, and the events that are sent to its socket are written to the response as
// server-sent events. The field "event" holds the event's name, and "data" holds its argument:
//
//	event: live_counts
//	data: {"video_uid":"cat",…}
//
// The Handler is called as for a Socket.IO client, except that its method Event is never called,
// since the client sends nothing. After Handler.Connect, ServeEvents calls entered(socket),
// which may move the socket into rooms. ServeEvents returns when the client or the server has
// ended the connection. If ServeEvents returns an error, it has refused the client and written
// nothing. The error is an *engineio.RefusedError if there are too many clients.
//
// Deprecated: the gateway serves its streams without this package, which keeps them only for compatibility.
func (n *Namespace) ServeEvents(w http.ResponseWriter, r *http.Request, entered func(*Socket)) error {
	open := func(session *engineio.Session) (engineio.Receiver, error) {
		c := &connection{server: n.server, session: session}
		s := newSocket(n, c)
		n.enter(s)
		if err := n.handler.Connect(s, nil); err != nil {
			s.drop()
			return c, err
		}
		c.add(s)
		session.Establish(true)
		s.mu.Lock()
		s.release()
		s.mu.Unlock()
		entered(s)
		return c, nil
	}
	return n.server.engine.ServeStream(w, r, open, appendEvent)
}

// SetHeartbeat sends m to a client of [Namespace.ServeEvents] now, and then at each ping interval, in place of the
// comment that keeps the connection open. It does nothing for other clients.
//
// Deprecated: the gateway serves its streams without this package, which keeps them only for compatibility.
func (s *Socket) SetHeartbeat(m Message) { s.session.SetHeartbeat(m.engine) }

// appendEvent appends an event packet, 2["name",argument], as a server-sent event. Both name and
// argument are JSON without line breaks, so neither can accidentally end a field of the server-sent event.
func appendEvent(dst, packet []byte) []byte {
	begin := bytes.IndexByte(packet, '"') + 1
	if packetType(packet[0]) != typeEvent || begin == 0 {
		return dst
	}
	end := begin
	for packet[end] != '"' {
		if packet[end] == '\\' {
			end++
		}
		end++
	}
	dst = append(append(dst, "event: "...), packet[begin:end]...)
	dst = append(dst, "\ndata: "...)
	dst = append(dst, bytes.TrimPrefix(packet[end+1:len(packet)-1], []byte{','})...)
	return append(dst, "\n\n"...)
}
