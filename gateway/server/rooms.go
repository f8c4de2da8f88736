package server

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"distributed-counter/gateway/internal/followers"
	"distributed-counter/gateway/internal/socketio"
	"distributed-counter/gateway/internal/socketio/engineio"
	"distributed-counter/internal/http/auth"
	"distributed-counter/likes"
)

// rooms is the Handler of the Socket.IO server. It takes the clients' events, and leaves the sending of counts to the
// hub.
type rooms struct {
	maxRooms int
	verifier *auth.Verifier
	hub      *followers.Hub
	all      *socketio.Namespace
	metrics  *roomMetrics

	stopping <-chan struct{} // closed when the gateway stops
}

// client is the Value of a socket.
type client struct {
	*followers.Follower
	rateLimit
	caller auth.Caller // has a key, or is nobody
}

func clientOf(s *socketio.Socket) *client { return s.Value.(*client) }

// Connect implements socketio.Handler. It accepts every client, unless counts need tickets and its key is wrong.
func (r *rooms) Connect(s *socketio.Socket, payload json.RawMessage) error {
	caller, err := r.callerOf(payload)
	if err != nil {
		return err
	}
	write := func(e *followers.Event) { s.Send(followers.Encoded(e, followers.SocketIO, r.encode)) }
	s.Value = &client{Follower: r.hub.Join(write), caller: caller}
	return nil
}

// callerOf returns the holder of the key in the payload of CONNECT, {"key":"…"}. A browser cannot add a header to a
// WebSocket.
func (r *rooms) callerOf(payload json.RawMessage) (auth.Caller, error) {
	var given struct{ Key string }
	if !r.verifier.Guards(auth.Read) || json.Unmarshal(payload, &given) != nil || given.Key == "" {
		return auth.Caller{}, nil
	}
	holder, is := r.verifier.HolderOf(given.Key)
	if !is {
		return auth.Caller{}, errors.New("the member 'key' is no key of COUNTER_API_KEYS: send the key that `counter key` printed, or tickets")
	}
	return holder, nil
}

func (r *rooms) encode(key, name string, data []byte) socketio.Message {
	m, err := r.all.PrepareLatest(key, name, json.RawMessage(data))
	if err != nil {
		panic("server: " + name + ": " + err.Error()) // cannot happen: the JSON is valid
	}
	return m
}

// Disconnect implements socketio.Handler.
func (r *rooms) Disconnect(s *socketio.Socket, _ engineio.Reason) {
	clientOf(s).forget()
	clientOf(s).Leave()
}

// Event implements socketio.Handler. It may wait to slow down a client that sends too much. Other clients
// are not delayed.
func (r *rooms) Event(s *socketio.Socket, e socketio.Event) {
	p := clientOf(s)
	for _, arg := range e.Args {
		p.take(len(arg), r.stopping)
	}
	switch e.Name {
	case "register_room":
		r.metrics.events.WithLabelValues("register_room").Inc()
		list, err := r.admit(p.caller, e.Args)
		if err != nil {
			r.refuse(s, e, err)
			return
		}
		r.request(s, registration{e, list})
	case "get_feed_state":
		r.metrics.events.WithLabelValues("get_feed_state").Inc()
		reply(e, followers.StateOf(r.hub.Source.State()))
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
	answer := map[string]any{"event": e.Name, "error": why.Error(), "message": e.Name + ": " + why.Error()}
	if refusal, is := errors.AsType[auth.Refusal](why); is {
		answer["refused"] = refusal.Videos
	} else {
		r.metrics.malformed.Inc()
	}
	if e.WantsAck() {
		reply(e, answer)
		return
	}
	if err := s.Emit("error_message", answer); err != nil {
		panic("server: error_message: " + err.Error())
	}
}

// admit returns the videos in the argument of register_room, {"rooms":["<id>",…],"tickets":["<ticket>",…]}, if the
// caller may see them all.
func (r *rooms) admit(caller auth.Caller, args []json.RawMessage) ([]auth.Admitted, error) {
	const form = `expected {"rooms":["<video id>",…]}`
	if len(args) == 0 {
		return nil, fmt.Errorf("no payload: %s", form)
	}
	var payload struct {
		Rooms   *[]*string      `json:"rooms"`
		Tickets json.RawMessage `json:"tickets"`
	}
	if err := json.Unmarshal(args[0], &payload); err != nil || payload.Rooms == nil {
		return nil, fmt.Errorf("the payload has no list of strings in the member 'rooms': %s", form)
	}
	if n := len(*payload.Rooms); n > r.maxRooms {
		return nil, fmt.Errorf("%d rooms: at most %d are allowed", n, r.maxRooms)
	}
	list := make([]likes.VideoID, 0, len(*payload.Rooms))
	for i, id := range *payload.Rooms {
		if id == nil {
			return nil, fmt.Errorf("room %d is null: %s", i, form)
		}
		if err := likes.CheckAddressableID([]byte(*id)); err != nil {
			return nil, fmt.Errorf("room %d: %w", i, err)
		}
		list = append(list, likes.VideoID(*id))
	}
	gate, err := r.verifier.Gate(context.Background(), caller, auth.Read)
	if err != nil {
		return nil, err
	}
	var tickets []string
	if !gate.IsOpen() && payload.Tickets != nil && json.Unmarshal(payload.Tickets, &tickets) != nil {
		return nil, errors.New("the member 'tickets' is no list of strings: send a ticket for each room, in the same order")
	}
	return gate.AdmitAll(list, tickets)
}
