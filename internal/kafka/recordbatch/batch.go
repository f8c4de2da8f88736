package recordbatch

import (
	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// The attributes of a batch.
const (
	CodecBits        = 0x07
	AppendTimeBit    = 0x08 // all records have the batch's maximum timestamp
	TransactionalBit = 0x10
	ControlBit       = 0x20
	reservedBits     = 0xff80 // Kafka defines bits 0 to 6
)

// Batch is the header of a batch, and its encoded records.
type Batch struct{ kmsg.RecordBatch }

// Parse parses a whole batch, with which b then shares memory. It reports false if the batch is damaged, or is in a
// format from before Kafka 0.11.
func (b *Batch) Parse(raw []byte) bool {
	return b.ReadFrom(raw) == nil && b.Magic == magic && Intact(raw)
}

// PutHeader writes b's header over the first [HeaderBytes] of raw, whose other bytes are the records. It fills in
// the length, the format and the checksum.
func (b *Batch) PutHeader(raw []byte) {
	h := b.RecordBatch
	h.Length, h.Magic, h.Records = int32(len(raw)-lengthEnd), magic, nil
	h.AppendTo(raw[:0])
	Seal(raw)
}

// End returns the offset after the batch.
func (b *Batch) End() int64 { return b.FirstOffset + int64(b.LastOffsetDelta) + 1 }

// Codec returns how the records are compressed.
func (b *Batch) Codec() kgo.CompressionCodecType {
	return kgo.CompressionCodecType(b.Attributes & CodecBits)
}

// IsControl reports whether the batch is a marker, which ends a transaction.
func (b *Batch) IsControl() bool { return b.Attributes&ControlBit != 0 }

// Iterate returns an iterator over the batch's records, given their decompressed bytes.
func (b *Batch) Iterate(plain []byte) Iterator {
	it := Iterator{Left: b.NumRecords, rest: kbin.Reader{Src: plain}, offset: b.FirstOffset, time: b.FirstTimestamp}
	if it.appendTime = b.Attributes&AppendTimeBit != 0; it.appendTime {
		it.time = b.MaxTimestamp
	}
	return it
}

// Iterator decodes the records of a batch, without allocating. Its slices and strings point into the batch.
//
//	for it := b.Iterate(plain); it.Left > 0; {
//		it.Next()
//		for range it.Headers {
//			name, value := it.Header()
//		}
//		if !it.Ok() {
//			// The record is cut short.
//		}
//	}
type Iterator struct {
	Left int32 // how many records follow the current one, according to the batch's header

	// The current record.
	Offset, Timestamp int64 // the timestamp is in ms
	Key, Value        []byte
	Headers           int32  // how many headers it has
	Content           []byte // its key, value and headers, encoded

	rest, record kbin.Reader
	offset, time int64 // what the records' fields are relative to
	appendTime   bool
}

// Next moves to the next record.
func (it *Iterator) Next() {
	it.Left--
	if !it.nextPlain() {
		it.nextAny()
	}
}

func (it *Iterator) nextAny() {
	r := &it.record
	*r = kbin.Reader{Src: cutBytes(&it.rest)}
	r.Int8() // the attributes, which are unused
	if it.Timestamp = it.time + r.Varlong(); it.appendTime {
		it.Timestamp = it.time
	}
	it.Offset = it.offset + int64(r.Varint())
	it.Content = r.Src
	it.Key = cutBytes(r)
	it.Value = cutBytes(r)
	it.Headers = r.VarintArrayLen()
}

// nextPlain is a quicker nextAny for a plain like: a short record without key or headers. It reports whether the
// record is one.
func (it *Iterator) nextPlain() bool {
	const null = 1 // the length -1
	src := it.rest.Src
	if len(src) == 0 || src[0]&continuedOrNegative != 0 || int(src[0]>>1) >= len(src) {
		return false
	}
	record := src[:1+src[0]>>1]
	time, at := shortVarint(record, 2) // after the length and the attributes
	offset, at := shortVarint(record, at)
	last := len(record) - 1
	if at+2 > last || record[at] != null || int(record[at+1]) != 2*(last-at-2) || record[last] != 0 {
		return false
	}
	if it.Timestamp = it.time + time; it.appendTime {
		it.Timestamp = it.time
	}
	it.Offset, it.Key, it.Value, it.Headers = it.offset+offset, nil, record[at+2:last:last], 0
	it.Content, it.record, it.rest.Src = record[at:last+1:last+1], kbin.Reader{}, src[last+1:]
	return true
}

// shortVarint returns the varint at an index, and the index after it. That is len(b) if it has more than four bytes.
func shortVarint(b []byte, at int) (n int64, next int) {
	for shift := 0; shift < 28 && at < len(b); shift, at = shift+7, at+1 {
		if n |= int64(b[at]&0x7f) << shift; b[at] < 0x80 {
			return n>>1 ^ -(n & 1), at + 1
		}
	}
	return 0, len(b)
}

// continuedOrNegative has the bits that are clear in the first byte of a varint from 0 to 63.
const continuedOrNegative = 0x81

// Header returns the next header of the current record. The name is valid while the batch's bytes do not change.
func (it *Iterator) Header() (name string, value []byte) {
	return it.record.UnsafeVarintString(), cutBytes(&it.record)
}

// Ok reports whether all that was read of the current record was there.
func (it *Iterator) Ok() bool { return it.record.Ok() }

// Padded reports whether the current record has bytes beyond those that were read of it.
func (it *Iterator) Padded() bool { return len(it.record.Src) > 0 }

// Trailing reports whether any bytes follow the current record.
func (it *Iterator) Trailing() bool { return len(it.rest.Src) > 0 }

// cutBytes is [kbin.Reader.VarintBytes], but quicker for a length that takes one byte, as the length of an id does.
func cutBytes(r *kbin.Reader) []byte {
	if src := r.Src; len(src) > 0 && src[0]&continuedOrNegative == 0 {
		if end := 1 + int(src[0]>>1); end <= len(src) {
			r.Src = src[end:]
			return src[1:end:end]
		}
	}
	return r.VarintBytes()
}
