//go:build cgo

package pairrocks

import (
	"encoding/binary"
	"fmt"
	"uuid"

	"distributed-counter/internal/format/pairs"
	"distributed-counter/processor/internal/pairstore"
	"distributed-counter/processor/state"
)

// The layout of a store in RocksDB. All numbers in values are varints.
//
//	0 'c'      → when the store was created or last compacted in full, in Unix milliseconds
//	0 'h'      → the head: byte version; topic[16]; next, epoch, current; the position, if there is one
//	id         → a viewer's tally: at, pairs, used
//	id id      → a pair of a viewer and a video: at
//
// An id is the byte 1 and 16 bytes if it is a UUID in canonical lower case, and otherwise its length plus 2 as a
// uvarint, and its bytes. No id begins with another, so a viewer's rows are adjacent, and one block of a table usually
// answers for both the tally and a pair. Every batch writes the head, whose version covers the whole layout.
const (
	layoutVersion = 1

	compactedKey = "\x00c"
	headKey      = "\x00h"
	firstRowKey  = "\x01"

	uuidTag, textTag = 1, 2
)

var errLayout = fmt.Errorf("malformed record in the store of pairs: %w", state.ErrDamaged)

func appendID(b []byte, id string) []byte {
	if u, ok := packUUID(id); ok {
		return append(append(b, uuidTag), u[:]...)
	}
	return append(binary.AppendUvarint(b, uint64(len(id))+textTag), id...)
}

// packUUID accepts only the text that [uuid.UUID.String] writes, so that two ids never share a key.
// [uuid.Parse] accepts more, and with a check of the text takes three times as long, for each id of each like.
func packUUID(id string) (u uuid.UUID, ok bool) {
	if len(id) != 36 || id[8] != '-' || id[13] != '-' || id[18] != '-' || id[23] != '-' {
		return u, false
	}
	for i, at := range [16]int{0, 2, 4, 6, 9, 11, 14, 16, 19, 21, 24, 26, 28, 30, 32, 34} {
		high, low := digits[id[at]], digits[id[at+1]]
		if high == 0 || low == 0 {
			return u, false
		}
		u[i] = (high-1)<<4 | (low - 1)
	}
	return u, true
}

// digits has the value plus 1 of each lower-case hexadecimal digit.
var digits = func() (values [256]byte) {
	for i, c := range "0123456789abcdef" {
		values[c] = byte(i + 1)
	}
	return values
}()

// idLength returns the length of the id with which a key begins, or 0 if there is none.
func idLength(key []byte) int {
	tag, n := binary.Uvarint(key)
	length := tag - textTag
	if tag == uuidTag {
		length = 16
	}
	if tag == 0 || length > uint64(len(key)-n) {
		return 0
	}
	return n + int(length)
}

// parseID parses an id whose length [idLength] has checked.
func parseID(id []byte) string {
	tag, n := binary.Uvarint(id)
	if tag == uuidTag {
		return uuid.UUID(id[n:]).String()
	}
	return string(id[n:])
}

func appendKey(b []byte, r pairs.Row) []byte {
	if b = appendID(b, r.Viewer); r.IsTally() {
		return b
	}
	return appendID(b, r.Video)
}

// endOf returns a key that follows all rows of a viewer, and comes before those of the next one.
func endOf(viewer string) []byte { return append(appendID(nil, viewer), 0xff, 0xff, 0xff, 0xff) }

func appendValue(b []byte, r pairs.Row) []byte {
	if b = binary.AppendVarint(b, r.At); r.IsTally() {
		b = binary.AppendVarint(binary.AppendVarint(b, int64(r.Pairs)), int64(r.Used))
	}
	return b
}

// parseRow returns the row with a value. No row that exists has an empty one.
func parseRow(viewer, video string, value []byte) (pairs.Row, error) {
	r := pairs.Row{Viewer: viewer, Video: video, Exists: len(value) > 0}
	if !r.Exists {
		return r, nil
	}
	var numbers [3]int64
	n := 1
	if r.IsTally() {
		n = 3
	}
	if rest, ok := cutNumbers(value, numbers[:n]); !ok || len(rest) > 0 {
		return r, errLayout
	}
	r.At, r.Pairs, r.Used = numbers[0], int32(numbers[1]), int32(numbers[2])
	return r, nil
}

func cutNumbers(b []byte, numbers []int64) (rest []byte, ok bool) {
	for i := range numbers {
		var n int
		if numbers[i], n = binary.Varint(b); n <= 0 {
			return nil, false
		}
		b = b[n:]
	}
	return b, true
}

func appendHead(b []byte, h pairstore.Head) []byte {
	b = append(append(b, layoutVersion), h.Topic[:]...)
	for _, n := range []int64{h.Next, int64(h.Epoch), h.Current} {
		b = binary.AppendVarint(b, n)
	}
	return append(b, h.Position...)
}

// parseHead parses a head, which keeps a part of value.
func parseHead(value []byte) (pairstore.Head, error) {
	if len(value) > 0 && value[0] != layoutVersion {
		return pairstore.Head{}, fmt.Errorf("the store has layout version %d, but this program supports only %d: %w",
			value[0], layoutVersion, state.ErrDamaged)
	}
	var numbers [3]int64
	position, ok := cutNumbers(value[min(len(value), 1+16):], numbers[:])
	if !ok {
		return pairstore.Head{}, errLayout
	}
	h := pairstore.Head{Topic: [16]byte(value[1:]), Next: numbers[0], Epoch: int32(numbers[1]), Current: numbers[2]}
	if len(position) > 0 {
		h.Position = position
	}
	return h, nil
}
