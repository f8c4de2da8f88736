package record_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"distributed-counter/internal/format/record"
)

// ParseFinal has a fast path for the exact form that processors write. An additional
// space makes it use encoding/json instead. Both ways must have the same result.
func TestParseFinalBothWays(t *testing.T) {
	const usual = `{"type":"1min","video_uid":"cat","count":12,"window_start":"2026-11-22T10:04:00Z","window_end":"2026-11-22T10:05:00Z","late":3,"total":3456,"unlikes":2}`
	for _, change := range []string{
		"", "12=0", "12=007", "12=+12", "12=-12", "12=1.5", "12=1e1", "12=", "12=18446744073709551615", "12=18446744073709551616",
		"3456=-3456", "3456=-0", "3456=-", "3456=03", ",\"unlikes\":2=", "\"unlikes\":2=\"more\":{}", "late=Late",
		"cat=", "cat=Füße-видео-動画", "cat=\\\"quoted\\\\", "cat=\xff", "cat=two\nlines", "cat=\ufffd",
		"10:04:00Z=10:04:00.5Z", "10:04:00Z=10:04:00,5Z", "10:04:00Z=1:04:00Z", "10:04:00Z=11:04:00+01:00", "10:04:00Z=10:06:00Z", "10:04:00Z=noon", "}=", "}=}}", "type=kind", "\"count\":12,=",
	} {
		from, to, _ := strings.Cut(change, "=")
		value := strings.Replace(usual, from, to, 1)
		got, err := record.ParseFinal([]byte(value))
		want, wantErr := record.ParseFinal([]byte(strings.Replace(value, "{", "{ ", 1)))
		if errors.Is(err, record.ErrMalformed) != (wantErr != nil) {
			t.Errorf("%s\nerror %v, want %v", value, err, wantErr)
		}
		if diff := cmp.Diff(want, got); err == nil && diff != "" {
			t.Errorf("%s (-want +got):\n%s", value, diff)
		}
	}
}
