package server

import (
	"encoding/json"
	"strconv"
	"time"

	"distributed-counter/gateway/feed"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/gateway/socketio"
	"distributed-counter/likes"
)

// finalCount is the payload of an event with a final count. The first two members, id and count, are
// the members that this project's predecessor sent.
type finalCount struct {
	ID    likes.VideoID `json:"id"`
	Count uint64        `json:"count"`
	Type  string        `json:"type"`
	Start time.Time     `json:"window_start"`
	End   time.Time     `json:"window_end"` // exclusive
	Late  uint64        `json:"late"`
	Total int64         `json:"total"`
	// Unlikes is how many likes were taken back in the window.
	Unlikes uint64 `json:"unlikes,omitempty"`
}

// snapshot returns messages with all current counts of a video.
func (r *rooms) snapshot(v feed.Video) []socketio.Message {
	var all []socketio.Message
	for i, f := range v.Finals {
		if f.Type != "" {
			all = append(all, r.final(i, f))
		}
	}
	if v.Live.Video != "" {
		all = append(all, r.running(v.Live))
	}
	return all
}

func (r *rooms) running(l likes.RunningCounts) socketio.Message {
	return r.message(string(l.Video), liveEvent, json.RawMessage(l.Append(nil)))
}

func (r *rooms) final(window int, f likes.Final) socketio.Message {
	// In a client's queue, a message replaces an older message with the same key and event name. The key contains
	// the window length, because the settings may give two window lengths the same event name. A count of one
	// length must not replace a count of the other length.
	key := likes.Windows[window].Name + " " + string(f.Video)
	if r.feed.Recent(f) { // in a client's queue, the count of a later window must not replace this count
		key = strconv.FormatInt(f.Start.UnixMilli(), 36) + " " + key
	}
	return r.message(key, r.cfg.EventNames[window],
		finalCount{f.Video, f.Count, f.Type, f.Start, f.End, f.Late, f.Total, f.Unlikes})
}

func (r *rooms) message(key, event string, payload any) socketio.Message {
	m, err := r.all.PrepareLatest(key, event, payload)
	if err != nil {
		panic("server: " + event + ": " + err.Error()) // texts, numbers and times can always be encoded
	}
	return m
}

// stateEvent is the name of the event that carries a feedState.
const stateEvent = "feed_state"

// feedState is the payload of feed_state.
type feedState struct {
	Stale  bool              `json:"stale"`
	AsOf   *response.Instant `json:"as_of"`
	Reason feed.Reason       `json:"reason,omitempty"`
}

// stateChanged sends the state of the feed to all clients. Without the lock, a client that is just connecting could
// get the new state from stateChanged, and then an older state from greet.
func (r *rooms) stateChanged() {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.metrics.sent.Add(float64(r.all.Broadcast(r.stateMessage())))
}

// greet sends the state of the feed to a client that connects.
func (r *rooms) greet(s *socketio.Socket) {
	r.mu.Lock()
	defer r.mu.Unlock()
	s.Send(r.stateMessage())
}

func (r *rooms) stateMessage() socketio.Message { return r.message("", stateEvent, r.state()) }

func (r *rooms) state() feedState {
	s := r.feed.State()
	return feedState{s.Stale, response.FreshnessOf(s).AsOf, s.Reason}
}
