package audit

import (
	"fmt"
	"maps"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"
)

// A key is forgotten if it shares its slice with the newest key that does not fit, or is older.
func TestKeyLimit(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		most, r := rapid.IntRange(1, 8).Draw(t, "most"), keyedRecount(1000)
		r.keys[0].limit = newKeyLimit(most, r.window)
		seen, newest, clock, slice := map[string]int64{}, int64(0), time.Duration(0), r.window/keySlices
		for i := range 100 {
			clock += time.Duration(rapid.IntRange(0, 200_000).Draw(t, "pause")) * time.Millisecond
			late := time.Duration(rapid.IntRange(0, 700_000).Draw(t, "late")) * time.Millisecond
			key := fmt.Sprint(rapid.IntRange(0, 12).Draw(t, "key"))
			like := keyed(0, clock-late, "cat", key)
			at, known := seen[key]
			want := known && at >= newest-r.window
			if times := slices.Sorted(maps.Values(seen)); len(times) > most {
				want = want && at/slice > times[len(times)-1-most]/slice
			}
			if got := r.repeats(like, 1); got != want {
				t.Fatalf("like %d is a repeat: %v, want %v", i, got, want)
			}
			seen[key], newest = max(at, like.Timestamp.UnixMilli()), max(newest, like.Timestamp.UnixMilli())
		}
	})
}
