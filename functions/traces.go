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
// traces. They cannot be sent later, because Lambda may freeze the instance as soon as the handler
// has returned. Lambda sends the answer only after the handler has returned, so sending traces delays the
// answer.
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
