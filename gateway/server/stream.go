package server

import (
	"errors"
	"net/http"
	"time"

	"distributed-counter/gateway/internal/clients"
	"distributed-counter/gateway/internal/followers"
	"distributed-counter/gateway/internal/limits"
	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/sse"
	"distributed-counter/internal/http/respond"
)

// streamBuffer bounds the bytes that the kernel holds for a client of a stream.
const streamBuffer = 64 << 10

// pingInterval is the time between two heartbeats of a stream, and between two pings of Socket.IO.
const pingInterval = 25 * time.Second

// heartbeatEvent is the event that a client can request in place of comments. EventSource hides comments, so without
// the event, a page cannot tell a quiet stream from a dead one.
var heartbeatEvent = sse.NewEvent("heartbeat", "heartbeat", respond.Encode(heartbeat{pingInterval.Milliseconds()}))

// heartbeat is the payload of the heartbeatEvent.
type heartbeat struct {
	Every int64 `json:"every"` // in milliseconds
}

// serveStream answers GET /videos/likes/stream?ids=… with server-sent events. The client gets the
// same events as a client of Socket.IO that has registered for these videos, and the same limits apply to both
// kinds of client.
func (g *gateway) serveStream(w http.ResponseWriter, r *http.Request, _ string, q query.Args) error {
	videos, err := g.admitDistinct(w, r, q)
	if err != nil {
		return err
	}
	return g.stream(w, r, q, func(f *followers.Follower) (leave func()) {
		f.FollowCounts(videos)
		return f.Leave
	})
}

// serveTotalsStream answers GET /totals/stream?ids=… with server-sent events.
func (g *gateway) serveTotalsStream(w http.ResponseWriter, r *http.Request, _ string, q query.Args) error {
	videos, err := g.admitDistinct(w, r, q)
	if err != nil {
		return err
	}
	return g.stream(w, r, q, func(f *followers.Follower) (leave func()) {
		f.FollowTotals(videos)
		return f.Leave
	})
}

// stream answers with server-sent events, which go on after it has returned. The function follow says what the client
// follows. Its result is called when the stream has ended, and must not keep the request in memory.
func (g *gateway) stream(
	w http.ResponseWriter, r *http.Request, q query.Args, follow func(*followers.Follower) (leave func()),
) error {
	named, err := query.Single(q, "heartbeat", false, query.ParseSwitch)
	if err != nil {
		return err
	}
	if r.Method == http.MethodHead {
		w.Header().Set("Content-Type", "text/event-stream; charset=utf-8")
		return nil
	}
	s, err := g.streams.Admit(g.cfg.address(r))
	if err != nil {
		status := http.StatusServiceUnavailable
		if errors.Is(err, clients.ErrAddress) {
			status = http.StatusTooManyRequests
		}
		return respond.NewError(status, err.Error()+": try again later")
	}
	limits.WriteBuffer(r, streamBuffer)
	f := g.hub.Join(func(e *followers.Event) { s.Send(followers.Encoded(e, followers.ServerSentEvents, sse.NewEvent)) })
	if named {
		s.SetHeartbeat(heartbeatEvent)
	}
	s.Serve(w, r, follow(f))
	return nil
}
