// Package recordbatch checks, parses and seals Kafka's batches of records.
// Its callers need not know the layout of a batch's header, or of a record. See
// https://kafka.apache.org/documentation/#recordbatch
package recordbatch

import (
	"encoding/binary"
	"hash/crc32"
)

// The layout of a batch's header, in bytes.
const (
	lengthAt       = 8
	lengthEnd      = 12 // the length field counts the bytes from here on
	epochAt        = 12
	magicAt        = 16
	checksumAt     = 17
	checksumEnd    = 21 // the checksum covers the bytes from here on
	attributesAt   = 21
	lastDeltaAt    = 23
	maxTimestampAt = 35
	countAt        = 57
)

// HeaderBytes is the size of a batch without its records.
const HeaderBytes = 61

// magic is the version of the format. Lower versions are the message sets from before Kafka 0.11.
const magic = 2

// NoEpoch stands for a leader epoch that is not known.
const NoEpoch = -1

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// Size returns the size that a batch's header states for the whole batch, in bytes.
func Size(header []byte) int64 { return lengthEnd + int64(binary.BigEndian.Uint32(header[lengthAt:])) }

// Cut returns the first batch of a response, and the bytes that follow it. Both
// are nil if the response does not contain a complete batch.
func Cut(in []byte) (batch, rest []byte) {
	if len(in) < HeaderBytes {
		return nil, nil
	}
	size := Size(in)
	if size < HeaderBytes || size > int64(len(in)) {
		return nil, nil
	}
	return in[:size:size], in[size:]
}

// Intact reports whether a batch matches its checksum.
func Intact(batch []byte) bool {
	return len(batch) >= HeaderBytes && binary.BigEndian.Uint32(batch[checksumAt:]) == checksum(batch)
}

// Seal writes the checksum of a whole batch into its header.
func Seal(batch []byte) { binary.BigEndian.PutUint32(batch[checksumAt:], checksum(batch)) }

func checksum(batch []byte) uint32 { return crc32.Checksum(batch[checksumEnd:], castagnoli) }

// UnknownFormat reports whether a whole batch states a format that Kafka does not define. The checksum does not cover
// that field.
func UnknownFormat(batch []byte) bool { return batch[magicAt] > magic }

// EpochBefore returns the leader epoch of the last batch of a response that begins before an offset, or [NoEpoch].
// That batch need not have any record for a reader: it may be aborted, or emptied by compaction.
func EpochBefore(response []byte, offset int64) int32 {
	epoch := int32(NoEpoch)
	for batch, rest := Cut(response); batch != nil && firstOffset(batch) < offset; batch, rest = Cut(rest) {
		if epoch = NoEpoch; batch[magicAt] == magic {
			epoch = leaderEpoch(batch)
		}
	}
	return epoch
}

func firstOffset(batch []byte) int64 { return int64(binary.BigEndian.Uint64(batch)) }
func leaderEpoch(batch []byte) int32 { return int32(binary.BigEndian.Uint32(batch[epochAt:])) }
