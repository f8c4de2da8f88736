package fetch

import (
	"errors"
	"slices"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/kafka/recordbatch"
	"distributed-counter/internal/loan"
	"distributed-counter/processor/internal/health"
)

// ErrNotSimple is the error for a response that only the client can decode.
var ErrNotSimple = errors.New("the fetch response is not simple enough for the processor's own decoder: " +
	"the Kafka client has to decode it")

// ParseBatch parses the header of a whole batch. It reports false if the batch is damaged, has
// reserved attributes, or is in a format from before Kafka 0.11.
func ParseBatch(raw []byte, b *recordbatch.Batch) bool {
	return b.Parse(raw) && !recordbatch.Reserved(raw)
}

// plainBatches are batches that are whole, intact and not compressed.
type plainBatches struct {
	bytes      []byte
	from, next int64 // the first offset to deliver, and the offset after the last batch
	epoch      int32 // leader epoch of the last batch
}

type abortedTxn = kmsg.FetchResponseTopicPartitionAbortedTransaction

// cutPlain returns the plain batches at the start of a response. It stops at a batch whose producer has aborted a
// transaction. Other batches may lie within such a transaction: a whole backlog does, if the transaction has caused it.
func cutPlain(response []byte, from int64, aborted ...abortedTxn) plainBatches {
	p := plainBatches{from: from, next: from}
	var b recordbatch.Batch
	for raw, rest := recordbatch.Cut(response); raw != nil; raw, rest = recordbatch.Cut(rest) {
		if !ParseBatch(raw, &b) || b.Codec() != kgo.CodecNone || b.NumRecords < 0 || b.End() <= p.next {
			break
		}
		if slices.ContainsFunc(aborted, func(t abortedTxn) bool { return t.ProducerID == b.ProducerID }) {
			break
		}
		p.bytes, p.next, p.epoch = response[:len(response)-len(rest)], b.End(), b.PartitionLeaderEpoch
	}
	return p
}

// decodedRecords is how many records are decoded at a time. This many records
// fit into the CPU's cache.
const decodedRecords = 512

// decoder decodes plain batches into records that it reuses.
type decoder struct {
	batches plainBatches         // the batches after the current one
	batch   recordbatch.Batch    // the current batch
	in      recordbatch.Iterator // over its records
	attrs   kgo.RecordAttrs

	records []*kgo.Record
	headers []kgo.RecordHeader
}

// more reports whether there may be more records.
func (d *decoder) more() bool { return d.in.Left > 0 || len(d.batches.bytes) > 0 }

var errRecordCut = errors.New("a record batch has a record that cannot be read")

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
	loan.Clear(d.headers)
	d.headers = d.headers[:0]
	n := 0
	for n < len(d.records) && d.more() {
		if d.in.Left == 0 {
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
	d.in = b.Iterate(b.Records)
	d.attrs = kgo.NewRecordAttrs(kgo.RecordAttrsOpts{
		TimestampType: int8(b.Attributes & recordbatch.AppendTimeBit),
		Transactional: b.Attributes&recordbatch.TransactionalBit != 0, Control: b.IsControl(),
	})
}

// nextRecord decodes the next record of the batch, and reports whether the client would find no fault with it.
func (d *decoder) nextRecord(r *kgo.Record) bool {
	b, in := &d.batch, &d.in
	in.Next()
	r.Timestamp, r.Offset, r.Key, r.Value = time.UnixMilli(in.Timestamp), in.Offset, in.Key, in.Value
	r.Attrs, r.LeaderEpoch = d.attrs, b.PartitionLeaderEpoch
	r.ProducerID, r.ProducerEpoch = b.ProducerID, b.ProducerEpoch
	r.Headers = nil
	if in.Headers > 0 {
		first := len(d.headers)
		for range in.Headers {
			name, value := in.Header() // the name stays valid, since the bytes of the response never change
			d.headers = append(d.headers, kgo.RecordHeader{Key: name, Value: value})
		}
		r.Headers = d.headers[first:len(d.headers):len(d.headers)]
	}
	return in.Ok() && !in.Padded() && r.Offset < b.End() && (in.Left > 0 || !in.Trailing())
}
