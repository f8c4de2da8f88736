package trace_test

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/prometheus/client_golang/prometheus"

	"distributed-counter/internal/trace"
	"distributed-counter/internal/trace/tracetest"
)

const header = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"

// tracer returns a tracer that records all traces, and the buffer to which the tracer logs.
func tracer(t *testing.T, c *tracetest.Collector, metrics prometheus.Registerer) (*trace.Tracer, *bytes.Buffer) {
	t.Helper()
	log := new(bytes.Buffer)
	tr := trace.New(trace.Config{
		URL: c.URL + "/v1/traces", Headers: map[string]string{"api-key": "abc"}, Service: "functions",
		Sampler: trace.Sampler{Share: 1}, Log: slog.New(slog.NewTextHandler(log, nil)), Metrics: metrics,
	})
	return tr, log
}

// The collector gets all spans that have ended, with their places in the trace.
func TestSpansAreSent(t *testing.T) {
	c := tracetest.New(t)
	tr, _ := tracer(t, c, nil)
	parent, recorded := tr.Begin(header)
	if !recorded {
		t.Fatal("the trace is not recorded")
	}
	first := tr.Start(parent, trace.Server, "first", slog.String("video", "c\xffat"))
	second := tr.Start(first.Context(), trace.Producer, "second")
	second.Fail(errors.New("no broker"))
	second.End()
	first.Set(slog.Int("http.response.status_code", 503))
	first.End()
	tr.Start(parent, trace.Server, "never ended")
	tr.Close()
	got := c.Spans()
	id := "0af7651916cd43dd8448eb211c80319c"
	want := []tracetest.Span{
		{Service: "functions", Name: "second", Trace: id, Failed: true, Attributes: map[string]string{}},
		{Service: "functions", Name: "first", Trace: id, Parent: "b7ad6b7169203331",
			Attributes: map[string]string{"video": "cat", "http.response.status_code": "503"}},
	}
	if len(got) == 2 {
		want[0].Parent = got[1].ID
	}
	if diff := cmp.Diff(want, got, cmpopts.IgnoreFields(tracetest.Span{}, "ID", "Start", "End")); diff != "" {
		t.Errorf("spans (-want +got):\n%s", diff)
	}
	if key := c.Header().Get("Api-Key"); key != "abc" {
		t.Errorf("header api-key is %q, want abc", key)
	}
}

// Spans are sent again after a temporary refusal by the collector, and dropped after a permanent one.
// An outage is logged once.
func TestCollectorRefuses(t *testing.T) {
	for _, tc := range []struct {
		status, sent int
		dropped      float64
	}{{503, 1, 0}, {429, 1, 0}, {400, 0, 1}, {401, 0, 1}} {
		c, metrics := tracetest.New(t), prometheus.NewRegistry()
		tr, log := tracer(t, c, metrics)
		c.Answer(tc.status)
		parent, _ := tr.Begin("")
		tr.Start(parent, trace.Server, "like").End()
		tr.Flush(t.Context())
		tr.Flush(t.Context()) // this call sends nothing, because the first has only just failed
		c.Answer(200)
		tr.Close()
		if n := len(c.Spans()); n != tc.sent {
			t.Errorf("status %d: the collector has %d spans, want %d", tc.status, n, tc.sent)
		}
		families, err := metrics.Gather()
		if err != nil || len(families) != 1 || families[0].GetName() != "likes_trace_spans_dropped_total" {
			t.Fatalf("metrics %v, %v, want likes_trace_spans_dropped_total", families, err)
		}
		if n := families[0].Metric[0].Counter.GetValue(); n != tc.dropped {
			t.Errorf("status %d: %v spans are dropped, want %v", tc.status, n, tc.dropped)
		}
		if n := strings.Count(log.String(), "cannot send traces"); n != 1 {
			t.Errorf("status %d: the log has %d lines about the collector, want 1:\n%s", tc.status, n, log)
		}
	}
}

// While a collector does not answer, only one call of Flush waits for it. This matters because a
// Lambda calls Flush before each answer.
func TestSlowCollectorDelaysOneCall(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		asked, release := make(chan struct{}, 1), make(chan struct{})
		server := httptest.NewTestServer(t, http.HandlerFunc(func(http.ResponseWriter, *http.Request) {
			asked <- struct{}{}
			<-release
		}))
		transport := server.Client().Transport
		tr := trace.New(trace.Config{URL: server.URL, Service: "functions", Sampler: trace.Sampler{Share: 1}, Log: slog.New(slog.DiscardHandler)})
		tr.UseTransport(transport)
		defer tr.Close()
		defer close(release)
		parent, _ := tr.Begin("")
		tr.Start(parent, trace.Server, "like").End()
		<-asked // the tracer's own goroutine has sent a request
		for call, want := range []time.Duration{time.Second, 0} {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			began := time.Now()
			tr.Flush(ctx)
			cancel()
			if waited := time.Since(began); waited != want {
				t.Errorf("call %d of Flush has waited for %v, want %v", call+1, waited, want)
			}
		}
	})
}

// Without a collector, a program has no tracer, and records nothing.
func TestNoTracer(t *testing.T) {
	var tr *trace.Tracer
	if _, recorded := tr.Begin(header); recorded {
		t.Error("Begin of a nil Tracer reports that the trace is recorded")
	}
	if _, recorded := tr.Continue([]byte(header)); recorded {
		t.Error("Continue of a nil Tracer reports that the trace is recorded")
	}
	tr.Flush(t.Context())
	tr.Close()
	var span *trace.Span
	span.Set(slog.Int("n", 1))
	span.Fail(errors.New("x"))
	span.End()
}
