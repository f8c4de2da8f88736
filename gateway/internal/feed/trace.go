package feed

import (
	"log/slog"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/trace"
)

// traces starts a span for each traced like in a record of running counts. The
// record's headers identify these likes.
func (in *intake) traces(r *kgo.Record) (spans []*trace.Span) {
	for _, h := range r.Headers {
		if h.Key != trace.Header {
			continue
		}
		if parent, recorded := in.cfg.Tracer.Continue(h.Value); recorded {
			span := in.cfg.Tracer.Start(parent, trace.Consumer, "push running counts",
				slog.String("video", string(r.Key)))
			spans = append(spans, span)
		}
	}
	return spans
}

// endSpans records the spans of running counts that were sent to clients. If no client
// of this gateway watches the video, nothing was sent, so endSpans records no span.
func endSpans(spans []*trace.Span, clients int) {
	if clients == 0 {
		return
	}
	for _, s := range spans {
		s.Set(slog.Int("clients", clients))
		s.End()
	}
}
