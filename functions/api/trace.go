package api

import (
	"context"
	"log/slog"
	"net/http"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/trace"
)

// The headers of a trace context, spelled as net/http stores them. With any other
// spelling, each look-up would allocate memory.
var (
	parentHeader = http.CanonicalHeaderKey(trace.Header)
	stateHeader  = http.CanonicalHeaderKey(trace.StateHeader)
)

// traceParent returns the traceparent header of a request, or "" unless there is just one and it is well-formed.
func traceParent(h http.Header) string {
	if values := h[parentHeader]; len(values) == 1 && trace.Valid(values[0]) {
		return values[0]
	}
	return ""
}

// spanKey is the key of a request's span in its context.
type spanKey struct{}

// traceRequest starts the span of a request that carries likes, and puts the span into the
// request's context. The span is nil if the trace of the request is not recorded here.
func (a *API) traceRequest(r *http.Request, res *Route) (*http.Request, *trace.Span) {
	if a.tracer == nil || res.traced == "" || r.Method == http.MethodOptions {
		return r, nil
	}
	parent, recorded := a.tracer.Begin(traceParent(r.Header))
	if !recorded {
		return r, nil
	}
	span := a.tracer.Start(parent, trace.Server, r.Method+" "+res.traced,
		slog.String("http.request.method", r.Method), slog.String("http.route", res.traced))
	return r.WithContext(context.WithValue(r.Context(), spanKey{}, span)), span
}

// traceLike puts the trace context of a request into the headers of a Kafka record, so that the processors can
// continue the trace. In a batch, only the first record gets the trace context. traceLike also starts the span
// for storing the likes.
// Without a tracer, the record gets the client's trace context unchanged, and the span is nil.
func (a *API) traceLike(r *http.Request, record *kgo.Record) (span *trace.Span) {
	context, state := traceParent(r.Header), ""
	if context != "" { // a state belongs to its parent
		state = strings.Join(r.Header[stateHeader], ",")
	}
	if a.tracer != nil {
		request, _ := r.Context().Value(spanKey{}).(*trace.Span)
		if request == nil {
			return nil // the trace is not recorded, so its context would only take space in the topic
		}
		span = a.tracer.Start(request.Context(), trace.Producer, "send "+record.Topic,
			slog.String("messaging.system", "kafka"), slog.String("messaging.destination.name", record.Topic),
			slog.String("video", string(record.Value)))
		context = span.Context().String()
	}
	const longest = 512 // bytes; longer headers are dropped, since each is stored with the like
	add := func(name, value string) {
		if value != "" && len(value) <= longest {
			record.Headers = append(record.Headers, kgo.RecordHeader{Key: name, Value: []byte(value)})
		}
	}
	add(trace.Header, context)
	add(trace.StateHeader, state)
	return span
}
