package fetch

import (
	"bytes"
	"compress/gzip"
	"errors"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/testing/race"
)

// The memory bound applies to the sum of many small batches, too.
func TestDecompressedBatchesAreBoundedTogether(t *testing.T) {
	race.SkipSlow(t)
	m, err := newReaderMemory(128 << 20)
	if err != nil {
		t.Fatal(err)
	}
	var small bytes.Buffer
	w := gzip.NewWriter(&small)
	if _, err := w.Write(make([]byte, maxBatchInflated)); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := m.Decompress(small.Bytes(), kgo.CodecGzip); !errors.Is(err, kgo.ErrMaxDecompress) {
		t.Errorf("a batch of empty records: %v, want %v", err, kgo.ErrMaxDecompress)
	}
	var one bytes.Buffer
	w.Reset(&one)
	if _, err := w.Write(append([]byte{0x80, 0x80, 0x80, 0x0e}, make([]byte, 14<<20)...)); err != nil {
		t.Fatal(err)
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	n := int64(0)
	for ; err == nil && n < 100; n++ {
		_, err = m.Decompress(one.Bytes(), kgo.CodecGzip)
	}
	if most := 2*m.most/(14<<20) + 2; !errors.Is(err, ErrNoMemory) || n > most {
		t.Fatalf("the error after %d batches is %v; want %v after at most %d batches", n, err, ErrNoMemory, most)
	}
	m.Release(m.claim())
	if _, err := m.Decompress(one.Bytes(), kgo.CodecGzip); err != nil || m.held.Load() < 14<<20 {
		t.Errorf("after the memory was released: %v, %d bytes held; want the next batch accepted and counted", err, m.held.Load())
	}
}
