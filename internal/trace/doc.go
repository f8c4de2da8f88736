// Package trace records how a like moves through the programs, as the spans of a trace, and sends
// them to an OpenTelemetry collector.
//
// The package hides from its callers how traces are sampled. It also hides two formats: the
// W3C trace context, which carries a trace from one program to the next, and OTLP, which the
// collector reads. Without a [Tracer], tracing costs nothing: a nil Tracer records no trace,
// and Set, Fail and End of a nil [Span] do nothing.
//
//	parent, followed := tracer.Begin(r.Header.Get(trace.Header))
//	if followed {
//		span := tracer.Start(parent, trace.Server, "POST /videos/{id}/likes")
//		defer span.End()
//		…                            // pass span.Context().String() to the next program
//	}
//
// Recording a span never waits for the collector. Finished spans are queued in memory, and
// one goroutine sends them once a second. A Lambda may be frozen as soon as it has answered. Before it answers,
// it must therefore call [Tracer.Flush], which does wait for the collector. Spans that do not fit into the
// queue are dropped, and counted in likes_trace_spans_dropped_total.
//
// OpenTelemetry's SDK makes a traced like cost the API's handler a third more CPU time, and its batcher loses spans
// while the collector is away, without counting them.
//
// Likes are sampled by default, because a span costs more than counting a like, and a cluster may turn tracing on for
// all its programs at once. With one span per transaction, all traces but one would end at the ingestion topic.
package trace
