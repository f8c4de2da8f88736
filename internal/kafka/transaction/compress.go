package transaction

import (
	"bytes"

	"github.com/klauspost/compress/zstd"
	"github.com/twmb/franz-go/pkg/kgo"
)

// NewZstd returns a compressor for records that consist mostly of ids. It is
// safe for concurrent use.
//
// Random ids use a small alphabet, but contain no repeated text. Only entropy coding makes
// such text smaller. lz4 has no entropy coding, so NewZstd uses zstd. It sets the option
// WithAllLitEntropyCompression, without which zstd would skip entropy coding for such text.
func NewZstd() (kgo.Compressor, error) {
	e, err := zstd.NewWriter(nil, zstd.WithEncoderLevel(zstd.SpeedFastest), zstd.WithAllLitEntropyCompression(true),
		zstd.WithWindowSize(64<<10), zstd.WithEncoderCRC(false)) // the batch has a checksum
	return zstdCompressor{e}, err
}

type zstdCompressor struct{ encoder *zstd.Encoder }

func (z zstdCompressor) Compress(
	dst *bytes.Buffer, src []byte, _ ...kgo.CompressFlag,
) ([]byte, kgo.CompressionCodecType) {
	return z.encoder.EncodeAll(src, dst.AvailableBuffer()), kgo.CodecZstd
}

// leastCompressed is the size of the smallest batch that is compressed, in bytes. Compressing a smaller batch does not
// pay off, because each compressed batch has a fixed cost for the producer, the broker and every reader.
const leastCompressed = 1 << 10

// compress compresses the records, unless c is nil or compression would not pay off.
func (b *batch) compress(c kgo.Compressor) {
	plain := b.bytes[batchHeader:]
	if b.plainSize = len(plain); c == nil || len(plain) < leastCompressed {
		return
	}
	var scratch batch
	scratch.grow(len(plain))
	defer scratch.free()
	if packed, codec := c.Compress(bytes.NewBuffer(scratch.bytes), plain); codec > 0 && len(packed) < len(plain) {
		b.bytes, b.codec = append(b.bytes[:batchHeader], packed...), codec
	}
}
