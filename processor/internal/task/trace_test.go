package task

import (
	"fmt"
	"log/slog"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/trace"
	"distributed-counter/internal/trace/tracetest"
	"distributed-counter/likes"
	"distributed-counter/processor/internal/commit"
)

// The trace of a like is passed on first with the sums, and then with the running counts
// of the like's own video. A transaction continues only a bounded number of traces.
func TestTracesGoOnWithTheirVideos(t *testing.T) {
	collector := tracetest.New(t)
	tracer := trace.New(trace.Config{URL: collector.URL + "/v1/traces", Service: "processor", Sampler: trace.Sampler{FollowParent: true}, Log: slog.New(slog.DiscardHandler)})
	const partitions, largest = 2, 1_000_000
	partition, count := TracedLikes{Tracer: tracer}, TracedLikes{Tracer: tracer}
	for i := range maxTraced + 5 {
		partition.ReadLike(&kgo.Record{Topic: "likes", Value: fmt.Appendf(nil, "video-%02d", i%3), Headers: []kgo.RecordHeader{
			{Key: likes.CountHeader, Value: []byte("2")},
			{Key: trace.Header, Value: fmt.Appendf(nil, "00-%032x-b7ad6b7169203331-01", i+1)},
		}})
	}
	partition.ReadLike(&kgo.Record{Value: []byte("video-00"), Headers: []kgo.RecordHeader{{Key: trace.Header, Value: []byte("x")}}})
	var batches []*kgo.Record
	for i := range 2 * partitions { // two batches for each partition
		batches = append(batches, &kgo.Record{Topic: "sums", Partition: int32(i / 2)})
	}
	partition.WriteBatches(batches, partitions, largest)
	partition.Committed()
	for i, b := range batches {
		if i%2 == 0 && len(b.Headers) > 0 {
			t.Errorf("batch %d, which is not the last one of its partition, has headers", i)
		}
		count.ReadBatch(b)
	}
	running := []*kgo.Record{{Key: []byte("video-00")}, {Key: []byte("video-01")}, {Key: []byte("video-03")}}
	for _, r := range running {
		r.Headers = count.WriteRunning(string(r.Key))
	}
	count.Committed()
	if n := len(count.waiting); n != maxTraced/3 {
		t.Errorf("%d likes wait for the counts of video-02, want %d", n, maxTraced/3)
	}
	tracer.Close()

	contexts := make(map[string]string) // maps the trace context of each span of COUNT to the span's video
	spans := make(map[string]int)
	for _, s := range collector.Spans() {
		spans[s.Name]++
		if s.Name == "process sums" {
			contexts["00-"+s.Trace+"-"+s.ID+"-01"] = s.Attributes["video"]
		}
	}
	if diff := cmp.Diff(map[string]int{"process likes": maxTraced, "process sums": maxTraced - maxTraced/3}, spans); diff != "" {
		t.Errorf("spans (-want +got):\n%s", diff)
	}
	written := make(map[string]string)
	for _, r := range running {
		for _, h := range r.Headers {
			written[string(h.Value)] = string(r.Key)
		}
	}
	if diff := cmp.Diff(contexts, written); diff != "" {
		t.Errorf("contexts in running counts (-want +got):\n%s", diff)
	}
}

// A batch that is as large as its topic allows has no room for headers.
func TestLargeBatchesCarryNoTraces(t *testing.T) {
	tracer := trace.New(trace.Config{URL: tracetest.New(t).URL, Sampler: trace.Sampler{Share: 1}, Log: slog.New(slog.DiscardHandler)})
	defer tracer.Close()
	traced := TracedLikes{Tracer: tracer}
	traced.read("likes", []byte("00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"), []byte("cat"))
	batch := &kgo.Record{Value: make([]byte, 1_000_000-commit.RecordOverhead)}
	traced.WriteBatches([]*kgo.Record{batch}, 1, 1_000_000)
	if len(batch.Headers)+len(traced.waiting)+len(traced.writing) > 0 {
		t.Errorf("the batch has %d headers, and %d likes wait, want none", len(batch.Headers), len(traced.waiting))
	}
}
