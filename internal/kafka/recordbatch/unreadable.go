package recordbatch

import (
	"encoding/binary"
	"time"
)

// Unreadable describes a batch whose records cannot be read, and whose header may be damaged.
type Unreadable struct {
	First, End int64     // the offsets to skip; End is the offset after them
	Timestamp  time.Time // of its newest record, according to the header
	Epoch      int32     // its leader epoch; [NoEpoch] if the header cannot be trusted
	Bytes      []byte    // the batch as Kafka stores it
	Intact     bool      // the checksum proves that these are the bytes that were written
}

// Describe describes the first batch of a response to a fetch at the offset next. The partition ends at the offset
// end, and its leader has the given epoch. The result covers at least the offset next, and no later batch.
func Describe(response []byte, next, end int64, epoch int32) Unreadable {
	u := Unreadable{First: next, End: next + 1, Epoch: NoEpoch, Bytes: response}
	if len(response) < HeaderBytes {
		return u
	}
	batch, rest := Cut(response)
	if batch != nil {
		u.Bytes, u.Intact = batch, Intact(batch) && !UnknownFormat(batch)
	}
	u.Timestamp = time.UnixMilli(int64(binary.BigEndian.Uint64(response[maxTimestampAt:])))
	// A damaged header may state too early an epoch. The reader would then conclude that Kafka has lost records, and
	// go back. The leader's epoch cannot be too early.
	if stated := leaderEpoch(response); u.Intact || stated == epoch {
		u.Epoch = stated
	}
	// The stated end needs a witness: the next batch, the checksum, or the number of records. Without one, the reader
	// goes on offset by offset.
	first, offsets := firstOffset(response), int64(binary.BigEndian.Uint32(response[lastDeltaAt:]))+1
	switch {
	case len(rest) > magicAt && rest[magicAt] == magic:
		u.End = max(min(first+offsets, firstOffset(rest), end), next+1)
	case u.Intact, offsets == int64(binary.BigEndian.Uint32(response[countAt:])):
		u.End = max(min(first+offsets, end), next+1)
	}
	u.First = min(max(first, next), u.End-1)
	return u
}

// TrimSkipped removes a damaged batch from the start of a response to a fetch at the offset next, if the reader has
// skipped it already. A broker finds offsets by the headers, so it sends a batch again whose end is stated too high.
func TrimSkipped(response []byte, next int64) []byte {
	batch, rest := Cut(response)
	following, _ := Cut(rest)
	if following != nil && firstOffset(following) <= next && !Intact(batch) && Intact(following) {
		return rest
	}
	return response
}
