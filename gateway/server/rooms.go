package server

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"sync"

	"distributed-counter/gateway/feed"
	"distributed-counter/gateway/socketio"
	"distributed-counter/gateway/socketio/engineio"
	"distributed-counter/likes"
)

// liveEvent is the name of the event with running counts and the total. Its payload is the value of a
// record of the topic for running counts.
const liveEvent = "live_counts"

// rooms sends counts to clients. It has a room for each video. The rooms for rankings are managed by a separate type,
// [trends]. The type rooms implements the Handler of the Socket.IO server and the Audience of the feed.
//
// No client misses the newest counts. A client enters its rooms first. Then the gateway sends the client the current
// counts of each video. The feed cannot change a video's counts while they are being sent. So each change
// is included in these counts, or is sent after them, or both.
type rooms struct {
	cfg     Config
	feed    *feed.Feed
	all     *socketio.Namespace
	totals  *totals
	turn    chan struct{} // bounds how many clients are sent their current counts at the same time
	metrics *roomMetrics

	mu sync.Mutex // held while the state of the feed is sent

	stopping <-chan struct{} // closed when the gateway stops
}

func newRooms(cfg Config) *rooms {
	r := &rooms{cfg: cfg, turn: make(chan struct{}, turns()), metrics: newRoomMetrics()}
	r.totals = newTotals(r)
	return r
}

// Connect implements socketio.Handler. It accepts every client.
func (r *rooms) Connect(s *socketio.Socket, _ json.RawMessage) error {
	s.Value = new(pace)
	r.greet(s)
	return nil
}

// Disconnect implements socketio.Handler. The socket has already left its rooms.
func (r *rooms) Disconnect(s *socketio.Socket, _ engineio.Reason) { s.Value.(*pace).forget() }

// Event implements socketio.Handler. It may wait to slow down a client that sends too much. Other clients
// are not delayed.
func (r *rooms) Event(s *socketio.Socket, e socketio.Event) {
	p := s.Value.(*pace)
	for _, arg := range e.Args {
		p.take(len(arg), r.stopping)
	}
	switch e.Name {
	case "register_room":
		r.metrics.events.WithLabelValues("register_room").Inc()
		list, err := r.parse(e.Args)
		if err != nil {
			r.refuse(s, e, err)
			return
		}
		r.request(s, registration{e, list})
	case "get_feed_state":
		r.metrics.events.WithLabelValues("get_feed_state").Inc()
		reply(e, r.state())
	case "consume_1_min_aggregations", "consume_5_min_aggregations", "consume_10_min_aggregations":
		// Clients written for this project's predecessor send these events. The gateway only acknowledges them,
		// because it always sends a client all counts of its videos.
		r.metrics.events.WithLabelValues("consume").Inc()
		reply(e, map[string]any{})
	default:
		r.metrics.events.WithLabelValues("other").Inc()
	}
}

func reply(e socketio.Event, answer any) {
	if err := e.Ack(answer); err != nil {
		panic("server: acknowledgement: " + err.Error()) // cannot happen: numbers and strings always encode
	}
}

// refuse sends an error to the client. If the client requested an acknowledgement, the acknowledgement carries
// the error. Otherwise the event error_message carries it.
func (r *rooms) refuse(s *socketio.Socket, e socketio.Event, why error) {
	r.metrics.malformed.Inc()
	answer := map[string]any{"event": e.Name, "error": why.Error(), "message": e.Name + ": " + why.Error()}
	if e.WantsAck() {
		reply(e, answer)
		return
	}
	if err := s.Emit("error_message", answer); err != nil {
		panic("server: error_message: " + err.Error())
	}
}

// parse parses the argument of register_room, {"rooms":["<id>",…]}.
func (r *rooms) parse(args []json.RawMessage) ([]string, error) {
	const form = `expected {"rooms":["<video id>",…]}`
	if len(args) == 0 {
		return nil, fmt.Errorf("no payload: %s", form)
	}
	var payload struct {
		Rooms *[]*string `json:"rooms"`
	}
	if err := json.Unmarshal(args[0], &payload); err != nil || payload.Rooms == nil {
		return nil, fmt.Errorf("the payload has no list of strings in the member 'rooms': %s", form)
	}
	if n := len(*payload.Rooms); n > r.cfg.MaxRooms {
		return nil, fmt.Errorf("%d rooms: at most %d are allowed", n, r.cfg.MaxRooms)
	}
	list := make([]string, 0, len(*payload.Rooms))
	for i, id := range *payload.Rooms {
		if id == nil {
			return nil, fmt.Errorf("room %d is null: %s", i, form)
		}
		if err := likes.CheckAddressableID([]byte(*id)); err != nil {
			return nil, fmt.Errorf("room %d: %w", i, err)
		}
		list = append(list, *id)
	}
	return list, nil
}

// register moves a client into exactly the listed rooms and sends the client the current counts. While the feed
// is still reading old counts, register sends no counts; [rooms.CaughtUp] sends the current counts later. The reason is
// that a client may have seen newer counts at another gateway, and old counts would make its totals fall.
func (r *rooms) register(s *socketio.Socket, list []string) {
	r.turn <- struct{}{}
	defer func() { <-r.turn }()
	s.SetRooms(list) // before the check below, so that a concurrent [rooms.CaughtUp] finds the client
	if caughtUp(r.feed) != nil {
		return
	}
	for _, room := range list {
		r.current(room, s.Send)
	}
}

// current sends the current counts of a video. If the disk cannot be read, the store logs the error, and clients
// get no counts of the video until the counts change.
func (r *rooms) current(room string, send func(socketio.Message)) {
	_ = r.feed.View(likes.VideoID(room), func(v feed.Video) {
		for _, m := range r.snapshot(v) {
			send(m)
		}
	})
}

// CaughtUp implements feed.Audience. It sends the current counts to the clients that registered before the feed
// had caught up.
func (r *rooms) CaughtUp() {
	r.totals.markAll()
	for _, room := range r.videos() {
		r.current(room, func(m socketio.Message) { r.all.Send(room, m) })
	}
}

// videos returns the ids of the videos that have clients.
func (r *rooms) videos() []string {
	ids := slices.DeleteFunc(r.all.Rooms(), func(room string) bool { return strings.HasPrefix(room, notVideo) })
	for _, id := range r.totals.followed() {
		if r.all.Size(string(id)) == 0 {
			ids = append(ids, string(id))
		}
	}
	return ids
}

// Running implements feed.Audience.
func (r *rooms) Running(l likes.RunningCounts) (clients int) {
	if room := string(l.Video); r.all.Size(room) > 0 {
		clients = r.all.Send(room, r.running(l))
		r.metrics.sent.Add(float64(clients))
	}
	return clients + r.totals.mark(l.Video)
}

// Final implements feed.Audience.
func (r *rooms) Final(window int, f likes.Final) {
	r.totals.mark(f.Video) // without running counts, the total is that of a final count
	if room := string(f.Video); r.all.Size(room) > 0 {
		r.metrics.sent.Add(float64(r.all.Send(room, r.final(window, f))))
	}
}
