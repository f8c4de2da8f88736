// Package record decodes what the counter writes to Kafka, for programs that
// check the counts. It was written from the documented formats, and shares no
// code with the processor, so that it does not repeat the processor's mistakes.
//
// Panes are numbered from the Unix epoch, in event time.
package record

import (
	"encoding/binary"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"unicode/utf8"

	"github.com/twmb/franz-go/pkg/kgo"
)

// ErrMalformed is the error for bytes that do not have the documented format.
var ErrMalformed = errors.New("malformed")

// Never is the smallest pane number. It stands for a pane that has not been
// reached.
const Never = -1 << 63

// Pane returns the number of the pane that contains a time. The time and the length of
// a pane are in milliseconds. Pane rounds down, even for times before the epoch.
func Pane(ms, length int64) int64 {
	n := ms / length
	if ms%length < 0 {
		n--
	}
	return n
}

// First returns the first pane of the window that contains the given pane. The window is n panes long.
func First(pane, n int64) int64 { return Pane(pane, n) * n }

// Likes returns the number of likes that an ingestion record stands for, negative
// for likes taken back. It is the number in the header "count", or 1 without that
// header. A bad record stands for 0 likes. A record is bad if its value is not a video id,
// or if one of the headers "count" and "idempotency-key" is malformed or occurs twice.
func Likes(r *kgo.Record) int64 {
	likes, keys := int64(0), 0
	for _, h := range r.Headers {
		switch h.Key {
		case "idempotency-key":
			if keys++; keys > 1 || !isKey.Match(h.Value) {
				return 0
			}
		case "count":
			n, err := strconv.ParseInt(string(h.Value), 10, 64)
			if likes != 0 || err != nil || n < -1_000_000 || n > 1_000_000 ||
				strconv.FormatInt(n, 10) != string(h.Value) || n == 0 {
				return 0
			}
			likes = n
		}
	}
	switch {
	case !IsLike(r.Value):
		return 0
	case likes == 0:
		return 1
	}
	return likes
}

var isKey = regexp.MustCompile(`^[ -~]{1,64}$`)

// Time returns the instant, in milliseconds, whose pane the likes of an ingestion record belong to. It is the number
// in the header "viewer-time" if the record has exactly one, written in the shortest way, that is neither negative nor
// after the record's timestamp. Otherwise it is the timestamp.
func Time(r *kgo.Record) int64 {
	stamp := r.Timestamp.UnixMilli()
	var text []byte
	found := 0
	for _, h := range r.Headers {
		if h.Key == "viewer-time" {
			text = h.Value
			found++
		}
	}
	if found != 1 {
		return stamp
	}
	if ms, ok := decimal(string(text)); ok && ms >= 0 && ms <= stamp {
		return ms
	}
	return stamp
}

// decimal parses a number that is written in the shortest way.
func decimal(text string) (int64, bool) {
	n, err := strconv.ParseInt(text, 10, 64)
	return n, err == nil && strconv.FormatInt(n, 10) == text
}

// IsLike reports whether the value of an ingestion record is a video id: 1 to
// 128 bytes of UTF-8 without control characters. Anything else is a bad record.
func IsLike(value []byte) bool { return isID(value, 128) }

func isID(value []byte, longest int) bool {
	if len(value) < 1 || len(value) > longest || !utf8.Valid(value) {
		return false
	}
	for _, r := range string(value) {
		if r < 0x20 || r >= 0x7f && r < 0xa0 {
			return false
		}
	}
	return true
}

// Partition returns the partition, out of n, that Kafka's default partitioner
// chooses for a key.
func Partition(key string, n int) int {
	const m = 0x5bd1e995
	h := uint32(len(key)) ^ 0x9747b28c
	b := []byte(key)
	for len(b) >= 4 {
		k := binary.LittleEndian.Uint32(b) * m
		h = h*m ^ (k^k>>24)*m
		b = b[4:]
	}
	if len(b) > 0 {
		var tail [4]byte
		copy(tail[:], b)
		h = (h ^ binary.LittleEndian.Uint32(tail[:])) * m
	}
	h = (h ^ h>>13) * m
	return int((h^h>>15)&0x7fffffff) % n
}

// fields holds the bytes that are still to be parsed. Reading beyond the last byte
// panics with ErrMalformed, and the function parse turns that panic into an error.
type fields []byte

func parse(what string, value []byte, read func(*fields)) (err error) {
	defer func() {
		if r := recover(); r == any(ErrMalformed) {
			err = fmt.Errorf("%s of %d bytes: %w", what, len(value), ErrMalformed)
		} else if r != nil {
			panic(r)
		}
	}()
	f := fields(value)
	read(&f)
	f.must(len(f) == 0)
	return nil
}

func (f *fields) must(ok bool) {
	if !ok {
		panic(ErrMalformed)
	}
}

func (f *fields) bytes(n uint64) []byte {
	f.must(n <= uint64(len(*f)))
	b := (*f)[:n]
	*f = (*f)[n:]
	return b
}

func (f *fields) byte() byte { return f.bytes(1)[0] }

func (f *fields) unsigned() uint64 {
	v, n := binary.Uvarint(*f)
	f.must(n > 0)
	*f = (*f)[n:]
	return v
}

func (f *fields) signed() int64 {
	v, n := binary.Varint(*f)
	f.must(n > 0)
	*f = (*f)[n:]
	return v
}

func (f *fields) text() string { return string(f.bytes(f.unsigned())) }

// count parses a Count. Its first number holds the likes, shifted left by two bits. Bit 0
// is set if the number of late likes follows, and bit 1 if the number of unlikes follows.
func (f *fields) count() (c Count) {
	n := f.unsigned()
	c.Likes = n / 4
	if n%2 == 1 {
		c.Late = f.unsigned()
	}
	if n/2%2 == 1 {
		c.Unlikes = f.unsigned()
	}
	f.must(c.Likes+c.Unlikes > 0 && c.Late <= c.Likes)
	return c
}
