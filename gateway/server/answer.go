package server

import (
	"errors"
	"net/http"

	"distributed-counter/internal/auth"
	"distributed-counter/internal/content"
	"distributed-counter/internal/problem"
)

// writeProblem answers a request with an error, which no cache may keep.
func writeProblem(w http.ResponseWriter, r *http.Request, err error) {
	caching := "no-store"
	if errors.As(err, new(auth.Refusal)) || w.Header().Get("Cache-Control") == private {
		caching = private
	}
	w.Header().Set("Cache-Control", caching)
	problem.Write(w, r, err, "internal error")
}

// writeCounts answers with counts, or with 304 if the client already has them. The JSON in the body must end with
// the members of the argument 'fresh'. Unless the counts are stale, as_of keeps moving even if the counts do not
// change, so the entity tag leaves as_of out. Equal counts therefore have the same tag on every replica.
func writeCounts(w http.ResponseWriter, r *http.Request, body []byte, fresh freshness) error {
	counts := len(body) - len(fresh.appendEnd(nil))
	writeTagged(w, r, body, body[:counts], fresh.lasting().appendEnd(nil))
	return nil
}

// writeTagged answers with JSON, or with 304 if the client already has it. The entity tag
// is computed from the pieces in 'tagged', which may differ from the body.
func writeTagged(w http.ResponseWriter, r *http.Request, body []byte, tagged ...[]byte) {
	// no-cache: the client may store the response, but must revalidate it each time.
	content.NewWeak(jsonType, "no-cache", body, tagged...).ServeHTTP(w, r)
}
