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

	"distributed-counter/internal/kafka/recordbatch"
)

// batch is a batch of records in Kafka's format, version 2.
type batch struct{ recordbatch.Batch }

var (
	castagnoli    = crc32.MakeTable(crc32.Castagnoli)
	decompressor  = kgo.DefaultDecompressor()
	errUnreadable = errors.New("the records of a record batch cannot be read")
)

// producer identifies a transactional producer.
type producer struct {
	id    int64
	epoch int16
}

var noProducer = producer{-1, -1}

// plainBatch returns an empty batch that belongs to no producer.
func plainBatch(offset int64, leaderEpoch int32) batch {
	return batch{recordbatch.Batch{
		FirstOffset: offset, PartitionLeaderEpoch: leaderEpoch, Magic: 2, FirstTimestamp: -1, MaxTimestamp: -1,
		ProducerID: noProducer.id, ProducerEpoch: noProducer.epoch, FirstSequence: -1}}
}

// marker returns the batch that ends a transaction in a partition.
func marker(offset int64, leaderEpoch int32, p producer, commit bool, now time.Time) batch {
	key := kmsg.ControlRecordKey{Type: kmsg.ControlRecordKeyTypeAbort}
	if commit {
		key.Type = kmsg.ControlRecordKeyTypeCommit
	}
	b := plainBatch(offset, leaderEpoch)
	b.Attributes, b.ProducerID, b.ProducerEpoch = recordbatch.TransactionalBit|recordbatch.ControlBit, p.id, p.epoch
	b.add(newRecord(offset, now.UnixMilli(), key.AppendTo(nil), new(kmsg.EndTxnMarker).AppendTo(nil)))
	return b
}

// inTransaction reports whether the batch holds data records that were written in a transaction.
func (b *batch) inTransaction() bool {
	return b.Attributes&recordbatch.TransactionalBit != 0 && !b.IsControl()
}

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
	data, err := decompressor.Decompress(b.Records, b.Codec())
	if err != nil {
		return errUnreadable
	}
	it := b.Iterate(data)
	for it.Left > 0 {
		if it.Next(); !it.Ok() || it.Offset < b.FirstOffset || it.Offset >= b.End() {
			return errUnreadable
		}
		f(record{it.Offset, it.Timestamp, it.Key, it.Value == nil, it.Content})
	}
	if it.Trailing() {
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
	if b.Codec() != kgo.CodecNone || b.IsControl() {
		return
	}
	buffer.Reset()
	if data, codec := c.Compress(buffer, b.Records); codec > 0 && len(data) < len(b.Records) {
		b.Records, b.Attributes = data, b.Attributes|int16(codec)
	}
}

// encode appends the batch to dst, with its length and checksum.
func (b *batch) encode(dst []byte) []byte {
	start := len(dst)
	dst = append(append(dst, make([]byte, recordbatch.HeaderBytes)...), b.Records...)
	b.PutHeader(dst[start:])
	return dst
}
