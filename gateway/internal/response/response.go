// Package response writes what the gateway's answers have in common: counts as JSON or as a badge, their freshness,
// entity tags, and errors.
package response

import (
	"errors"
	"net/http"
	"strconv"
	"time"

	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
)

// JSONType is the Content-Type of JSON.
const JSONType = "application/json; charset=utf-8"

// Private is the header Cache-Control of an answer that depends on the caller.
const Private = "private, no-store"

// WriteProblem answers a request with an error, which no cache may keep.
func WriteProblem(w http.ResponseWriter, r *http.Request, err error) {
	caching := "no-store"
	if errors.As(err, new(auth.Refusal)) || w.Header().Get("Cache-Control") == Private {
		caching = Private
	}
	w.Header().Set("Cache-Control", caching)
	respond.WriteError(w, r, err, "internal error")
}

// WriteCounts answers with counts, or with 304 if the client already has them. The JSON in the body must end with
// the members of the argument 'fresh'. Unless the counts are stale, as_of keeps moving even if the counts do not
// change, so the entity tag leaves as_of out. Equal counts therefore have the same tag on every replica.
func WriteCounts(w http.ResponseWriter, r *http.Request, body []byte, fresh Freshness) error {
	counts := len(body) - len(fresh.appendEnd(nil))
	WriteTagged(w, r, body, body[:counts], fresh.Lasting().appendEnd(nil))
	return nil
}

// WriteTagged answers with JSON, or with 304 if the client already has it. The entity tag
// is computed from the pieces in 'tagged', which may differ from the body.
func WriteTagged(w http.ResponseWriter, r *http.Request, body []byte, tagged ...[]byte) {
	// no-cache: the client may store the response, but must revalidate it each time.
	respond.NewWeakContent(JSONType, "no-cache", body, tagged...).ServeHTTP(w, r)
}

// Freshness describes how fresh the counts in a response are. The comment of package server has the rules.
type Freshness struct {
	AsOf  *Instant `json:"as_of"` // null: not known
	Stale bool     `json:"stale"`
}

// Instant is a time that is always encoded in UTC and with milliseconds.
type Instant time.Time

func (i Instant) String() string { return time.Time(i).UTC().Format("2006-01-02T15:04:05.000Z") }

// MarshalText implements encoding.TextMarshaler.
func (i Instant) MarshalText() ([]byte, error) { return []byte(i.String()), nil }

// These headers carry the members of a freshness. Their values have the same form as in JSON.
const (
	AsOfHeader  = "Counts-As-Of" // left out if AsOf is not known
	StaleHeader = "Counts-Stale"
)

// SetHeaders sets the headers of a response with counts. In responses that are not JSON, such as CSV and pictures,
// only these headers carry the freshness. A 304 has the headers, too, so that a cache updates its stored headers.
func (f Freshness) SetHeaders(h http.Header) {
	if f.AsOf != nil {
		h.Set(AsOfHeader, f.AsOf.String())
	}
	h.Set(StaleHeader, strconv.FormatBool(f.Stale))
	if origin := h.Get("Access-Control-Allow-Origin"); origin != "" {
		h.Set("Timing-Allow-Origin", origin) // lets a client that polls see the protocol, and so whether it may stream
	}
}

// FreshnessOf returns the freshness of counts that are read in a state of the feed.
func FreshnessOf(s status.State) Freshness {
	f := Freshness{Stale: s.Stale}
	if !s.AsOf.IsZero() {
		f.AsOf = (*Instant)(&s.AsOf)
	}
	return f
}

// Lasting returns the part of f that the entity tag depends on. While counts are fresh, Lasting leaves
// AsOf out, because AsOf keeps moving and differs between replicas even if the counts do not change.
func (f Freshness) Lasting() Freshness {
	if !f.Stale {
		f.AsOf = nil
	}
	return f
}

// appendEnd appends f as the last members of an object, and closes the object.
func (f Freshness) appendEnd(b []byte) []byte {
	asOf := "null"
	if f.AsOf != nil {
		asOf = `"` + f.AsOf.String() + `"`
	}
	b = append(append(b, `,"as_of":`...), asOf...)
	return append(strconv.AppendBool(append(b, `,"stale":`...), f.Stale), '}')
}
