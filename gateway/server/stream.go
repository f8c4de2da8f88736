package server

import (
	"errors"
	"net"
	"net/http"
	"time"

	"distributed-counter/gateway/socketio"
	"distributed-counter/gateway/socketio/engineio"
	"distributed-counter/internal/problem"
)

// streamBuffer bounds the bytes that the kernel holds for a client of a stream.
const streamBuffer = 64 << 10

// pingInterval is the time between two heartbeats of a stream, and between two pings of Socket.IO.
const pingInterval = 25 * time.Second

// heartbeatEvent is the name of the event that a client can request in place of comments. EventSource hides
// comments, so without the event, a page cannot tell a quiet stream from a dead one.
const heartbeatEvent = "heartbeat"

// heartbeat is the payload of a heartbeatEvent.
type heartbeat struct {
	Every int64 `json:"every"` // in milliseconds
}

// serveStream answers GET /videos/likes/stream?ids=… with server-sent events. The client gets the
// same events as a client of Socket.IO that has registered for these videos, and the same limits apply to both
// kinds of client.
func (g *gateway) serveStream(w http.ResponseWriter, r *http.Request, _ string, q query) error {
	list, err := q.ids(g.cfg.MaxRooms)
	if err != nil {
		return err
	}
	ids := list.resolve(g.counted)
	rooms := make([]string, len(ids))
	for i, id := range ids {
		rooms[i] = string(id)
	}
	return g.stream(w, r, q, func(s *socketio.Socket) { g.rooms.register(s, rooms) })
}

// stream answers with server-sent events until the client leaves. As soon as the client may enter rooms, stream
// calls the function 'entered'.
func (g *gateway) stream(w http.ResponseWriter, r *http.Request, q query, entered func(*socketio.Socket)) error {
	named, err := single(q, "heartbeat", false, parseSwitch)
	if err != nil {
		return err
	}
	if r.Method == http.MethodHead {
		w.Header().Set("Content-Type", "text/event-stream")
		return nil
	}
	if k, is := r.Context().Value(connectionKey{}).(*connection); is {
		if tcp, is := k.conn.(*net.TCPConn); is {
			_ = tcp.SetWriteBuffer(streamBuffer) // otherwise the kernel may buffer megabytes for a slow client
		}
	}
	err = g.rooms.all.ServeEvents(w, r, func(s *socketio.Socket) {
		if named {
			s.SetHeartbeat(g.rooms.message("", heartbeatEvent, heartbeat{pingInterval.Milliseconds()}))
		}
		entered(s)
	})
	if refused := (*engineio.RefusedError)(nil); errors.As(err, &refused) {
		return problem.New(refused.Status, refused.Message+": try again later")
	}
	return err
}
