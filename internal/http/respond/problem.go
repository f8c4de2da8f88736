// Package respond writes the answers of the API and the gateway: errors as problem details (RFC 9457), and the
// bodies of other answers. It also logs the refusals of a limit.
package respond

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"

	"distributed-counter/internal/http/auth"
	"distributed-counter/likes"
)

// Error is an error for the client.
type Error struct {
	Status int
	Detail string // what is wrong, and what to do

	// Only the answer to a batch has these.
	Items       []Item // the bad items
	Unconfirmed []int  // the indexes of the items that Kafka has not confirmed
}

// Item describes what is wrong with one item of a batch.
type Item struct {
	Index  int    `json:"index"`
	Detail string `json:"detail"`
}

// NewError returns an [Error].
func NewError(status int, detail string) error { return Error{Status: status, Detail: detail} }

func (e Error) Error() string { return strconv.Itoa(e.Status) + ": " + e.Detail }

// Problem holds the members that the body of every error has.
type Problem struct {
	Type   string `json:"type"`
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"`
	// Refused has the videos of the request that lack a valid ticket.
	Refused []likes.VideoID `json:"refused,omitempty"`
}

// WriteError answers with the [Error] or [auth.Refusal] that err wraps. The text of any other error is not for clients:
// they get status 500 with the text 'otherwise'.
func WriteError(w http.ResponseWriter, r *http.Request, err error, otherwise string) {
	e := Error{Status: http.StatusInternalServerError, Detail: otherwise}
	var refused []likes.VideoID
	if wrapped, is := errors.AsType[Error](err); is {
		e = wrapped
	} else if refusal, is := errors.AsType[auth.Refusal](err); is {
		e = Error{Status: refusal.Status, Detail: refusal.Detail}
		refused = refusal.Videos
		if refusal.Challenge != "" {
			w.Header().Set("WWW-Authenticate", refusal.Challenge)
		}
	}
	if e.Status == http.StatusServiceUnavailable || e.Status == http.StatusTooManyRequests {
		w.Header().Set("Retry-After", cmp.Or(w.Header().Get("Retry-After"), "1"))
	}
	WriteBody(w, r, e.Status, "application/problem+json", Encode(struct {
		Problem
		Errors      []Item `json:"errors,omitempty"`
		Unconfirmed []int  `json:"unconfirmed,omitempty"`
	}{Problem{"about:blank", http.StatusText(e.Status), e.Status, e.Detail, refused}, e.Items, e.Unconfirmed}))
}

// Warn adds the header Warning to the answer to a request that is accepted, although a part of it has no effect.
// Only the first warning is kept, so that a long request cannot cause long headers.
func Warn(h http.Header, text string) {
	if h.Get("Warning") == "" {
		h.Set("Warning", "299 - "+strconv.QuoteToASCII(text)) // 299 is "miscellaneous persistent warning"
	}
}

// WriteJSON answers with a value as JSON.
func WriteJSON(w http.ResponseWriter, r *http.Request, status int, value any) {
	WriteBody(w, r, status, "application/json; charset=utf-8", Encode(value))
}

// Encode returns the JSON of a value. It has no escapes for HTML, so an id is returned as it was sent. Encode panics
// if the value cannot be encoded.
func Encode(value any) []byte {
	var body bytes.Buffer
	enc := json.NewEncoder(&body)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(value); err != nil {
		panic("encode an answer: " + err.Error())
	}
	return bytes.TrimSuffix(body.Bytes(), []byte("\n"))
}

// WriteBody writes an answer. It leaves out the body if the method is HEAD. A net/http server would
// drop that body by itself, but a Lambda would send it.
func WriteBody(w http.ResponseWriter, r *http.Request, status int, contentType string, body []byte) {
	h := w.Header()
	h.Set("Content-Type", contentType)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	if r.Method != http.MethodHead {
		_, _ = w.Write(body) // an error means that the client is gone
	}
}

// Recorder records the status of an answer, for the metrics.
type Recorder struct {
	http.ResponseWriter
	Code int
}

// WriteHeader records the status, and passes it on.
func (r *Recorder) WriteHeader(code int) {
	r.Code = code
	r.ResponseWriter.WriteHeader(code)
}

// Unwrap returns the underlying writer, for http.ResponseController.
func (r *Recorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }
