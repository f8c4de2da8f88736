package stack_test

import (
	"bufio"
	"net/http"
	"slices"
	"testing"
	"time"

	"distributed-counter/internal/trace/tracetest"
)

// If a client begins a trace, that trace shows the whole path of its like, from the click to the event
// that carries the new count.
func TestLikeIsFollowedInATrace(t *testing.T) {
	t.Parallel()
	collector := tracetest.New(t)
	place, stop := startInMemory(t, small(t, t.TempDir(),
		"OTEL_EXPORTER_OTLP_ENDPOINT="+collector.URL, "OTEL_TRACES_SAMPLER=parentbased_always_off", "OTEL_SERVICE_NAME=likes"))
	like(t, place, "cat") // this like has no traceparent header, so no trace is recorded for it
	watch(t, "http://"+place.Page+"/videos/likes/stream?ids=cat")
	const id, click = "0af7651916cd43dd8448eb211c80319c", "b7ad6b7169203331"
	r, err := http.NewRequest(http.MethodPost, "http://"+place.API+"/videos/cat/likes", nil)
	if err != nil {
		t.Fatal(err)
	}
	r.Header.Set("traceparent", "00-"+id+"-"+click+"-01")
	answer, err := http.DefaultClient.Do(r)
	if err != nil || answer.StatusCode != http.StatusOK {
		t.Fatalf("like: %v, %v", answer, err)
	}
	answer.Body.Close()

	path := []string{
		"POST /videos/{id}/likes", "send video_clicks_ingestion", "process video_clicks_ingestion", "process video_clicks_partitioned",
		"push running counts",
	}
	last := path[len(path)-1]
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(20 * time.Millisecond) {
		if slices.ContainsFunc(collector.Spans(), func(s tracetest.Span) bool { return s.Name == last }) {
			break
		}
	}
	stop() // sends the remaining spans
	spans := collector.Spans()
	parent := click
	for _, name := range path {
		i := slices.IndexFunc(spans, func(s tracetest.Span) bool { return s.Name == name })
		if i < 0 {
			t.Fatalf("no span %q among %+v", name, spans)
		}
		s := spans[i]
		if s.Trace != id || s.Parent != parent || s.Service != "likes" || s.Failed {
			t.Errorf("%+v: want the trace %s, and %s as the parent", s, id, parent)
		}
		parent = s.ID
	}
	if len(spans) != len(path) {
		t.Errorf("%d spans, want %d, since the trace of the other like is not recorded: %+v", len(spans), len(path), spans)
	}
}

// watch follows the counts of videos until the test ends. It returns once the first counts have arrived.
func watch(t *testing.T, url string) {
	t.Helper()
	answer, err := http.Get(url)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { answer.Body.Close() })
	lines := bufio.NewScanner(answer.Body)
	for lines.Scan() {
		if lines.Text() == "event: live_counts" {
			go func() {
				for lines.Scan() { // keep reading, or the gateway would drop this client
				}
			}()
			return
		}
	}
	t.Fatalf("the stream has ended without counts: %v", lines.Err())
}
