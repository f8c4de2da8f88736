package api

import (
	"bytes"
	"encoding/json"
	"net/http"
	"strconv"
)

// problem is an error that holds the status and the text of an HTTP answer. The text states
// what is wrong and what to do.
type problem struct {
	status      int
	detail      string
	challenge   string      // for a 401, the header WWW-Authenticate
	errors      []itemError // for a batch, the bad items and what is wrong with each
	unconfirmed []int       // for a batch, the indexes of the items that Kafka has not confirmed
}

func (p problem) Error() string { return strconv.Itoa(p.status) + ": " + p.detail }

// retryAfter is the value of the header Retry-After, in seconds.
const retryAfter = "1"

// writeProblem answers with an error, as problem details (RFC 9457).
func writeProblem(w http.ResponseWriter, r *http.Request, err error) {
	p := asProblem(err)
	if p.status == http.StatusServiceUnavailable || p.status == http.StatusTooManyRequests {
		w.Header().Set("Retry-After", retryAfter)
	}
	if p.challenge != "" {
		w.Header().Set("WWW-Authenticate", p.challenge)
	}
	writeJSON(w, r, p.status, "application/problem+json", struct {
		Type        string      `json:"type"`
		Title       string      `json:"title"`
		Status      int         `json:"status"`
		Detail      string      `json:"detail"`
		Errors      []itemError `json:"errors,omitempty"`
		Unconfirmed []int       `json:"unconfirmed,omitempty"`
	}{"about:blank", http.StatusText(p.status), p.status, p.detail, p.errors, p.unconfirmed})
}

// writeJSON answers with a value as JSON.
func writeJSON(w http.ResponseWriter, r *http.Request, status int, contentType string, value any) {
	var body bytes.Buffer
	enc := json.NewEncoder(&body)
	enc.SetEscapeHTML(false) // return an id as it was sent
	if err := enc.Encode(value); err != nil {
		status = http.StatusInternalServerError // cannot happen: all values are plain structs and maps
	}
	writeBody(w, r, status, contentType, bytes.TrimSuffix(body.Bytes(), []byte("\n")))
}

// writeBody writes an answer. It leaves out the body if the method is HEAD. A net/http server would
// drop that body by itself, but a Lambda would send it.
func writeBody(w http.ResponseWriter, r *http.Request, status int, contentType string, body []byte) {
	h := w.Header()
	h.Set("Content-Type", contentType)
	h.Set("Content-Length", strconv.Itoa(len(body)))
	w.WriteHeader(status)
	if r.Method != http.MethodHead {
		_, _ = w.Write(body) // an error means that the client is gone
	}
}

// recorder records the status of an answer, for the metrics.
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
