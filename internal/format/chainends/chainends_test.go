package chainends

import (
	"slices"
	"testing"
)

const version1 = "\x01\x00\x07\xac\x02"

func TestRecordedLags(t *testing.T) {
	want := []int64{0, 7, 300}
	if got := Append(nil, want); string(got) != version1 {
		t.Errorf("encoded as %q", got)
	}
	if got := Parse([]byte(version1), 3, 300); !slices.Equal(got, want) {
		t.Errorf("parsed as %v", got)
	}
	for name, got := range map[string][]int64{
		"a request to resume":      Parse(nil, 3, 300),
		"a later version":          Parse([]byte("\x02"+version1[1:]), 3, 300),
		"fewer partitions":         Parse([]byte(version1), 2, 300),
		"more partitions":          Parse([]byte(version1), 4, 300),
		"before the chain's start": Parse([]byte(version1), 3, 299),
	} {
		if got != nil {
			t.Errorf("%s: parsed as %v", name, got)
		}
	}
}

func FuzzParse(f *testing.F) {
	f.Add([]byte(version1))
	f.Fuzz(func(t *testing.T, value []byte) {
		lags := Parse(value, 3, 1000)
		if lags != nil && (slices.Min(lags) < 0 || !slices.Equal(Parse(Append(nil, lags), 3, 1000), lags)) {
			t.Errorf("parsed as %v", lags)
		}
	})
}
