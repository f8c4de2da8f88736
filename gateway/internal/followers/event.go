package followers

import (
	"strconv"
	"sync"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// These are the names of events. Those of final counts are settings.
const (
	LiveEvent   = "live_counts" // its payload is the value of a record of the topic for running counts
	totalsEvent = "totals"      // its payload is a response.Totals
	stateEvent  = "feed_state"  // its payload is a State
)

// Event is an event for any number of followers. It is encoded for a protocol when the first follower needs that.
type Event struct {
	name string
	key  string // an event replaces an older one with the same key that has not been sent; "": it never does
	data func() []byte

	encodings [protocols]struct {
		once    sync.Once
		message any
	}
}

// Protocol is a way to encode events.
type Protocol int

// These are the protocols.
const (
	ServerSentEvents Protocol = iota
	SocketIO
	protocols
)

// Encoded returns an event as a message of a protocol. Only the first call for each protocol calls encode.
func Encoded[M any](e *Event, p Protocol, encode func(key, name string, data []byte) M) M {
	c := &e.encodings[p]
	c.once.Do(func() { c.message = encode(e.key, e.name, e.data()) })
	return c.message.(M)
}

// NewEvent returns an event that replaces older ones of its name. The payload must not change any more.
func NewEvent(name string, payload any) *Event {
	return &Event{name: name, key: name, data: func() []byte { return respond.Encode(payload) }}
}

// Writer sends events to one client. It must not wait for the client, or call the hub.
type Writer func(*Event)

// State is the payload of the event feed_state.
type State struct {
	Stale  bool              `json:"stale"`
	AsOf   *response.Instant `json:"as_of"`
	Reason status.Reason     `json:"reason,omitempty"`
}

// StateOf returns the state of a feed as clients get it.
func StateOf(s status.State) State { return State{s.Stale, response.FreshnessOf(s).AsOf, s.Reason} }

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

func runningEvent(l likes.RunningCounts) *Event {
	return &Event{name: LiveEvent, key: "running " + string(l.Video), data: func() []byte { return l.Append(nil) }}
}

func (h *Hub) finalEvent(window int, f likes.Final) *Event {
	payload := finalCount{f.Video, f.Count, f.Type, f.Start, f.End, f.Late, f.Total, f.Unlikes}
	e := NewEvent(h.eventNames[window], payload)
	e.key = likes.Windows[window].Name + " " + string(f.Video) // the settings may give two lengths one name
	if h.Source.Recent(f) {                                    // the count of a later window must not replace it
		e.key = strconv.FormatInt(f.Start.UnixMilli(), 36) + " " + e.key
	}
	return e
}

// snapshot returns events with all current counts of a video.
func (h *Hub) snapshot(v *counts.Video) []*Event {
	var all []*Event
	for i, f := range v.Finals {
		if f.Type != "" {
			all = append(all, h.finalEvent(i, f))
		}
	}
	if v.Live.Video != "" {
		all = append(all, runningEvent(v.Live))
	}
	return all
}
