package trace

import (
	"log/slog"
	"time"
)

// Kind is the role of a span in an exchange between programs. Its values are those of OTLP.
type Kind int32

// The kinds of spans.
const (
	Server   Kind = 2 // answers a request
	Producer Kind = 4 // writes to a topic
	Consumer Kind = 5 // works on what was read from a topic
)

// Span is a part of the path of a like, with its beginning and its end. One goroutine at a time
// may use it.
type Span struct {
	tracer     *Tracer
	context    Context
	parent     [8]byte // zero if the trace begins here
	kind       Kind
	name       string
	start, end time.Time
	attributes []slog.Attr // texts and integers
	failure    string      // why the span failed; empty if it has not failed
}

// Context returns the place of the span in its trace. Pass it to [Tracer.Start] to start a child span.
func (s *Span) Context() Context { return s.context }

// Set adds attributes, each a text or an integer. If OpenTelemetry defines an attribute, use
// OpenTelemetry's name for it.
func (s *Span) Set(attributes ...slog.Attr) {
	if s != nil {
		s.attributes = append(s.attributes, attributes...)
	}
}

// Fail marks the span as failed.
func (s *Span) Fail(err error) {
	if s != nil {
		s.failure = err.Error()
	}
}

// End ends the span and records it. The span must not be used after that. A span that is never
// ended is not recorded.
func (s *Span) End() {
	if s != nil {
		s.end = time.Now()
		s.tracer.record(s)
	}
}
