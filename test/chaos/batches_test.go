//go:build unix

package chaos_test

import (
	"encoding/binary"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// Positions of some fields in a Kafka record batch, and the length of its header, in
// bytes.
const (
	lengthAt, attributesAt, lastAt, producerAt, header = 8, 21, 23, 43, 61
	transactional, control                             = 1 << 4, 1 << 5 // attributes
)

// lastRecord returns the position of the last byte of the last record in a log, or 0
// if there is no record. Markers of transactions do not count as records.
func lastRecord(log []byte) (last int) {
	for at := 0; at+header <= len(log); {
		next := at + lengthAt + 4 + int(binary.BigEndian.Uint32(log[at+lengthAt:]))
		if next <= len(log) && binary.BigEndian.Uint16(log[at+attributesAt:])&control == 0 {
			last = next - 1
		}
		at = next
	}
	return last
}

// cutBatches chooses where to cut off a log, and returns the number of bytes before the cut.
// The cut keeps at most the given fraction of the log, and leaves no transaction open.
// The second result is the first offset that the cut loses; the third is the end offset of the whole log.
func cutBatches(log []byte, keep float64) (kept int, from, to int64) {
	open := make(map[uint64]bool) // by producer id
	for at := 0; at+header <= len(log); {
		b := log[at:]
		at += lengthAt + 4 + int(binary.BigEndian.Uint32(b[lengthAt:]))
		if at > len(log) {
			break // the batch was being written
		}
		to = int64(binary.BigEndian.Uint64(b)) + int64(binary.BigEndian.Uint32(b[lastAt:])) + 1
		producer := binary.BigEndian.Uint64(b[producerAt:])
		switch attributes := binary.BigEndian.Uint16(b[attributesAt:]); {
		case attributes&control != 0:
			delete(open, producer)
		case attributes&transactional != 0:
			open[producer] = true
		}
		if len(open) == 0 && float64(at) <= keep*float64(len(log)) {
			kept, from = at, to
		}
	}
	return kept, from, to
}

// appendBatch appends a batch of one record, or the end of a transaction, to a log.
func appendBatch(log []byte, offset, producer int64, attributes int16) []byte {
	b := kmsg.RecordBatch{FirstOffset: offset, Length: header - lengthAt - 4, Magic: 2, Attributes: attributes, ProducerID: producer, NumRecords: 1}
	return b.AppendTo(log)
}

// cutBatches must not cut a log in the middle of a transaction. The marker that ends the transaction
// would be lost, and readers of committed records would wait for that marker forever.
func TestCutBatches(t *testing.T) {
	var log []byte
	var ends []int // the position at which each batch ends
	for i, b := range []struct {
		producer   int64
		attributes int16
	}{
		{-1, 0},
		{1, transactional},
		{2, transactional},
		{1, transactional | control},
		{2, transactional},
		{2, transactional | control},
		{1, transactional},
	} {
		log = appendBatch(log, int64(i), b.producer, b.attributes)
		ends = append(ends, len(log))
	}
	for batches, want := range []int{0, 1, 1, 1, 1, 1, 6, 6} {
		keep := 0.0
		if batches > 0 {
			keep = float64(ends[batches-1]) / float64(len(log))
		}
		kept, from, to := cutBatches(log, keep)
		if kept != want*header || from != int64(want) || to != int64(len(ends)) {
			t.Errorf("at most %d batches may stay: kept %d bytes, lost offsets %d to %d; want to keep %d batches",
				batches, kept, from, to, want)
		}
	}
}
