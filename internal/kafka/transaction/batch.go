package transaction

import (
	"encoding/binary"
	"math/bits"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/internal/loan"
)

// batch is a batch of records as Kafka stores it. Its header is written last, by [batch.seal].
type batch struct {
	bytes         []byte
	records       int32
	first, newest int64 // timestamps, in ms
	codec         kgo.CompressionCodecType
	plainSize     int // size of the records before compression, in bytes
}

const batchHeader = recordbatch.HeaderBytes

// begin appends the start of a new record to the batch's bytes, and returns the result. The
// caller appends the key, the value and the headers, whose total size in
// bytes must equal the argument size.
func (b *batch) begin(size int, at int64) []byte {
	delta, offset := at-b.first, int64(b.records)
	b.records++
	b.newest = max(b.newest, at)
	out := binary.AppendVarint(b.bytes, int64(1+varintLen(delta)+varintLen(offset)+size))
	return binary.AppendVarint(binary.AppendVarint(append(out, 0), delta), offset)
}

// seal writes the header.
func (b *batch) seal(id identity, sequence int32) {
	h := recordbatch.Batch{
		PartitionLeaderEpoch: recordbatch.NoEpoch, Attributes: recordbatch.TransactionalBit | int16(b.codec),
		LastOffsetDelta: b.records - 1, NumRecords: b.records, FirstTimestamp: b.first, MaxTimestamp: b.newest,
		ProducerID: id.producer, ProducerEpoch: id.epoch, FirstSequence: sequence}
	h.PutHeader(b.bytes)
}

// buffers holds the memory of batches that are no longer needed: buffers[i] is a pool of
// buffers of 2^i bytes. Buffers are reused because allocating a buffer takes longer than filling it. New memory has to
// be mapped by the kernel and cleared by the runtime. The garbage collector empties the pools, so the memory of a large
// transaction is not kept forever.
var buffers [bits.UintSize]sync.Pool

// leastBuffer is the size of the smallest buffer, in bytes.
const leastBuffer = 1 << 10

// grow makes room for n more bytes.
func (b *batch) grow(n int) {
	if n += len(b.bytes); n > cap(b.bytes) {
		b.move(n)
	}
}

// move moves the batch to a buffer of at least n bytes.
func (b *batch) move(n int) {
	class := bits.Len(uint(max(n, leastBuffer) - 1))
	var larger []byte
	if pooled, ok := buffers[class].Get().(*[]byte); ok {
		larger = (*pooled)[:0]
	} else {
		larger = make([]byte, 0, 1<<class)
	}
	larger = append(larger, b.bytes...)
	b.free()
	b.bytes = larger
}

// free returns the batch's memory to its pool.
func (b *batch) free() {
	if old := b.bytes; old != nil {
		loan.End(old)
		buffers[bits.Len(uint(cap(old)-1))].Put(&old)
		b.bytes = nil
	}
}

// abandon leaves the batch's memory to the garbage collector. The memory must not
// return to a pool, since a canceled request may still read it.
func (b *batch) abandon() { b.bytes = nil }
