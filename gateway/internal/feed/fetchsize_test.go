package feed

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
)

func TestFetchesAreSmallWhileBatchesAreCompressed(t *testing.T) {
	var s fetchSizer
	client, err := kgo.NewClient(kgo.FetchMaxBytes(compressedFetchBytes), kgo.WithHooks(&s)) // it never connects
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for i, step := range []struct {
		codec kgo.CompressionCodecType
		size  int
		want  int32
	}{
		{kgo.CodecNone, fetchBytes - 1, compressedFetchBytes},
		{kgo.CodecNone, 1, fetchBytes},
		{kgo.CodecLz4, 2000, compressedFetchBytes},
		{kgo.CodecNone, 100, compressedFetchBytes}, // such as a transaction's marker
		{kgo.CodecNone, fetchBytes, fetchBytes},
	} {
		batch := kgo.FetchBatchMetrics{CompressionType: uint8(step.codec), UncompressedBytes: step.size}
		s.OnFetchBatchRead(kgo.BrokerMetadata{}, "live", 0, batch)
		if got := client.OptValue(kgo.FetchMaxBytes); got != step.want {
			t.Errorf("after batch %d, a fetch may have %v bytes, want %d", i, got, step.want)
		}
	}
}
