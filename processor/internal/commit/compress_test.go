package commit_test

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// Only the internal topics are compressed. This test runs in real time,
// since franz-go cannot read zstd under fake time.
func TestOnlyInternalTopicsAreCompressed(t *testing.T) {
	cfg, kafka := pipelinetest.New(t)
	cfg.Compress, cfg.Pane, cfg.Grace, cfg.IdleAfter = true, 200*time.Millisecond, 0, 100*time.Millisecond
	defer pipelinetest.Start(t, cfg)()
	topics := cfg.Topics
	cl := pipelinetest.Reader(kafka, topics.Positions, topics.Repartition, topics.Changelog, topics.Live, topics.Aggregations[0])
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	for cl.PollFetches(ctx).NumRecords() == 0 && ctx.Err() == nil { // the first record shows that the topics exist
	}
	const videos = 1000
	for i := range videos {
		cl.Produce(ctx, &kgo.Record{Topic: topics.Ingestion, Value: fmt.Appendf(nil, "a video with a long name, %d", i)}, nil)
	}
	compressed, counted := make(map[string]bool), uint64(0)
	for counted < videos || !compressed[topics.Repartition] || !compressed[topics.Changelog] {
		if ctx.Err() != nil {
			t.Fatalf("%d of %d likes are in final counts, and these topics are compressed: %v", counted, videos, compressed)
		}
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			if r.Attrs.CompressionType() == uint8(kgo.CodecZstd) {
				compressed[r.Topic] = true
			}
			if f, err := likes.ParseFinal(r.Value); r.Topic == topics.Aggregations[0] && err == nil {
				counted += f.Count
			}
		})
	}
	if counted != videos || len(compressed) != 2 {
		t.Errorf("%d likes were counted, want %d; compressed: %v, want two topics", counted, videos, compressed)
	}
}
