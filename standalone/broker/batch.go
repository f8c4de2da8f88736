package broker

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/recordbatch"
)

// batch is a batch of records in Kafka's format, version 2.
type batch struct{ kmsg.RecordBatch }

// The layout of a batch.
const (
	lengthEnd   = 12 // the end of the length field; that field holds the number of bytes that follow it
	headerBytes = 61

	codecBits        = 0x07
	transactionalBit = 0x10
	controlBit       = 0x20
)

var (
	castagnoli    = crc32.MakeTable(crc32.Castagnoli)
	decompressor  = kgo.DefaultDecompressor()
	errUnreadable = errors.New("the records of a batch cannot be read")
)

// producer identifies a transactional producer.
type producer struct {
	id    int64
	epoch int16
}

var noProducer = producer{-1, -1}

// plainBatch returns an empty batch that belongs to no producer.
func plainBatch(offset int64, leaderEpoch int32) batch {
	return batch{kmsg.RecordBatch{
		FirstOffset: offset, PartitionLeaderEpoch: leaderEpoch, Magic: 2, FirstTimestamp: -1, MaxTimestamp: -1,
		ProducerID: noProducer.id, ProducerEpoch: noProducer.epoch, FirstSequence: -1,
	}}
}

// marker returns the batch that ends a transaction in a partition.
func marker(offset int64, leaderEpoch int32, p producer, commit bool, now time.Time) batch {
	key := kmsg.ControlRecordKey{Type: kmsg.ControlRecordKeyTypeAbort}
	if commit {
		key.Type = kmsg.ControlRecordKeyTypeCommit
	}
	b := plainBatch(offset, leaderEpoch)
	b.Attributes, b.ProducerID, b.ProducerEpoch = transactionalBit|controlBit, p.id, p.epoch
	b.add(newRecord(offset, now.UnixMilli(), key.AppendTo(nil), new(kmsg.EndTxnMarker).AppendTo(nil)))
	return b
}

// end returns the offset after the batch.
func (b *batch) end() int64 { return b.FirstOffset + int64(b.LastOffsetDelta) + 1 }

func (b *batch) isMarker() bool { return b.Attributes&controlBit != 0 }

// inTransaction reports whether the batch holds data records that were written in a transaction.
func (b *batch) inTransaction() bool { return b.Attributes&transactionalBit != 0 && !b.isMarker() }

// commits reports whether a marker commits its transaction.
func (b *batch) commits() bool {
	var key kmsg.ControlRecordKey
	err := b.each(func(r record) { _ = key.ReadFrom(r.key) }) // an unreadable key counts as an abort
	return err == nil && key.Type == kmsg.ControlRecordKeyTypeCommit
}

// record is a record of a batch. Its slices point into the batch.
type record struct {
	offset, timestamp int64
	key               []byte
	tombstone         bool
	content           []byte // key, value and headers, encoded
}

func newRecord(offset, timestamp int64, key, value []byte) record {
	content := kbin.AppendVarintBytes(kbin.AppendVarintBytes(nil, key), value)
	return record{offset, timestamp, key, value == nil, kbin.AppendVarint(content, 0)}
}

// each calls f for every record of the batch. It returns an error if the batch is unreadable.
// In that case, f may already have been called for some records.
func (b *batch) each(f func(record)) error {
	data, err := decompressor.Decompress(b.Records, kgo.CompressionCodecType(b.Attributes&codecBits))
	if err != nil {
		return errUnreadable
	}
	all := kbin.Reader{Src: data}
	for range b.NumRecords {
		one := kbin.Reader{Src: all.VarintBytes()}
		one.Int8() // the record's attributes, which are unused
		r := record{timestamp: b.FirstTimestamp + one.Varlong()}
		r.offset = b.FirstOffset + int64(one.Varint())
		r.content = one.Src
		r.key = one.VarintBytes()
		r.tombstone = one.VarintBytes() == nil
		if !one.Ok() || r.offset < b.FirstOffset || r.offset >= b.end() {
			return errUnreadable
		}
		f(r)
	}
	if len(all.Src) > 0 {
		return errUnreadable
	}
	return nil
}

// add appends a record to a batch that is not compressed.
func (b *batch) add(r record) {
	if b.NumRecords == 0 {
		b.FirstTimestamp, b.MaxTimestamp = r.timestamp, r.timestamp
	}
	offset := int32(r.offset - b.FirstOffset)
	var space [1 + binary.MaxVarintLen64 + binary.MaxVarintLen32]byte
	head := kbin.AppendVarint(kbin.AppendVarlong(space[:1], r.timestamp-b.FirstTimestamp), offset)
	b.Records = kbin.AppendVarint(b.Records, int32(len(head)+len(r.content)))
	b.Records = append(append(b.Records, head...), r.content...)
	b.NumRecords++
	b.LastOffsetDelta, b.MaxTimestamp = max(b.LastOffsetDelta, offset), max(b.MaxTimestamp, r.timestamp)
}

// compress replaces the records of the batch with their compressed form, which it writes into the
// given buffer. It does nothing if the records are compressed already or would not shrink.
func (b *batch) compress(c kgo.Compressor, buffer *bytes.Buffer) {
	if b.Attributes&codecBits != 0 || b.isMarker() {
		return
	}
	buffer.Reset()
	if data, codec := c.Compress(buffer, b.Records); codec > 0 && len(data) < len(b.Records) {
		b.Records, b.Attributes = data, b.Attributes|int16(codec)
	}
}

// encode appends the batch to dst, with its length and checksum.
func (b *batch) encode(dst []byte) []byte {
	b.Length = int32(headerBytes - lengthEnd + len(b.Records))
	dst = b.AppendTo(dst)
	recordbatch.Seal(dst[len(dst)-headerBytes-len(b.Records):])
	return dst
}

// decode parses a batch, and reports whether it is intact. The batch shares memory with the argument.
func (b *batch) decode(raw []byte) bool {
	return b.ReadFrom(raw) == nil && recordbatch.Intact(raw)
}
