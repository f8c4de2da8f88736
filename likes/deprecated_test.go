package likes

import (
	"errors"
	"strings"
	"testing"
)

func TestDeprecatedNames(t *testing.T) {
	for text, want := range map[string]error{
		"cat": nil, "..": nil, "": ErrEmpty, strings.Repeat("x", MaxVideoID+1): ErrTooLong, "\xff": ErrNotUTF8, "a\n": ErrControl,
	} {
		if id, err := ParseVideoID([]byte(text)); !errors.Is(err, want) || err == nil && string(id) != text {
			t.Errorf("ParseVideoID(%q) = %q, %v; want the error %v", text, id, err, want)
		}
	}
	want := Live{Video: "cat", Total: 7, Windows: [len(Windows)]Running{{Count: 2}}}
	got, err := ParseLive(new(Encoder).Live(nil, &want))
	if err != nil || got.Video != "cat" || got.Total != 7 || got.Windows[0].Count != 2 {
		t.Errorf("%+v is read as %+v, %v", want, got, err)
	}
}
