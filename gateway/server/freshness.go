package server

import (
	"net/http"
	"strconv"
	"time"

	"distributed-counter/gateway/feed"
	"distributed-counter/gateway/socketio"
)

// stateEvent is the name of the event that carries a feedState.
const stateEvent = "feed_state"

// freshness describes how fresh the counts in a response are. See the package comment.
type freshness struct {
	AsOf  *instant `json:"as_of"` // null: not known
	Stale bool     `json:"stale"`
}

// instant is a time that is always encoded in UTC and with milliseconds.
type instant time.Time

func (i instant) String() string { return time.Time(i).UTC().Format("2006-01-02T15:04:05.000Z") }

// MarshalText implements encoding.TextMarshaler.
func (i instant) MarshalText() ([]byte, error) { return []byte(i.String()), nil }

// These headers carry the members of a freshness. Their values have the same form as in JSON.
const (
	asOfHeader  = "Counts-As-Of" // left out if AsOf is not known
	staleHeader = "Counts-Stale"
)

// setHeaders sets the headers of a response with counts. In responses that are not JSON, such as CSV and pictures,
// only these headers carry the freshness. A 304 has the headers, too, so that a cache updates its stored headers.
func (f freshness) setHeaders(h http.Header) {
	if f.AsOf != nil {
		h.Set(asOfHeader, f.AsOf.String())
	}
	h.Set(staleHeader, strconv.FormatBool(f.Stale))
}

func freshnessOf(s feed.State) freshness {
	f := freshness{Stale: s.Stale}
	if !s.AsOf.IsZero() {
		f.AsOf = (*instant)(&s.AsOf)
	}
	return f
}

// lasting returns the part of f that the entity tag depends on. While counts are fresh, lasting leaves
// AsOf out, because AsOf keeps moving and differs between replicas even if the counts do not change.
func (f freshness) lasting() freshness {
	if !f.Stale {
		f.AsOf = nil
	}
	return f
}

// moment returns the instant that decides which windows are current. Normally that instant is the
// present time, but while counts are stale it is AsOf. If a stale response used the present time,
// it would show 0 likes for a new window whose likes the gateway has not seen yet.
func moment(s feed.State) time.Time {
	if s.Stale && !s.AsOf.IsZero() {
		return s.AsOf
	}
	return time.Now()
}

// feedState is the payload of feed_state.
type feedState struct {
	Stale  bool        `json:"stale"`
	AsOf   *instant    `json:"as_of"`
	Reason feed.Reason `json:"reason,omitempty"`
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
	return feedState{s.Stale, freshnessOf(s).AsOf, s.Reason}
}
