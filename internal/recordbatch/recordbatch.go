// Package recordbatch checks Kafka's batches of records without decoding their records.
// Its callers need not know where the fields of a batch's header are. See
// https://kafka.apache.org/documentation/#recordbatch
package recordbatch

import (
	"encoding/binary"
	"hash/crc32"
)

// The layout of a batch's header, in bytes.
const (
	lengthAt    = 8
	lengthEnd   = 12 // the length field counts the bytes from here on
	checksumAt  = 17
	checksumEnd = 21 // the checksum covers the bytes from here on
	headerBytes = 61
)

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Cut returns the first batch of a response, and the bytes that follow it. Both
// are nil if the response does not contain a complete batch.
func Cut(in []byte) (batch, rest []byte) {
	if len(in) < headerBytes {
		return nil, nil
	}
	size := lengthEnd + int64(binary.BigEndian.Uint32(in[lengthAt:]))
	if size < headerBytes || size > int64(len(in)) {
		return nil, nil
	}
	return in[:size:size], in[size:]
}

// Intact reports whether a batch matches its checksum.
func Intact(batch []byte) bool {
	return len(batch) >= headerBytes && binary.BigEndian.Uint32(batch[checksumAt:]) == checksum(batch)
}

// Seal writes the checksum of a whole batch into its header.
func Seal(batch []byte) { binary.BigEndian.PutUint32(batch[checksumAt:], checksum(batch)) }

func checksum(batch []byte) uint32 { return crc32.Checksum(batch[checksumEnd:], castagnoli) }
