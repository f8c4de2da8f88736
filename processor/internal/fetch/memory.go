package fetch

import (
	"encoding/binary"
	"errors"
	"fmt"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/kclient"
)

// A broker accepts a batch of a few kilobytes even if it grows to gigabytes when it is decompressed. So a limit on the
// size of a fetch does not bound memory, and the following limits are needed. Each parsed record has a fixed overhead,
// so a megabyte of likes with UUIDs as video ids takes 5 MiB of memory. With shorter ids, a megabyte holds more
// records, and takes even more memory.
const (
	// maxBatchMemory bounds the memory that one decompressed batch may take, in bytes. A larger batch is treated as
	// unreadable.
	maxBatchMemory = 64 << 20
	// maxBatchInflated bounds the decompressed bytes of a batch, before its records are
	// parsed.
	maxBatchInflated = 16 << 20
	// recordMemory and headerMemory are the memory overheads of a record and of a header, in bytes.
	recordMemory = 168
	headerMemory = 40
	// memoryPause is the time between two attempts to read more records while there is no memory for them.
	memoryPause = 10 * time.Millisecond
)

// ErrNoMemory is returned for a batch that does not fit into memory now. The batch will be fetched again once the tasks
// have processed their waiting batches.
var ErrNoMemory = errors.New("the memory for fetches is full of records that no task has processed yet")

// Memory tracks the memory of all batches that no task has processed yet. Once this amount reaches the limit, the
// reader pauses each partition whose fetched records still wait for their task. A Memory is also the reader's
// decompressor: at twice the limit, it refuses to decompress any batch. Without this second limit, one small fetch
// could decompress to gigabytes before its partition is paused. The client takes a refused batch for a corrupt one, so
// the reader takes the partition away from it: see [Subscription.readWithinMemory].
type Memory struct {
	inner kgo.Decompressor
	most  int64         // the limit, in bytes
	held  *atomic.Int64 // bytes taken by batches that no task has processed yet
	fresh atomic.Int64  // bytes that this reader has added to the field held since the last [Memory.claim]
}

func newReaderMemory(most int64) (*Memory, error) {
	// Package kgo has a decompressor with a size limit, but the only way to get one is to create a client.
	cl, err := kclient.New(kgo.MaxDecompressBatchBytes(maxBatchInflated))
	if err != nil {
		return nil, fmt.Errorf("create decompressor: %w", err)
	}
	defer cl.Close()
	inner := cl.OptValue(kgo.WithDecompressor).(kgo.Decompressor)
	return &Memory{inner: inner, most: most, held: new(atomic.Int64)}, nil
}

// share returns a Memory for a further reader. The limit applies to all readers together.
func (m *Memory) share() *Memory {
	return &Memory{inner: m.inner, most: m.most, held: m.held}
}

// Separate returns a Memory with the same decompressor, and with a limit of its own.
func (m *Memory) Separate(most int64) *Memory {
	return &Memory{inner: m.inner, most: most, held: new(atomic.Int64)}
}

// Decompress implements [kgo.Decompressor].
func (m *Memory) Decompress(src []byte, codec kgo.CompressionCodecType) ([]byte, error) {
	if codec == kgo.CodecNone {
		return src, nil
	}
	if m.exhausted() {
		return nil, ErrNoMemory
	}
	out, err := m.inner.Decompress(src, codec)
	if err != nil {
		return nil, err
	}
	size := memoryOf(out)
	if size > maxBatchMemory {
		return nil, kgo.ErrMaxDecompress
	}
	m.add(size)
	return out, nil
}

// Lend decompresses a batch whose records are parsed at once, and not kept. The
// caller must pass the length of the result to [Memory.Release].
func (m *Memory) Lend(src []byte, codec kgo.CompressionCodecType) ([]byte, error) {
	if m.full() {
		return nil, ErrNoMemory
	}
	out, err := m.inner.Decompress(src, codec)
	m.held.Add(int64(len(out)))
	return out, err
}

// OnFetchBatchRead implements [kgo.HookFetchBatchRead]. It accounts for the memory of batches that are not compressed.
func (m *Memory) OnFetchBatchRead(_ kgo.BrokerMetadata, _ string, _ int32, b kgo.FetchBatchMetrics) {
	m.addUncompressed(b)
}

func (m *Memory) addUncompressed(b kgo.FetchBatchMetrics) {
	if b.CompressedBytes == b.UncompressedBytes {
		m.add(int64(b.UncompressedBytes + recordMemory*b.NumRecords))
	}
}

func (m *Memory) add(size int64) {
	m.held.Add(size)
	m.fresh.Add(size)
}

// full reports whether the batches that wait for their tasks have reached the limit.
func (m *Memory) full() bool { return m.held.Load() >= m.most }

// exhausted reports whether those batches have reached twice the limit, so that no batch is decompressed.
func (m *Memory) exhausted() bool { return m.held.Load() >= 2*m.most }

// refusalWatch is a decompressor that notes whether its Memory has refused a batch. Package kgo does not promise to
// wrap a decompressor's error, and a refused batch must never pass for an unreadable one, which is skipped.
type refusalWatch struct {
	memory  *Memory
	refused bool
}

func (w *refusalWatch) Decompress(src []byte, codec kgo.CompressionCodecType) ([]byte, error) {
	out, err := w.memory.Decompress(src, codec)
	w.refused = w.refused || errors.Is(err, ErrNoMemory)
	return out, err
}

// memoryOf returns how much memory the records of a batch take once they are parsed.
func memoryOf(records []byte) int64 {
	size := int64(len(records))
	for len(records) > 0 {
		length, n := binary.Varint(records)
		if n <= 0 || length < 0 || length > int64(len(records)-n) {
			break // the client will find that the batch is corrupt
		}
		size += recordMemory + headerMemory*headersOf(records[n:n+int(length)])
		records = records[n+int(length):]
	}
	return size
}

// headersOf returns how many headers a record has, or 0 if it is corrupt.
func headersOf(record []byte) int64 {
	at := 1 // after the attributes
	next := func() int64 {
		if at < 0 || at >= len(record) {
			return 0
		}
		v, n := binary.Varint(record[at:])
		at += max(n, 1)
		return v
	}
	next()        // timestamp
	next()        // offset
	for range 2 { // key and value
		if length := next(); length > 0 {
			at += int(min(length, int64(len(record))))
		}
	}
	return min(max(next(), 0), int64(len(record))) // a header takes at least a byte
}

// claim returns how much memory new batches have taken since claim was last called.
// The caller must release this amount, in one or more calls of [Memory.Release].
func (m *Memory) claim() int64 { return m.fresh.Swap(0) }

func (m *Memory) Release(size int64) {
	if size != 0 {
		m.held.Add(-size)
	}
}
