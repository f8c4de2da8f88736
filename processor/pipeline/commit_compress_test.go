package pipeline_test

import (
	"context"
	"fmt"
	"maps"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/likes"
	"distributed-counter/processor/internal/pipelinetest"
)

// The internal topics are compressed with zstd, and the public ones only on request. This test runs in real time,
// since franz-go cannot read zstd under fake time.
func TestCodecOfEachTopic(t *testing.T) {
	t.Run("default", func(t *testing.T) { testCodecs(t, false) })
	t.Run("lz4", func(t *testing.T) { testCodecs(t, true) })
}

func testCodecs(t *testing.T, lz4 bool) {
	cfg, kafka := pipelinetest.New(t)
	cfg.PublicLZ4 = lz4
	cfg.Uncompressed, cfg.Pane, cfg.Grace, cfg.IdleAfter = false, 200*time.Millisecond, 0, 100*time.Millisecond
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
	want := map[string]kgo.CompressionCodecType{topics.Repartition: kgo.CodecZstd, topics.Changelog: kgo.CodecZstd}
	if lz4 {
		want[topics.Live], want[topics.Aggregations[0]] = kgo.CodecLz4, kgo.CodecLz4
	}
	compressed, counted := make(map[string]kgo.CompressionCodecType), uint64(0)
	running := make(map[string]bool)
	for counted < videos || len(running) < videos || len(compressed) < len(want) {
		if ctx.Err() != nil {
			t.Fatalf("%d of %d likes are in final counts, and these topics are compressed: %v", counted, videos, compressed)
		}
		cl.PollFetches(ctx).EachRecord(func(r *kgo.Record) {
			if codec := kgo.CompressionCodecType(r.Attrs.CompressionType()); codec != kgo.CodecNone {
				compressed[r.Topic] = codec
			}
			if r.Topic == topics.Live {
				running[string(r.Key)] = true
			}
			if f, err := likes.ParseFinal(r.Value); r.Topic == topics.Aggregations[0] && err == nil {
				counted += f.Count
			}
		})
	}
	if counted != videos || !maps.Equal(compressed, want) {
		t.Errorf("%d likes were counted, want %d; the codecs are %v, want %v", counted, videos, compressed, want)
	}
}
