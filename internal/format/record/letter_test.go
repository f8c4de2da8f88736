package record_test

import (
	"encoding/binary"
	"errors"
	"hash/crc32"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/record"
)

// batchOf returns the bytes of a batch. The argument "claimed" is the number of records that its header states.
func batchOf(codec int16, claimed int32, records string) []byte {
	b := kmsg.RecordBatch{FirstOffset: 7, Magic: 2, Attributes: codec, LastOffsetDelta: claimed - 1, NumRecords: claimed, Records: []byte(records)}
	const beforeLength, beforeChecksum = 12, 21
	b.Length = int32(len(b.AppendTo(nil)) - beforeLength)
	raw := b.AppendTo(nil)
	binary.BigEndian.PutUint32(raw[beforeChecksum-4:], crc32.Checksum(raw[beforeChecksum:], crc32.MakeTable(crc32.Castagnoli)))
	return raw
}

// A batch that every processor can read must not count as unreadable.
func TestReadableLetter(t *testing.T) {
	const cat, dog = "\x12\x00\x00\x00\x01\x06cat\x00", "\x12\x00\x00\x02\x01\x06dog\x00"
	const gzip, snappy = 1, 2
	damaged := batchOf(0, 2, cat+dog)
	damaged[len(damaged)-2] ^= 1
	for _, tc := range []struct {
		name  string
		batch []byte
		want  bool
	}{
		{"whole", batchOf(0, 2, cat+dog), true},
		{"fewer records than the header states", batchOf(0, 3, cat+dog), false},
		{"damaged", damaged, false},
		{"reserved attributes", batchOf(0x100, 2, cat+dog), false},
		{"marked as gzip, but not compressed", batchOf(gzip, 2, cat+dog), false},
		{"claims to decompress to two gigabytes", batchOf(snappy, 2, "\x80\x80\x80\x80\x08\x00"), false},
	} {
		headers := func(batch string) []kgo.RecordHeader {
			return []kgo.RecordHeader{
				{Key: "dead.batch", Value: []byte(batch)}, {Key: "dead.reason", Value: []byte("it cannot be read")}, {Key: "dead.topic", Value: []byte("likes")},
				{Key: "dead.partition", Value: []byte("1")}, {Key: "dead.offset", Value: []byte("7")}, {Key: "dead.timestamp", Value: []byte("1")},
			}
		}
		n := string('0' + tc.batch[26] + 1) // the number of offsets: byte 26 is the low byte of LastOffsetDelta
		letter, err := record.ParseLetter(&kgo.Record{Value: tc.batch, Headers: headers(n)})
		if err != nil || letter.Offset != 7 || letter.Partition != 1 || letter.Readable() != tc.want {
			t.Errorf("%s: got %+v, readable %v, %v; want %v", tc.name, letter, letter.Readable(), err, tc.want)
		}
		if _, err := record.ParseLetter(&kgo.Record{Value: tc.batch, Headers: headers("many")}); !errors.Is(err, record.ErrMalformed) {
			t.Errorf("%s: a header dead.batch that is not a number: error %v, want %v", tc.name, err, record.ErrMalformed)
		}
	}
}
