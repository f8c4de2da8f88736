package transaction

import (
	"encoding/binary"
	"math/bits"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// Records holds the records of one transaction, as Kafka's batches. It must be reset
// before its first use. It is not safe for concurrent use.
type Records struct {
	now        int64                    // timestamp of the records that have none of their own, in ms
	limit      func(topic string) int32 // size of the largest batch, in bytes
	partitions []*Partition
	records    int
	bytes      int
}

// Reset drops all records. Records that are added later without a timestamp get the
// given time. The function limit returns the size of the largest batch that a topic
// accepts, in bytes. A record that exceeds this limit gets a batch of its own.
func (r *Records) Reset(now time.Time, limit func(topic string) int32) {
	for _, p := range r.partitions {
		for i := range p.batches {
			p.batches[i].free()
		}
	}
	clear(r.partitions)
	*r = Records{now: now.UnixMilli(), limit: limit, partitions: r.partitions[:0]}
}

// Len returns the number of records.
func (r *Records) Len() int { return r.records }

// Size returns the size of all keys and values, in bytes.
func (r *Records) Size() int { return r.bytes }

// To returns the [Partition] that collects the records for one partition
// of a topic. The result is valid until the next Reset.
// Each call searches all partitions of the transaction, so callers that add
// many records should keep the result.
func (r *Records) To(topic string, partition int32) *Partition {
	for _, p := range r.partitions {
		if p.number == partition && p.topic == topic {
			return p
		}
	}
	p := &Partition{all: r, topic: topic, number: partition, limit: min(int(r.limit(topic)), mostBatch), last: -1}
	p.after = -1
	r.partitions = append(r.partitions, p)
	return p
}

// mostBatch is the usual largest size of a batch with more than one record, in
// bytes. It is a power of two, like the sizes of the buffers.
const mostBatch = 256 << 10

// Partition holds the records that a transaction writes to one partition.
type Partition struct {
	all        *Records
	topic      string
	number     int32
	limit      int
	batches    []batch
	compressor kgo.Compressor // nil if the batches are not compressed

	after   int64 // see [Partition.After]
	written int   // how many of the batches Kafka has confirmed
	last    int64 // offset of the last confirmed record
	sent    bool
	epoch   int32 // epoch of the leader to which the first batch was sent
}

// Last returns the offset and the leader epoch of the partition's last record, once
// the transaction has committed. Brokers do not return the epoch in which they write a
// record, so Last returns the epoch that the producer knew before the write. The record
// may have been written in a later epoch, but not in an earlier one.
func (p *Partition) Last() (offset int64, epoch int32) { return p.last, p.epoch }

// After makes Commit fail with [ErrLostEnd], and leave the transaction uncommitted, unless the partition's records
// are stored after the given offset, and each of its batches after the one before.
func (p *Partition) After(offset int64) { p.after = offset }

// Empty reports whether no record was added.
func (p *Partition) Empty() bool { return len(p.batches) == 0 }

// Compress makes Commit compress the partition's batches, unless they are too small to gain from it.
func (p *Partition) Compress(c kgo.Compressor) { p.compressor = c }

// FillRequests lets the partition's batches be as large as a request, if the topic accepts that. A request takes one
// batch of a partition, and costs the broker far more than its bytes do. Readers need more memory for such batches.
func (p *Partition) FillRequests() { p.limit = min(int(p.all.limit(p.topic)), mostRequest) }

// Add adds a record with a key and a value, which it copies.
func (p *Partition) Add(key string, value []byte) {
	size := bytesLen(len(key)) + bytesLen(len(value)) + 1
	b := p.room(size, p.all.now)
	out := b.begin(size, p.all.now)
	out = append(binary.AppendVarint(out, int64(len(key))), key...)
	out = append(binary.AppendVarint(out, int64(len(value))), value...)
	b.bytes = append(out, 0) // no headers
	p.all.records++
	p.all.bytes += len(key) + len(value)
}

// AddRecord adds a record with its key, value, headers and timestamp, which it copies.
// A nil key or value stays nil.
func (p *Partition) AddRecord(r *kgo.Record) {
	at := p.all.now
	if !r.Timestamp.IsZero() {
		at = r.Timestamp.UnixMilli()
	}
	size := bytesLen(len(r.Key)) + bytesLen(len(r.Value)) + varintLen(int64(len(r.Headers)))
	for _, h := range r.Headers {
		size += bytesLen(len(h.Key)) + bytesLen(len(h.Value))
	}
	b := p.room(size, at)
	out := appendBytes(appendBytes(b.begin(size, at), r.Key), r.Value)
	out = binary.AppendVarint(out, int64(len(r.Headers)))
	for _, h := range r.Headers {
		out = appendBytes(append(binary.AppendVarint(out, int64(len(h.Key))), h.Key...), h.Value)
	}
	b.bytes = out
	p.all.records++
	p.all.bytes += len(r.Key) + len(r.Value)
}

// room returns a batch with room for a record of about the given size, in bytes.
func (p *Partition) room(size int, at int64) *batch {
	size += recordSlack
	if n := len(p.batches); n > 0 {
		if b := &p.batches[n-1]; len(b.bytes)+size <= p.limit {
			b.grow(size)
			return b
		}
	}
	b := batch{first: at, newest: at}
	if len(p.batches) > 0 {
		size = max(size, p.limit-batchHeader) // the previous batch filled up, so the new one may fill up as well
	}
	b.grow(batchHeader + size)
	b.bytes = b.bytes[:batchHeader]
	p.batches = append(p.batches, b)
	return &p.batches[len(p.batches)-1]
}

// recordSlack bounds the size of what [batch.begin] appends: a length,
// attributes, a timestamp and an offset.
const recordSlack = 5 + 1 + 10 + 5

// appendBytes appends the length of b and then its bytes. If b is nil, it appends only the length −1.
func appendBytes(dst, b []byte) []byte {
	if b == nil {
		return binary.AppendVarint(dst, -1)
	}
	return append(binary.AppendVarint(dst, int64(len(b))), b...)
}

// bytesLen returns the encoded size of n bytes, including their length prefix.
func bytesLen(n int) int { return varintLen(int64(n)) + n }

func zigzag(n int64) uint64 { return uint64(n<<1) ^ uint64(n>>63) }

func varintLen(n int64) int { return (bits.Len64(zigzag(n)|1) + 6) / 7 }
