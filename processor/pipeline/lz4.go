package pipeline

import (
	"bytes"
	"sync"

	"github.com/pierrec/lz4/v4"
	"github.com/twmb/franz-go/pkg/kgo"
)

// lz4Compressor is a [kgo.Compressor] that is safe for concurrent use. Like Kafka's Java client, it writes blocks of
// 64 KiB. The compressor of
// package kgo writes blocks of 4 MiB, and the broker and every reader would need buffers of that size for each batch.
type lz4Compressor struct{ writers sync.Pool }

// Compress implements [kgo.Compressor].
func (c *lz4Compressor) Compress(
	dst *bytes.Buffer, src []byte, _ ...kgo.CompressFlag,
) ([]byte, kgo.CompressionCodecType) {
	w, ok := c.writers.Get().(*lz4.Writer)
	if !ok {
		w = lz4.NewWriter(nil)
		// The frame needs no checksum, because the batch has one.
		if w.Apply(lz4.BlockSizeOption(lz4.Block64Kb), lz4.ChecksumOption(false)) != nil {
			return nil, kgo.CodecError
		}
	}
	w.Reset(dst)
	if _, err := w.Write(src); err != nil || w.Close() != nil {
		return nil, kgo.CodecError
	}
	c.writers.Put(w)
	return dst.Bytes(), kgo.CodecLz4
}
