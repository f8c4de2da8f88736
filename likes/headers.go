package likes

import (
	"errors"
	"fmt"
	"slices"
	"strconv"
)

// These are the headers that a record of the ingestion topic may have. The record's value is the
// video id. Header names are compared byte by byte. Headers with other names do not affect any count.
const (
	// KeyHeader identifies the like, so that the like is counted once even if it is sent
	// again. The key has 1 to [MaxKey] printable ASCII characters. All records with
	// the same key must go to the same partition, or else the like is counted several times.
	// The API applies [Partition] to the key. Another producer agrees with it if it also uses the key
	// as the record's key, and partitions by murmur2: Java's client and franz-go do so by
	// default, and librdkafka with partitioner=murmur2_random.
	KeyHeader = "idempotency-key"
	// CountHeader is the number of likes that the record stands for: an integer
	// from −[MaxCount] to [MaxCount], and not 0. A negative number takes likes
	// back. Without this header, the number is 1.
	CountHeader = "count"
	// TimeHeader says when viewers gave the likes that the record sums up, in Unix milliseconds: at most 15 digits,
	// without a sign or a leading zero. It chooses the pane of the likes, and nothing else. See [Headers.Time].
	TimeHeader = "viewer-time"
	// KindHeader names the [Kind] of a sum of VIEWER. Without it, or with another value, the likes are [Other].
	KindHeader = "viewer-share"
)

const (
	// MaxKey is the length of the longest idempotency key, in bytes.
	MaxKey = 64
	// MaxCount is the greatest number of likes that one record stands for.
	MaxCount = 1_000_000
)

// Errors about malformed headers. A dead letter carries the error as its
// reason.
var (
	ErrKey       = fmt.Errorf("%s is not 1 to %d printable ASCII characters", KeyHeader, MaxKey)
	ErrCount     = fmt.Errorf("%s is not an integer from -%d to %d other than 0", CountHeader, MaxCount, MaxCount)
	ErrDuplicate = errors.New("header given more than once")
)

// Headers holds the parsed headers of an ingestion record. The zero Headers
// stands for a record without headers.
type Headers struct {
	// Key is the idempotency key, nil if there is none. It shares the record's memory.
	Key []byte
	// Count is the number of likes, or 0 if there is no such header: see [Headers.Likes].
	Count int64
	// Kind is what the last [KindHeader] names.
	Kind Kind

	timed bool  // there is a TimeHeader
	valid bool  // there is only one, and it is well-formed
	time  int64 // its value
}

// Add parses one header of a record. It ignores names other than [KeyHeader],
// [CountHeader], [TimeHeader] and [KindHeader]. It allocates nothing unless it returns an error: [ErrKey],
// [ErrCount] or [ErrDuplicate], wrapped with details of the malformed header.
func (h *Headers) Add(name string, value []byte) error {
	switch name {
	case KeyHeader:
		if h.Key != nil {
			return fmt.Errorf("%w: %s", ErrDuplicate, name)
		}
		if err := CheckKey(value); err != nil {
			return err
		}
		h.Key = value
	case CountHeader:
		if h.Count != 0 {
			return fmt.Errorf("%w: %s", ErrDuplicate, name)
		}
		n, err := ParseCount(value)
		if err != nil {
			return err
		}
		h.Count = n
	case TimeHeader:
		h.time, h.valid = parseTime(value)
		h.valid, h.timed = h.valid && !h.timed, true
	case KindHeader:
		h.Kind = parseKind(value)
	}
	return nil
}

// Time returns the instant that chooses the pane of a record with the given event time, both in Unix milliseconds.
// That is the value of [TimeHeader], or the event time if the header is absent, malformed, repeated or later.
func (h *Headers) Time(eventTime int64) int64 {
	if h.valid {
		return min(h.time, eventTime)
	}
	return eventTime
}

func parseTime(text []byte) (ms int64, ok bool) {
	const maxDigits = 15
	if len(text) == 0 || len(text) > maxDigits || len(text) > 1 && text[0] == '0' {
		return 0, false
	}
	for _, b := range text {
		if b < '0' || b > '9' {
			return 0, false
		}
		ms = 10*ms + int64(b-'0')
	}
	return ms, true
}

// Likes returns the number of likes that the record stands for, negative for
// likes taken back.
func (h *Headers) Likes() int64 {
	if h.Count == 0 {
		return 1
	}
	return h.Count
}

// CheckKey returns nil if text is a valid idempotency key. Otherwise it returns
// an error that wraps [ErrKey] and names the text's length or its first invalid byte.
func CheckKey(text []byte) error {
	if len(text) == 0 || len(text) > MaxKey {
		return fmt.Errorf("%w: it has %d bytes", ErrKey, len(text))
	}
	if printable(text) {
		return nil
	}
	i := slices.IndexFunc(text, func(b byte) bool { return b < ' ' || b > '~' })
	return fmt.Errorf("%w: byte %d is 0x%02x", ErrKey, i, text[i])
}

// checkCount returns nil if a record can stand for n likes. Otherwise it returns
// an error that wraps [ErrCount] and names n.
func checkCount(n int64) error {
	if n == 0 || n < -MaxCount || n > MaxCount {
		return fmt.Errorf("%w: %d", ErrCount, n)
	}
	return nil
}

// maxCountText is the length of the longest count, in bytes.
const maxCountText = len("-1000000")

// ParseCount parses a count: digits without a leading zero, with a minus sign
// in front if likes are taken back. Each number has one form only, so that no
// two programs read a record differently.
func ParseCount(text []byte) (int64, error) {
	if len(text) > maxCountText {
		return 0, fmt.Errorf("%w: it has %d bytes", ErrCount, len(text))
	}
	digits := text
	if len(digits) > 0 && digits[0] == '-' {
		digits = digits[1:]
	}
	bad := len(digits) == 0
	n := int64(0)
	for _, b := range digits {
		bad = bad || b < '0' || b > '9' || b == '0' && n == 0
		n = 10*n + int64(b-'0')
	}
	if bad {
		return 0, fmt.Errorf("%w: %s", ErrCount, strconv.QuoteToASCII(string(text)))
	}
	if len(digits) < len(text) {
		n = -n
	}
	return n, checkCount(n)
}
