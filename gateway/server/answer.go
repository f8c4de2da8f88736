package server

import (
	"bytes"
	"encoding/json"
	"errors"
	"net/http"
	"strconv"

	"distributed-counter/internal/auth"
	"distributed-counter/internal/content"
)

// problem is an error for the client: a status, and a sentence that states what is wrong and what to
// do. It is sent as problem details (RFC 9457).
type problem struct {
	status int
	detail string
}

func (p problem) Error() string { return strconv.Itoa(p.status) + ": " + p.detail }

// problemDetails is the body of an error.
type problemDetails struct {
	Type   string `json:"type"`
	Title  string `json:"title"`
	Status int    `json:"status"`
	Detail string `json:"detail"`
}

// writeProblem answers a request with an error.
func writeProblem(w http.ResponseWriter, r *http.Request, err error) {
	h := w.Header()
	if h.Get("Cache-Control") != private {
		h.Set("Cache-Control", "no-store")
	}
	var p problem
	if refusal, is := errors.AsType[auth.Refusal](err); is {
		p = problem{refusal.Status, refusal.Detail}
		h.Set("Cache-Control", private)
		if refusal.Challenge != "" {
			h.Set("WWW-Authenticate", refusal.Challenge)
		}
	} else if !errors.As(err, &p) {
		p = problem{http.StatusInternalServerError, "internal error"}
	}
	if p.status == http.StatusServiceUnavailable || p.status == http.StatusTooManyRequests {
		h.Set("Retry-After", "1")
	}
	h.Set("Content-Type", "application/problem+json")
	body := encode(problemDetails{"about:blank", http.StatusText(p.status), p.status, p.detail})
	writeBody(w, r, p.status, body)
}

// writeCounts answers with counts as JSON, or with 304 if the client already has them. The JSON of the
// argument 'value' must end with the members as_of and stale, and their values must equal those in the
// argument 'fresh'. Unless the counts are stale, as_of keeps moving even if the counts do not change, so
// the entity tag leaves as_of out. Equal counts therefore have the same tag on every replica.
func writeCounts(w http.ResponseWriter, r *http.Request, value any, fresh freshness) error {
	body := encode(value) // encode the value only once: encoding takes a large part of a request's time
	counts := len(body) - len(encode(fresh)) + len("{")
	writeTagged(w, r, body, append(body[:counts:counts], encode(fresh.lasting())[len("{"):]...))
	return nil
}

// writeTagged answers with JSON, or with 304 if the client already has it. The entity tag
// is computed from the argument 'tagged', which may differ from the body.
func writeTagged(w http.ResponseWriter, r *http.Request, body, tagged []byte) {
	// no-cache: the client may store the response, but must revalidate it each time.
	content.NewWeak("application/json; charset=utf-8", "no-cache", body, tagged).ServeHTTP(w, r)
}

// encode returns the JSON of a value, without escapes for HTML. It panics if the value cannot be
// encoded.
func encode(value any) []byte {
	var body bytes.Buffer
	enc := json.NewEncoder(&body)
	enc.SetEscapeHTML(false)
	if err := enc.Encode(value); err != nil {
		panic("server: " + err.Error())
	}
	return bytes.TrimSuffix(body.Bytes(), []byte("\n"))
}

// writeBody writes a response. It ignores errors, since they mean that the client is gone.
func writeBody(w http.ResponseWriter, r *http.Request, status int, body []byte) {
	w.Header().Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	if r.Method != http.MethodHead {
		_, _ = w.Write(body)
	}
}

// recorder records the status of a response for the metrics.
type recorder struct {
	http.ResponseWriter
	code int
}

func (r *recorder) WriteHeader(code int) {
	r.code = code
	r.ResponseWriter.WriteHeader(code)
}

// Unwrap returns the underlying writer, for http.ResponseController.
func (r *recorder) Unwrap() http.ResponseWriter { return r.ResponseWriter }
