package likes_test

import (
	"errors"
	"strconv"
	"strings"
	"testing"

	"distributed-counter/likes"
)

func TestHeaders(t *testing.T) {
	type header struct{ name, value string }
	key, count := likes.KeyHeader, likes.CountHeader
	for _, tt := range []struct {
		name    string
		headers []header
		key     string
		likes   int64
		err     error
	}{
		{"no headers", nil, "", 1, nil},
		{"only headers with other names",
			[]header{{"Count", "x"}, {"traceparent", "\xff"}, {"", ""}, {"Idempotency-Key", ""}}, "", 1, nil},
		{"key", []header{{key, "k1"}}, "k1", 1, nil},
		{"key of one space", []header{{key, " "}}, " ", 1, nil},
		{"first and last printable character", []header{{key, " ~"}}, " ~", 1, nil},
		{"longest key", []header{{key, strings.Repeat("k", 64)}}, strings.Repeat("k", 64), 1, nil},
		{"key and count", []header{{count, "12"}, {key, "k"}}, "k", 12, nil},
		{"count of -1", []header{{count, "-1"}}, "", -1, nil},
		{"greatest count", []header{{count, "1000000"}}, "", 1_000_000, nil},
		{"least count", []header{{count, "-1000000"}}, "", -1_000_000, nil},

		{"empty key", []header{{key, ""}}, "", 0, likes.ErrKey},
		{"key of 65 bytes", []header{{key, strings.Repeat("k", 65)}}, "", 0, likes.ErrKey},
		{"control character in key", []header{{key, "a\n"}}, "", 0, likes.ErrKey},
		{"DEL character in key", []header{{key, "\x7f"}}, "", 0, likes.ErrKey},
		{"key beyond ASCII", []header{{key, "é"}}, "", 0, likes.ErrKey},
		{"two keys", []header{{key, "a"}, {key, "b"}}, "", 0, likes.ErrDuplicate},
		{"the same key twice", []header{{key, "a"}, {key, "a"}}, "", 0, likes.ErrDuplicate},
		{"two counts", []header{{count, "1"}, {count, "1"}}, "", 0, likes.ErrDuplicate},
		{"count of 0", []header{{count, "0"}}, "", 0, likes.ErrCount},
		{"empty count", []header{{count, ""}}, "", 0, likes.ErrCount},
		{"count of a million and one", []header{{count, "1000001"}}, "", 0, likes.ErrCount},
		{"count of minus a million and one", []header{{count, "-1000001"}}, "", 0, likes.ErrCount},
		{"count in words", []header{{count, "many"}}, "", 0, likes.ErrCount},
		{"count that is not UTF-8", []header{{count, "\xff"}}, "", 0, likes.ErrCount},
		{"count with a plus sign", []header{{count, "+1"}}, "", 0, likes.ErrCount},
		{"count of a minus sign alone", []header{{count, "-"}}, "", 0, likes.ErrCount},
		{"count with two minus signs", []header{{count, "--1"}}, "", 0, likes.ErrCount},
		{"count with a leading zero", []header{{count, "01"}}, "", 0, likes.ErrCount},
		{"count of minus zero", []header{{count, "-0"}}, "", 0, likes.ErrCount},
		{"count after a space", []header{{count, " 1"}}, "", 0, likes.ErrCount},
		{"count with a fraction", []header{{count, "1.0"}}, "", 0, likes.ErrCount},
		{"count with more digits than an int64 holds", []header{{count, strings.Repeat("9", 30)}}, "", 0, likes.ErrCount},
		{"count that is a megabyte long", []header{{count, strings.Repeat("1", 1<<20)}}, "", 0, likes.ErrCount},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var h likes.Headers
			var err error
			for _, x := range tt.headers {
				if err == nil {
					err = h.Add(x.name, []byte(x.value))
				}
			}
			if !errors.Is(err, tt.err) || (err == nil) != (tt.err == nil) {
				t.Fatalf("got error %v, want %v", err, tt.err)
			}
			if err != nil {
				if len(err.Error()) > 200 {
					t.Errorf("the error has %d bytes, want at most 200: it must not quote a long value",
						len(err.Error()))
				}
				return
			}
			if string(h.Key) != tt.key || (h.Key == nil) != (tt.key == "") || h.Likes() != tt.likes {
				t.Errorf("got key %q, %d likes; want %q, %d", h.Key, h.Likes(), tt.key, tt.likes)
			}
		})
	}
}

// Keys are checked eight bytes at a time. A bad byte must be found wherever it is.
func TestCheckKeyEveryByte(t *testing.T) {
	for length := 1; length <= 20; length++ {
		for at := range length {
			for b := range 256 {
				text := []byte(strings.Repeat("~", length))
				text[at] = byte(b)
				if good := b >= ' ' && b <= '~'; good != (likes.CheckKey(text) == nil) {
					t.Fatalf("%q: got error %v", text, likes.CheckKey(text))
				}
			}
		}
	}
}

// ParseCount accepts only the form that strconv writes.
func FuzzParseCount(f *testing.F) {
	for _, s := range []string{"1", "-1", "0", "1000000", "1000001", "-01", "+7"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, text []byte) {
		n, err := likes.ParseCount(text)
		want, parseErr := strconv.ParseInt(string(text), 10, 64)
		good := parseErr == nil && want != 0 && -likes.MaxCount <= want && want <= likes.MaxCount && strconv.FormatInt(want, 10) == string(text)
		if good != (err == nil) || good && n != want {
			t.Errorf("%q: got %d, %v; want %d, accepted: %v", text, n, err, want, good)
		}
	})
}

// Headers are parsed for every like, so parsing must not allocate.
func TestHeadersAllocateNothing(t *testing.T) {
	key, count := []byte("5f2b0f5e-0a8e-4d0c-8a36-3b2f0e6d9a11"), []byte("-12")
	if n := testing.AllocsPerRun(100, func() {
		var h likes.Headers
		_ = h.Add(likes.KeyHeader, key)
		_ = h.Add(likes.CountHeader, count)
	}); n != 0 {
		t.Errorf("%v allocations, want 0", n)
	}
}
