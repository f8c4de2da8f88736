package server

import (
	"context"
	"encoding/json"
	"errors"
	"maps"
	"math"
	"net/http"
	"slices"
	"sync"
	"time"

	"distributed-counter/gateway/internal/limits"
	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/gateway/socketio"
	"distributed-counter/gateway/socketio/engineio"
	"distributed-counter/internal/http/problem"
	"distributed-counter/internal/wait"
	"distributed-counter/likes"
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
func (g *gateway) serveStream(w http.ResponseWriter, r *http.Request, _ string, q query.Args) error {
	list, err := q.IDs(g.cfg.MaxRooms)
	if err != nil {
		return err
	}
	ids := list.Resolve(g.counted)
	rooms := make([]string, len(ids))
	for i, id := range ids {
		rooms[i] = string(id)
	}
	return g.stream(w, r, q, func(s *socketio.Socket) { g.rooms.register(s, rooms) })
}

// stream answers with server-sent events until the client leaves. As soon as the client may enter rooms, stream
// calls the function 'entered'.
func (g *gateway) stream(w http.ResponseWriter, r *http.Request, q query.Args, entered func(*socketio.Socket)) error {
	named, err := query.Single(q, "heartbeat", false, query.ParseSwitch)
	if err != nil {
		return err
	}
	if r.Method == http.MethodHead {
		w.Header().Set("Content-Type", "text/event-stream")
		return nil
	}
	limits.WriteBuffer(r, streamBuffer)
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

// totalsEvent is the name of the event with totals. Its payload is a response.Totals.
const totalsEvent = "totals"

// totalsPause is the shortest time between two rounds of changed totals.
const totalsPause = time.Second / 3

// totals sends each client the totals that differ from those that it has. The feed only marks videos as changed, and
// their totals are read when they are sent, so that a client never gets an older total after a newer one.
type totals struct {
	rooms *rooms
	wake  chan struct{}

	sending sync.Mutex // held from reading totals until they are queued; guards the clients, and what they have
	clients map[*totalsClient]struct{}

	mu      sync.Mutex                                 // taken last: the feed calls with a video locked
	videos  map[likes.VideoID]map[*totalsClient]*int64 // the total that each client has; changed under both locks
	changed map[likes.VideoID]struct{}
}

// totalsClient is the client of one stream.
type totalsClient struct {
	socket       *socketio.Socket
	next         response.TotalsJSON // the event that is being put together
	begun, stale bool                // whether there was an event, and what the last one said
}

// noTotal is the total that a client has at first.
const noTotal int64 = math.MinInt64

func newTotals(r *rooms) *totals {
	return &totals{rooms: r, wake: make(chan struct{}, 1), clients: make(map[*totalsClient]struct{}),
		videos: make(map[likes.VideoID]map[*totalsClient]*int64), changed: make(map[likes.VideoID]struct{})}
}

// serveTotalsStream answers GET /totals/stream?ids=… with server-sent events.
func (g *gateway) serveTotalsStream(w http.ResponseWriter, r *http.Request, _ string, q query.Args) error {
	ids, err := g.distinctIDs(q)
	if err != nil {
		return err
	}
	var c *totalsClient
	err = g.stream(w, r, q, func(s *socketio.Socket) { c = g.rooms.totals.enter(s, ids) })
	if c != nil {
		g.rooms.totals.leave(c, ids)
	}
	return err
}

// enter adds a client, and sends it all its totals. While the feed reads old counts, that is left to [totals.markAll].
func (t *totals) enter(s *socketio.Socket, ids []likes.VideoID) *totalsClient {
	t.rooms.turn <- struct{}{} // a crowd waits here, and not ahead of the next round
	defer func() { <-t.rooms.turn }()
	t.sending.Lock()
	defer t.sending.Unlock()
	c := &totalsClient{socket: s}
	t.clients[c] = struct{}{}
	t.mu.Lock()
	for _, id := range ids {
		if t.videos[id] == nil {
			t.videos[id] = make(map[*totalsClient]*int64)
		}
		t.videos[id][c] = new(noTotal)
	}
	t.mu.Unlock()
	if caughtUp(t.rooms.feed) == nil {
		fresh := response.FreshnessOf(t.rooms.feed.State())
		for _, id := range ids {
			t.offer(id, map[*totalsClient]*int64{c: t.videos[id][c]})
		}
		t.send(c, fresh)
	}
	return c
}

func (t *totals) leave(c *totalsClient, ids []likes.VideoID) {
	t.sending.Lock()
	defer t.sending.Unlock()
	t.mu.Lock()
	defer t.mu.Unlock()
	delete(t.clients, c)
	for _, id := range ids {
		if delete(t.videos[id], c); len(t.videos[id]) == 0 {
			delete(t.videos, id)
		}
	}
}

// followed returns the videos that have clients.
func (t *totals) followed() []likes.VideoID {
	t.mu.Lock()
	defer t.mu.Unlock()
	return slices.Collect(maps.Keys(t.videos))
}

// mark notes that the totals of videos may have changed, and returns how many clients follow them.
func (t *totals) mark(ids ...likes.VideoID) (clients int) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for _, id := range ids {
		if n := len(t.videos[id]); n > 0 {
			t.changed[id] = struct{}{}
			clients += n
			t.schedule()
		}
	}
	return clients
}

func (t *totals) markAll() { t.mark(t.followed()...) }

// schedule asks for a round.
func (t *totals) schedule() {
	select {
	case t.wake <- struct{}{}:
	default:
	}
}

// run sends changes until ctx is done. It pauses after a round, not before, so a lone like shows at once.
func (t *totals) run(ctx context.Context) error {
	for {
		select {
		case <-t.wake:
			t.round()
			wait.Sleep(ctx, totalsPause)
		case <-ctx.Done():
			return nil
		}
	}
}

func (t *totals) round() {
	t.sending.Lock()
	defer t.sending.Unlock()
	fresh := response.FreshnessOf(t.rooms.feed.State())
	t.mu.Lock()
	changed := t.changed
	t.changed = make(map[likes.VideoID]struct{})
	t.mu.Unlock()
	for id := range changed {
		t.offer(id, t.videos[id])
	}
	for c := range t.clients {
		t.send(c, fresh)
	}
}

// offer adds a video's total to the next event of those clients that have another one.
func (t *totals) offer(id likes.VideoID, clients map[*totalsClient]*int64) {
	total, err := t.rooms.feed.Total(id)
	if err != nil {
		t.mark(id) // the next round tries again; the store logs its errors
		return
	}
	for c, has := range clients {
		if *has != total {
			*has, c.next = total, c.next.Add(id, total)
		}
	}
}

// send queues a client's next event, unless it would say nothing new.
func (t *totals) send(c *totalsClient, fresh response.Freshness) {
	if c.next == nil && (!c.begun || c.stale == fresh.Stale) {
		return
	}
	if err := c.socket.Emit(totalsEvent, json.RawMessage(c.next.End(nil, fresh))); err != nil {
		panic("server: " + totalsEvent + ": " + err.Error()) // cannot happen: the JSON is valid
	}
	c.next, c.begun, c.stale = nil, true, fresh.Stale
	t.rooms.metrics.sent.Inc()
}
