package likes_test

import (
	"errors"
	"strings"
	"testing"

	"distributed-counter/likes"
)

// The reasons that a dead letter gives.
const (
	empty   = "empty video id"
	tooLong = "longer than 128 bytes"
	notUTF8 = "not UTF-8"
	control = "control character"
)

func TestCheckVideoID(t *testing.T) {
	for _, tt := range []struct {
		name, text, reason string
	}{
		// Valid ids.
		{"uuid", "93f98662-8907-4f43-bb4c-280501481046", ""},
		{"one byte", "x", ""},
		{"space", " ", ""},
		{"longest id", strings.Repeat("x", 128), ""},
		{"longest id, made of two-byte characters", strings.Repeat("é", 64), ""},
		{"characters that need escaping in JSON or HTML", `"\<>&'/`, ""},
		{"line separator, which is not a control character", "a\u2028b", ""},
		{"no-break space, the first character after the C1 range", "\u00a0", ""},
		{"zero-width joiner", "👩\u200d🚀", ""},
		{"replacement character itself", "\ufffd", ""},
		// Invalid ids.
		{"empty", "", empty},
		{"129 bytes", strings.Repeat("x", 129), tooLong},
		{"a megabyte", strings.Repeat("x", 1<<20), tooLong},
		{"65 letters in 130 bytes", strings.Repeat("é", 65), tooLong},
		{"null character", "\x00", control},
		{"line feed at the end", "cat\n", control},
		{"escape character", "\x1b[2J", control},
		{"DEL character", "cat\x7f", control},
		{"first control character of the C1 range", "a\u0080", control},
		{"last control character of the C1 range", "a\u009f", control},
		{"UTF-8 continuation byte without a leading byte", "a\x80", notUTF8},
		{"character that is cut off", "\xe2\x80", notUTF8},
		{"surrogate", "\xed\xa0\x80", notUTF8},
		{"slash in an overlong UTF-8 encoding", "\xc0\xaf", notUTF8},
		// The first of several faults is reported, in the documented order.
		{"too long and not UTF-8", strings.Repeat("\xff", 129), tooLong},
		{"too long and with control characters", strings.Repeat("\n", 129), tooLong},
		{"control character followed by invalid UTF-8", "\n\xff", notUTF8},
		{"C1 control character followed by invalid UTF-8", "\u0080\xff", notUTF8},
	} {
		t.Run(tt.name, func(t *testing.T) {
			err := likes.CheckVideoID([]byte(tt.text))
			if (err == nil) != (tt.reason == "") || err != nil && !strings.Contains(err.Error(), tt.reason) {
				t.Errorf("got error %v, want %q", err, tt.reason)
			}
		})
	}
}

// The ids "." and ".." are refused if a client sends them, but a record with such an id is counted.
func TestParseAddressableID(t *testing.T) {
	for _, tt := range []struct {
		text, reason string
	}{
		{"93f98662-8907-4f43-bb4c-280501481046", ""},
		{"...", ""},
		{".a", ""},
		{"%2e", ""},
		{"a/../b", ""}, // its slashes are percent-encoded in a URL
		{".", "no URL can hold it"},
		{"..", "no URL can hold it"},
		{"", empty},
		{"cat\n", control},
		{strings.Repeat("x", 129), tooLong},
	} {
		id, err := likes.ParseAddressableID([]byte(tt.text))
		if (err == nil) != (tt.reason == "") || err != nil && !strings.Contains(err.Error(), tt.reason) {
			t.Errorf("%q: got error %v, want %q", tt.text, err, tt.reason)
		}
		if err == nil && string(id) != tt.text {
			t.Errorf("%q: got %q", tt.text, id)
		}
		if errors.Is(err, likes.ErrDots) {
			if err := likes.CheckVideoID([]byte(tt.text)); err != nil {
				t.Errorf("%q: CheckVideoID returns %v, want nil: records with this id are counted", tt.text, err)
			}
		}
	}
}

// The API calls CheckVideoID and CheckAddressableID for each like, so these functions must not allocate.
func TestCheckVideoIDAllocatesNothing(t *testing.T) {
	for _, id := range []string{"93f98662-8907-4f43-bb4c-280501481046", strings.Repeat("é", 64)} {
		text := []byte(id)
		if n := testing.AllocsPerRun(100, func() { _ = likes.CheckVideoID(text); _ = likes.CheckAddressableID(text) }); n != 0 {
			t.Errorf("%q: %v allocations, want 0", id, n)
		}
	}
}
