package follow_test

import (
	"bytes"
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/follow"
	"distributed-counter/internal/testing/kafkatest"
	"distributed-counter/likes"
)

// garbling is a compressor that names a codec, but does not use it.
type garbling struct{}

func (garbling) Compress(_ *bytes.Buffer, src []byte, _ ...kgo.CompressFlag) ([]byte, kgo.CompressionCodecType) {
	if bytes.Contains(src, []byte("garbled")) {
		return []byte("?"), kgo.CodecGzip
	}
	return src, kgo.CodecNone
}

// Follow reports each unreadable batch once, and goes on after it, even if it is the first batch.
func TestUnreadableBatchesAreSkipped(t *testing.T) {
	topics := likes.DefaultTopics()
	cluster := kafkatest.Start(t, kfake.SeedTopics(1, topics.Live))
	cl := cluster.Client(kgo.WithCompressor(garbling{}))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	erase := func(videos ...string) {
		for _, v := range videos {
			if err := cl.ProduceSync(ctx, &kgo.Record{Topic: topics.Live, Key: []byte(v)}).FirstErr(); err != nil {
				t.Fatal(err)
			}
		}
	}
	erase("garbled")
	want := []string{"skipped to offset 1,", `"cat"`, "skipped to offset 3,", `"dog"`}
	var got []string
	from := follow.Source{Brokers: cluster.ListenAddrs(), Topics: []string{topics.Live}, From: follow.Recent(10)}
	err := follow.Follow(ctx, from, topics, func(e follow.Event) {
		switch got = append(got, e.Err.Error()); len(got) {
		case 1:
			erase("cat", "garbled", "dog")
		case len(want):
			cancel()
		}
	})
	if err != nil || !slices.EqualFunc(got, want, strings.Contains) {
		t.Errorf("got %q, %v, want events with %q", got, err, want)
	}
}
