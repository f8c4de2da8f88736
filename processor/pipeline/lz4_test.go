package pipeline

import (
	"bytes"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Kafka accepts only frames with independent blocks. A writer that is used again keeps its block size.
func TestFramesHaveSmallIndependentBlocks(t *testing.T) {
	var c lz4Compressor
	for _, repeats := range []int{100, 20_000, 100, 5000} {
		plain := bytes.Repeat([]byte(`{"total":123}`), repeats)
		frame, codec := c.Compress(new(bytes.Buffer), plain)
		got, err := kgo.DefaultDecompressor().Decompress(frame, codec)
		if codec != kgo.CodecLz4 || err != nil || !bytes.Equal(got, plain) {
			t.Fatalf("codec %d: %d of %d bytes came back, error %v", codec, len(got), len(plain), err)
		}
		// The magic number; version 1 with independent blocks and no checksums; blocks of 64 KiB.
		if want := []byte{0x04, 0x22, 0x4d, 0x18, 0x60, 0x40}; !bytes.HasPrefix(frame, want) {
			t.Errorf("the frame begins with %x, want %x", frame[:len(want)], want)
		}
	}
}
