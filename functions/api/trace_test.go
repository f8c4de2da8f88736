package api_test

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/functions/api"
	"distributed-counter/internal/trace"
	"distributed-counter/internal/trace/tracetest"
)

// If a like's trace is recorded, its Kafka record carries the trace context of the span that stored the like.
// The records of other likes carry no trace context.
func TestTraces(t *testing.T) {
	const context = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-"
	for _, tc := range []struct {
		name, method, target, body string
		parent                     string // the request's traceparent header
		sampler                    trace.Sampler
		recorded                   bool
		status                     string
	}{
		{"a trace of the client", "POST", "/videos/cat/likes", "", context + "01", trace.Sampler{FollowParent: true}, true, "200"},
		{"a like taken back", "DELETE", "/dev/videos/cat/likes", "", context + "01", trace.Sampler{FollowParent: true}, true, "200"},
		{"a batch", "POST", "/likes", `{"likes":[{"video":"cat"},{"video":"dog"}]}`, context + "01", trace.Sampler{FollowParent: true}, true, "200"},
		{"a trace begins", "POST", "/videos/cat/likes", "", "", trace.Sampler{Share: 1}, true, "200"},
		{"a trace that the client does not record", "POST", "/videos/cat/likes", "", context + "00", trace.Sampler{Share: 1, FollowParent: true}, false, ""},
		{"a trace that is not sampled", "POST", "/videos/cat/likes", "", context + "01", trace.Sampler{}, false, ""},
		{"a request without likes", "GET", "/videos/metadata", "", context + "01", trace.Sampler{Share: 1}, false, ""},
		{"a like that is refused", "POST", "/videos/%00/likes", "", context + "01", trace.Sampler{Share: 1}, true, "400"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			kafka, collector := broker(t), tracetest.New(t)
			tracer := trace.New(trace.Config{URL: collector.URL + "/v1/traces", Service: "functions", Sampler: tc.sampler, Log: slog.New(slog.DiscardHandler)})
			a := newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs(), Tracer: tracer})
			r := request(tc.method, tc.target, tc.body)
			if tc.parent != "" {
				r.Header.Set("traceparent", tc.parent)
			}
			serve(a, r)
			tracer.Close()
			byName := make(map[string]tracetest.Span)
			for _, s := range collector.Spans() {
				name, _, _ := strings.Cut(s.Name, " ")
				byName[name] = s
			}
			answered, sent := byName[tc.method], byName["send"]
			if recorded := answered.Name != ""; recorded != tc.recorded || answered.Attributes["http.response.status_code"] != tc.status {
				t.Errorf("the request has the span %+v; want recorded = %v and status %q",
					answered, tc.recorded, tc.status)
			}
			if tc.recorded && tc.parent != "" && "00-"+answered.Trace+"-"+answered.Parent+"-" != context {
				t.Errorf("the request's span is not a child of the client's span: %+v", answered)
			}
			if sent.ID != "" && (sent.Parent != answered.ID || sent.Trace != answered.Trace) {
				t.Errorf("the span for storing the like, %+v, is not a child of the request's span, %+v",
					sent, answered)
			}
			var got []string
			if stored(kafka) > 0 {
				for _, r := range records(t, kafka) {
					got = append(got, traceOf(r)...)
				}
			}
			want := ""
			if tc.status == "200" {
				want = "00-" + sent.Trace + "-" + sent.ID + "-01"
			}
			if strings.Join(got, " ") != want {
				t.Errorf("the records have the contexts %q, want %q", got, want)
			}
		})
	}
}

func traceOf(r *kgo.Record) (contexts []string) {
	for _, h := range r.Headers {
		if h.Key == "traceparent" {
			contexts = append(contexts, string(h.Value))
		}
	}
	return contexts
}

// Without a tracer, a record gets a well-formed trace context with all of its state, and nothing of any other.
func TestTraceContextIsPassedOn(t *testing.T) {
	const parent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"
	for _, tc := range []struct {
		parents []string
		want    string
	}{
		{[]string{parent}, `"cat" traceparent=` + parent + " tracestate=a=1,b=2"},
		{[]string{"00-nonsense"}, `"cat"`},
		{[]string{parent, parent}, `"cat"`},
		{nil, `"cat"`},
	} {
		kafka, r := broker(t), request("POST", "/videos/cat/likes", "")
		r.Header["Traceparent"], r.Header["Tracestate"] = tc.parents, []string{"a=1", "b=2"}
		serve(newAPI(t, api.Config{Deadline: patient, Brokers: kafka.ListenAddrs()}), r)
		if got := line(records(t, kafka)[0]); got != tc.want {
			t.Errorf("%q: %s, want %s", tc.parents, got, tc.want)
		}
	}
}
