package likes

import (
	"encoding/binary"
	"errors"
	"fmt"
	"unicode"
	"unicode/utf8"
)

// VideoID identifies a video, as in "93f98662-8907-4f43-bb4c-280501481046". It is
// any text of 1 to [MaxVideoID] bytes of UTF-8 without control characters. Likes
// are counted for any id; there is no list of known ones. [CheckVideoID] checks an
// id.
type VideoID string

// MaxVideoID is the greatest length of an id, in bytes.
const MaxVideoID = 128

// Errors about a text that is not a video id. A dead letter has the text of the
// error as its reason.
var (
	errEmpty   = errors.New("empty video id")
	errTooLong = fmt.Errorf("video id longer than %d bytes", MaxVideoID)
	errNotUTF8 = errors.New("video id is not UTF-8")
	errControl = errors.New("control character in video id")
)

// ErrDots is the error of [CheckAddressableID] for "." and "..".
var ErrDots = errors.New(`video id "." or "..": no URL can hold it`)

// CheckVideoID returns an error unless the given text is a video id. An id from a URL must be
// percent-decoded first. If there are several faults, CheckVideoID reports the one that comes
// first in this list: empty, too long, not UTF-8, control character. Control characters are
// those of the Unicode category Cc. That category includes DEL and the C1 range, which
// terminals also interpret as commands.
//
// CheckVideoID allocates nothing if the id is valid, because the API calls it for each like.
func CheckVideoID(text []byte) error {
	switch {
	case len(text) == 0:
		return errEmpty
	case len(text) > MaxVideoID:
		return fmt.Errorf("%w: %d", errTooLong, len(text))
	}
	if printable(text) { // the fast path: nearly every id is printable ASCII
		return nil
	}
	if !utf8.Valid(text) {
		return errNotUTF8
	}
	for rest := text; len(rest) > 0; {
		r, n := utf8.DecodeRune(rest)
		if unicode.IsControl(r) {
			return fmt.Errorf("%w: %U", errControl, r)
		}
		rest = rest[n:]
	}
	return nil
}

// printable reports whether text is ASCII without control characters. It looks at
// eight bytes at a time.
func printable(text []byte) bool {
	const ones = 0x0101010101010101
	bad := uint64(0) // if text has a byte below ' ' or above '~', some byte of this value gets its high bit set
	for ; len(text) >= 8; text = text[8:] {
		b := binary.LittleEndian.Uint64(text)
		bad |= b | (b - ' '*ones) | (b + ones)
	}
	for _, b := range text {
		bad |= uint64(b | (b - ' ') | (b + 1))
	}
	return bad&(0x80*ones) == 0
}

// ParseAddressableID parses an id that a client sends, or that is in a list of
// videos. It refuses what [CheckVideoID] refuses, and also "." and "..". Browsers and
// proxies resolve these two ids as relative path segments, even if they are percent-encoded,
// so no request could name such a video. Records of the ingestion topic are checked with
// [CheckVideoID] only, so a like that is written straight to Kafka is counted even with such an id.
func ParseAddressableID(text []byte) (VideoID, error) {
	if err := CheckAddressableID(text); err != nil {
		return "", err
	}
	return VideoID(text), nil
}

// CheckAddressableID returns the error that [ParseAddressableID] would return. It allocates
// nothing if the id is valid.
func CheckAddressableID(text []byte) error {
	if string(text) == "." || string(text) == ".." {
		return ErrDots
	}
	return CheckVideoID(text)
}
