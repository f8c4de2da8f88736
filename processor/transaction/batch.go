package transaction

import (
	"encoding/binary"
	"hash/crc32"
	"math/bits"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
)

// batch is a batch of records as Kafka stores it. Its header is written last, by [batch.seal].
//
//	int64   first offset; the broker sets it
//	int32   length of the rest
//	int32   leader epoch; the broker sets it
//	int8    version, 2
//	uint32  CRC-32C of the rest
//	int16   attributes
//	int32   offset of the last record, relative to the first record
//	int64   timestamp of the first record
//	int64   greatest timestamp
//	int64   producer id
//	int16   producer epoch
//	int32   sequence number of the first record
//	int32   number of records
//	per record:
//	  varint  length of the rest
//	  int8    attributes, unused
//	  varint  timestamp, relative to the first record
//	  varint  offset, relative to the first record
//	          key, value, headers
type batch struct {
	bytes         []byte
	records       int32
	first, newest int64 // timestamps, in ms
	codec         kgo.CompressionCodecType
	plainSize     int // size of the records before compression, in bytes
}

const (
	batchHeader   = 61
	lengthFrom    = 12 // the length covers all bytes from here on
	checksumFrom  = 21 // the checksum covers all bytes from here on
	transactional = 0b1_0000
)

// begin appends the start of a new record to the batch's bytes, and returns the result. The
// caller appends the key, the value and the headers, whose total size in
// bytes must equal the argument size.
func (b *batch) begin(size int, at int64) []byte {
	delta, offset := at-b.first, int64(b.records)
	b.records++
	b.newest = max(b.newest, at)
	out := appendVarint(b.bytes, int64(1+varintLen(delta)+varintLen(offset)+size))
	return appendVarint(appendVarint(append(out, 0), delta), offset)
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// seal writes the header.
func (b *batch) seal(id identity, sequence int32) {
	be := binary.BigEndian
	h := be.AppendUint64(b.bytes[:0], 0)
	h = be.AppendUint32(h, uint32(len(b.bytes)-lengthFrom))
	h = be.AppendUint32(h, 1<<32-1) // −1
	h = be.AppendUint32(append(h, 2), 0)
	h = be.AppendUint16(h, transactional|uint16(b.codec))
	h = be.AppendUint32(h, uint32(b.records-1))
	h = be.AppendUint64(h, uint64(b.first))
	h = be.AppendUint64(h, uint64(b.newest))
	h = be.AppendUint64(h, uint64(id.producer))
	h = be.AppendUint16(h, uint16(id.epoch))
	h = be.AppendUint32(h, uint32(sequence))
	be.PutUint32(b.bytes[len(h):], uint32(b.records))
	be.PutUint32(b.bytes[checksumFrom-4:], crc32.Checksum(b.bytes[checksumFrom:], castagnoli))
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
		buffers[bits.Len(uint(cap(old)-1))].Put(&old)
		b.bytes = nil
	}
}

// abandon leaves the batch's memory to the garbage collector. The memory must not
// return to a pool, since a canceled request may still read it.
func (b *batch) abandon() { b.bytes = nil }
