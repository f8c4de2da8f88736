package fetch

import (
	"errors"
	"time"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/recordbatch"
	"distributed-counter/processor/internal/health"
)

// Attributes of a batch. See
// https://kafka.apache.org/documentation/#recordbatch
const (
	AttrCodec         = 0b00_0111
	AttrAppendTime    = 0b00_1000 // all records have the batch's maximum timestamp
	attrTransactional = 0b01_0000
	AttrControl       = 0b10_0000
)

// ErrNotSimple is the error for a response that only the client can decode.
var ErrNotSimple = errors.New("the fetch response is not simple enough for the processor's own decoder: " +
	"the Kafka client has to decode it")

// ParseBatch parses the header of a whole batch. It reports false if the batch is damaged, has
// reserved attributes, or is in a format from before Kafka 0.11.
func ParseBatch(raw []byte, b *kmsg.RecordBatch) bool {
	return b.ReadFrom(raw) == nil && b.Magic == 2 && recordbatch.Intact(raw) && !recordbatch.Reserved(raw)
}

// AfterBatch returns the offset after a batch.
func AfterBatch(b *kmsg.RecordBatch) int64 { return b.FirstOffset + int64(b.LastOffsetDelta) + 1 }

// plainBatches are batches that are whole, intact and not compressed.
type plainBatches struct {
	bytes      []byte
	from, next int64 // the first offset to deliver, and the offset after the last batch
	epoch      int32 // leader epoch of the last batch
}

// cutPlain returns the plain batches at the start of a response.
func cutPlain(response []byte, from int64) plainBatches {
	p := plainBatches{from: from, next: from}
	var b kmsg.RecordBatch
	for raw, rest := recordbatch.Cut(response); raw != nil; raw, rest = recordbatch.Cut(rest) {
		if !ParseBatch(raw, &b) || b.Attributes&AttrCodec != 0 || b.NumRecords < 0 || AfterBatch(&b) <= p.next {
			break
		}
		p.bytes, p.next, p.epoch = response[:len(response)-len(rest)], AfterBatch(&b), b.PartitionLeaderEpoch
	}
	return p
}

// decodedRecords is how many records are decoded at a time. This many records
// fit into the CPU's cache.
const decodedRecords = 512

// decoder decodes plain batches into records that it reuses.
type decoder struct {
	batches plainBatches     // the batches after the current one
	batch   kmsg.RecordBatch // the current batch; Records and NumRecords cover only the records not yet decoded
	attrs   kgo.RecordAttrs

	records []*kgo.Record
	headers []kgo.RecordHeader
}

// more reports whether there may be more records.
func (d *decoder) more() bool { return d.batch.NumRecords > 0 || len(d.batches.bytes) > 0 }

var errRecordCut = errors.New("a batch has a record that cannot be read")

// next returns the next records, which are valid until the next call. After
// an error, the decoder has no more records.
func (d *decoder) next(at health.TopicPartition) ([]*kgo.Record, error) {
	if d.records == nil {
		all := make([]kgo.Record, decodedRecords)
		for i := range all {
			all[i].Topic, all[i].Partition = at.Topic, at.Partition
			d.records = append(d.records, &all[i])
		}
	}
	d.headers = d.headers[:0]
	n := 0
	for n < len(d.records) && d.more() {
		if d.batch.NumRecords == 0 {
			d.nextBatch()
			continue
		}
		r := d.records[n]
		if !d.nextRecord(r) {
			*d = decoder{}
			return nil, errRecordCut
		}
		if r.Offset >= d.batches.from {
			d.batches.from = r.Offset + 1
			n++
		}
	}
	return d.records[:n], nil
}

func (d *decoder) nextBatch() {
	var raw []byte
	raw, d.batches.bytes = recordbatch.Cut(d.batches.bytes)
	b := &d.batch
	_ = b.ReadFrom(raw) // cannot fail: cutPlain has parsed this batch before
	d.attrs = kgo.NewRecordAttrs(kgo.RecordAttrsOpts{
		TimestampType: int8(b.Attributes & AttrAppendTime),
		Transactional: b.Attributes&attrTransactional != 0, Control: b.Attributes&AttrControl != 0,
	})
}

// nextRecord decodes the next record of the batch, and reports whether the record is complete.
func (d *decoder) nextRecord(r *kgo.Record) bool {
	b := &d.batch
	rest := kbin.Reader{Src: b.Records}
	in := kbin.Reader{Src: rest.VarintBytes()}
	b.Records = rest.Src
	b.NumRecords--
	in.Int8() // unused attributes
	at := b.FirstTimestamp + in.Varlong()
	if b.Attributes&AttrAppendTime != 0 {
		at = b.MaxTimestamp
	}
	r.Timestamp, r.Offset = time.UnixMilli(at), b.FirstOffset+int64(in.Varint())
	r.Key = in.VarintBytes()
	r.Value = in.VarintBytes()
	r.Attrs, r.LeaderEpoch = d.attrs, b.PartitionLeaderEpoch
	r.ProducerID, r.ProducerEpoch = b.ProducerID, b.ProducerEpoch
	r.Headers = nil
	if n := int(in.VarintArrayLen()); n > 0 {
		first := len(d.headers)
		for range n {
			name := in.UnsafeVarintString() // safe, since the bytes of the response never change
			d.headers = append(d.headers, kgo.RecordHeader{Key: name, Value: in.VarintBytes()})
		}
		r.Headers = d.headers[first:len(d.headers):len(d.headers)]
	}
	return rest.Ok() && in.Ok()
}
