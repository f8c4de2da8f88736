package main

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"testing"

	"distributed-counter/internal/trace"
	"distributed-counter/internal/trace/tracetest"
)

// The trace of a like is sent before the request is answered, since a Lambda may be frozen right after
// its answer. The request succeeds even if the collector fails.
func TestTracesAreSentBeforeTheAnswer(t *testing.T) {
	collector := tracetest.New(t)
	tracer := trace.New(trace.Config{URL: collector.URL + "/v1/traces", Service: "likes", Sampler: trace.Sampler{Share: 1}, Log: slog.New(slog.DiscardHandler)})
	defer tracer.Close()
	h := sendTraces(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
		parent, _ := tracer.Begin("")
		tracer.Start(parent, trace.Server, "like").End()
	}), tracer)
	serve := func() int {
		w := httptest.NewRecorder()
		h.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/videos/cat/likes", nil))
		return w.Code
	}
	if code, n := serve(), len(collector.Spans()); code != http.StatusOK || n != 1 {
		t.Errorf("the collector has %d spans after status %d, want 1 after 200", n, code)
	}
	collector.Answer(http.StatusServiceUnavailable)
	if code := serve(); code != http.StatusOK {
		t.Errorf("status %d while the collector fails, want 200", code)
	}
}
