package likes_test

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"
	"time"

	"distributed-counter/likes"
)

// FuzzDecoder checks that a decoder returns the same results as encoding/json, whatever
// the decoder has read before.
func FuzzDecoder(f *testing.F) {
	files, err := filepath.Glob("testdata/*.json")
	if err != nil || len(files) == 0 {
		f.Fatalf("no golden records: %v", err)
	}
	final, live := exampleFinal(), exampleLive()
	for _, file := range files {
		value, err := os.ReadFile(file)
		if err != nil {
			f.Fatal(err)
		}
		value = bytes.TrimSpace(value)
		for _, change := range [][2]string{
			{"", ""}, {"}", " }"}, {`":`, `" :`}, {"video", "VIDEO"}, {`,"late":`, `,"unlikes":`},
			{"3456", "-1"}, {"3456", "01"}, {"3456", "-0"}, {"3456", "1e1"}, {"3456", "9223372036854775808"},
			{"12", "18446744073709551615"}, {"12", "-1"}, {"12", ""}, {"12", "null"}, {"Z", "+01:00"}, {"Z", ""},
			{"93f9", `\u0061`}, {"93f9", "\xff"}, {"93f9", "\x01"}, {"93f9", "é👍"}, {"1min", "2min"}, {`"1min"`, "null"},
		} {
			f.Add(bytes.Replace(value, []byte(change[0]), []byte(change[1]), 1))
		}
	}
	f.Fuzz(func(t *testing.T, value []byte) {
		var fresh, used likes.Decoder
		if _, err := used.Final(final.Append(nil)); err != nil {
			t.Fatal(err)
		}
		if _, err := used.RunningCounts(live.Append(nil)); err != nil {
			t.Fatal(err)
		}
		wantFinal, finalErr := likes.ParseFinal(value)
		wantLive, liveErr := likes.ParseRunningCounts(value)
		for range 2 {
			for _, d := range []*likes.Decoder{&fresh, &used} {
				if got, err := d.Final(value); (err == nil) != (finalErr == nil) || !sameFinal(got, wantFinal) {
					t.Errorf("%q:\n got %+v, %v\nwant %+v, %v", value, got, err, wantFinal, finalErr)
				}
				if got, err := d.RunningCounts(value); (err == nil) != (liveErr == nil) || !sameCounts(got, wantLive) {
					t.Errorf("%q:\n got %+v, %v\nwant %+v, %v", value, got, err, wantLive, liveErr)
				}
			}
		}
	})
}

// sameFinal compares two final counts like ==, but ignores the pointers to their time zones.
func sameFinal(a, b likes.Final) bool {
	return sameTime(&a.Start, &b.Start) && sameTime(&a.End, &b.End) && a == b
}

func sameCounts(a, b likes.RunningCounts) bool {
	same := sameTime(&a.AsOf, &b.AsOf)
	for i := range a.Windows {
		w, v := &a.Windows[i], &b.Windows[i]
		same = same && sameTime(&w.Start, &v.Start) && sameTime(&w.End, &v.End)
	}
	return same && a == b
}

// sameTime reports whether two times have the same text. It sets *a to *b, so that a
// later comparison with == does not find a difference between their time zones.
func sameTime(a, b *time.Time) bool {
	same := a.Format(time.RFC3339Nano) == b.Format(time.RFC3339Nano)
	*a = *b
	return same
}

// What an encoder writes is parsed without encoding/json, so the video id is the only
// allocation.
func TestDecoderAllocatesOnlyTheID(t *testing.T) {
	final, live := exampleFinal(), exampleLive()
	final.Unlikes, final.Total = 4, -2
	live.Windows[1].Late, live.Windows[2].Unlikes = 5, 6
	for _, id := range []likes.VideoID{final.Video, "é👍 with a text that is longer than 32 bytes"} {
		final.Video, live.Video = id, id
		finalValue, liveValue := final.Append(nil), live.Append(nil)
		var d likes.Decoder
		for kind, parse := range map[string]func() error{
			"final":   func() error { _, err := d.Final(finalValue); return err },
			"running": func() error { _, err := d.RunningCounts(liveValue); return err },
		} {
			if n := testing.AllocsPerRun(100, func() {
				if err := parse(); err != nil {
					t.Error(err)
				}
			}); n != 1 {
				t.Errorf("%s counts of %s: %v allocations, want 1", kind, id, n)
			}
		}
	}
}

// BenchmarkDecoder compares a decoder with encoding/json.
func BenchmarkDecoder(b *testing.B) {
	live := exampleLive()
	value := live.Append(nil)
	var d likes.Decoder
	for name, parse := range map[string]func([]byte) (likes.RunningCounts, error){
		"decoder": d.RunningCounts, "json": likes.ParseRunningCounts,
	} {
		b.Run(name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				if _, err := parse(value); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}
