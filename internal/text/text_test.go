package text_test

import (
	"encoding/binary"
	"errors"
	"io"
	"strings"
	"testing"
	"testing/iotest"
	"unicode/utf16"

	"pgregory.net/rapid"

	"distributed-counter/internal/text"
)

func inUTF16(order binary.AppendByteOrder, s string) string {
	var b []byte
	for _, unit := range utf16.Encode([]rune("\ufeff" + s)) {
		b = order.AppendUint16(b, unit)
	}
	return string(b)
}

// Every encoding gives the same text, however the input is cut into reads.
func TestEncodings(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		part := rapid.StringOf(rapid.RuneFrom([]rune("a\r\né猫🐱\ufffd"))).Draw(t, "part")
		want := strings.Repeat(part, rapid.SampledFrom([]int{1, 300}).Draw(t, "times"))
		for _, saved := range []string{want, "\ufeff" + want, inUTF16(binary.LittleEndian, want), inUTF16(binary.BigEndian, want)} {
			for _, cut := range []func(io.Reader) io.Reader{iotest.OneByteReader, iotest.HalfReader, iotest.DataErrReader} {
				if got, err := io.ReadAll(text.NewReader(cut(strings.NewReader(saved)))); err != nil || string(got) != want {
					t.Fatalf("%q: %q, %v; want %q", saved, got, err, want)
				}
			}
		}
	})
}

// Whoever reads an id from the text refuses that character.
func TestHalfOfACharacterInUTF16(t *testing.T) {
	for saved, want := range map[string]string{
		"\xff\xfe\n\x00a": "\n\ufffd", "\xff\xfe\x3d\xd8a\x00": "\ufffda", "\xfe\xff\xd8\x3d": "\ufffd",
	} {
		if got, err := io.ReadAll(text.NewReader(strings.NewReader(saved))); string(got) != want || err != nil {
			t.Errorf("%q: %q, %v; want %q", saved, got, err, want)
		}
	}
}

func TestWhatIsNotText(t *testing.T) {
	for _, tc := range []struct {
		saved, before string
		line          int
		cause         string
	}{
		{"a\r\nb\ncaf\xe9 au lait", "a\r\nb\ncaf", 3, "0xE9 is not UTF-8"},
		{strings.Repeat("a\n", 5000) + "\xe7\x8c", strings.Repeat("a\n", 5000), 5001, "0xE7"},
		{"\xed\xa0\xbd", "", 1, "0xED"},
		{"a\x00b\x00", "a", 1, "UTF-16 without a byte order mark"},
		{"\xff\xfe\x00\x00a\x00\x00\x00", "", 1, "UTF-32"},
	} {
		got, err := io.ReadAll(text.NewReader(strings.NewReader(tc.saved)))
		var bad *text.Error
		if string(got) != tc.before || !errors.As(err, &bad) || bad.Line != tc.line || !strings.Contains(bad.Cause, tc.cause) {
			t.Errorf("%.20q: %.20q, %v; want %.20q, then line %d: %s", tc.saved, got, err, tc.before, tc.line, tc.cause)
		}
	}
}

func TestErrorOfTheSource(t *testing.T) {
	broken := io.MultiReader(strings.NewReader("some text\xe7"), iotest.ErrReader(io.ErrClosedPipe))
	if _, err := io.ReadAll(text.NewReader(broken)); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("%v, want the error of the source", err)
	}
}
