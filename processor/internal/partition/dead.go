package partition

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/twmb/franz-go/pkg/kgo"

	"distributed-counter/processor/internal/fetch"
)

const (
	// maxDeadBytes bounds the dead letters that wait for a transaction.
	maxDeadBytes = 4 << 20
	// reasonBytes is an upper bound on the size of the headers that a dead letter adds
	// to its record, such as the reason and the record's origin.
	reasonBytes = 16 << 10
)

// deadLetters holds the letters that wait for the next transaction.
type deadLetters struct {
	letters []*kgo.Record
	bytes   int
}

// addDeadLetter turns a record that is not a like into a dead letter. The letter contains the record's bytes unchanged,
// and has headers for the reason and the origin. The timestamp of the record is kept in a header only: a broker may
// refuse a letter whose own timestamp is too old or too new. A record that was compressed can be too large for any
// topic once it is decompressed. In that case, only the beginning of its value is kept. Otherwise the letter could
// never be sent, and would hold up all later likes.
func (r *partitionRun) addDeadLetter(rec *kgo.Record, reason error) {
	if r.deadLogged.Due() {
		r.Log.Warn("a record is not a like, and becomes a dead letter: correct the program that wrote it; at most one a minute is logged",
			"topic", rec.Topic, "offset", rec.Offset, "dead_letters", r.Topics.Dead, "err", reason)
	}
	r.addLetter(rec, reason, nil)
}

// addDeadBatch turns a batch that cannot be read into a dead letter. The letter contains the
// batch's bytes as Kafka stores them, so that the likes in the batch can still be recovered.
// Counting goes on with the records after the batch.
func (r *partitionRun) addDeadBatch(b *fetch.UnreadableBatch) {
	r.PassOver(r.Log, r.Topics.Ingestion, b.First, len(b.Bytes), b.Reason)
	rec := &kgo.Record{Topic: r.Topics.Ingestion, Partition: r.Partition, Offset: b.First, Timestamp: b.Timestamp,
		Value: b.Bytes}
	r.addLetter(rec, fmt.Errorf("the record batch cannot be read: %w", b.Reason), []kgo.RecordHeader{
		{Key: "dead.batch", Value: strconv.AppendInt(nil, b.Next-b.First, 10)}, // how many offsets the batch has
	})
}

func (r *partitionRun) addLetter(rec *kgo.Record, reason error, more []kgo.RecordHeader) {
	r.Metrics.Dead.Inc()
	letter := &kgo.Record{
		Topic: r.Topics.Dead, Key: rec.Key, Value: rec.Value,
		Headers: rec.Headers[:len(rec.Headers):len(rec.Headers)],
	}
	limit := int(r.producer.MaxBatch(r.Topics.Dead))
	maxLetter := limit - min(reasonBytes, limit/2)
	if size := letterBytes(letter); size > maxLetter {
		letter.Key, letter.Value = nil, slices.Clone(rec.Value[:min(len(rec.Value), maxLetter/2)])
		letter.Headers = []kgo.RecordHeader{{Key: "dead.cut", Value: strconv.AppendInt(nil, int64(size), 10)}}
	}
	letter.Headers = append(letter.Headers, more...)
	letter.Headers = append(letter.Headers,
		kgo.RecordHeader{Key: "dead.reason", Value: []byte(reason.Error())},
		kgo.RecordHeader{Key: "dead.topic", Value: []byte(rec.Topic)},
		kgo.RecordHeader{Key: "dead.partition", Value: strconv.AppendInt(nil, int64(rec.Partition), 10)},
		kgo.RecordHeader{Key: "dead.offset", Value: strconv.AppendInt(nil, rec.Offset, 10)},
		kgo.RecordHeader{Key: "dead.timestamp", Value: strconv.AppendInt(nil, rec.Timestamp.UnixMilli(), 10)},
	)
	r.dead.letters = append(r.dead.letters, letter)
	r.dead.bytes += letterBytes(letter)
}

// letterBytes estimates how much memory a record takes. The estimate exceeds the record's size in a batch, because
// records and headers have overhead.
func letterBytes(rec *kgo.Record) int {
	const record, header = 256, 64
	n := record + len(rec.Key) + len(rec.Value)
	for _, h := range rec.Headers {
		n += header + len(h.Key) + len(h.Value)
	}
	return n
}
