package main

import (
	"context"
	"net/http"
	"time"

	"distributed-counter/internal/trace"
)

// tracePatience bounds how long a client waits until the trace of its like is sent.
const tracePatience = 500 * time.Millisecond

// sendTraces returns a handler that answers as h does, and then sends the buffered
// traces. Lambda delivers the answer only when the handler has returned, and may freeze
// the instance right after that. A request is delayed only if there are traces to send.
func sendTraces(h http.Handler, t *trace.Tracer) http.Handler {
	if t == nil {
		return h
	}
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		h.ServeHTTP(w, r)
		ctx, cancel := context.WithTimeout(r.Context(), tracePatience)
		defer cancel()
		t.Flush(ctx)
	})
}
