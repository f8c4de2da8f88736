package feed

import (
	"testing"
	"time"

	"distributed-counter/likes"
)

// Erasing a video deletes its likes up to a given instant. If a window ends after that instant, its final count
// is published after the erasure and contains only newer likes. So this count stays in the history, even if the
// feed reads the tombstone after the count.
func TestHistoryKeepsWhatCameAfterAnErasure(t *testing.T) {
	const fiveMinutes = 1 // an index of likes.Windows
	h := history{bound: 1 << 20, pane: time.Minute}
	h.clear()
	start := time.UnixMilli(0)
	end := start.Add(5 * time.Minute)
	if err := h.add(fiveMinutes, &likes.Final{Video: "cat", Count: 1, Start: start, End: end}); err != nil {
		t.Fatal(err)
	}
	for _, tc := range []struct {
		until time.Time
		want  int
	}{{end.Add(-time.Minute), 1}, {end, 0}} {
		if err := h.erase("cat", tc.until); err != nil {
			t.Fatal(err)
		}
		n := 0
		if err := h.read(fiveMinutes, "cat", 0, 1, func(int64, closedCount) { n++ }); err != nil || n != tc.want {
			t.Errorf("%d counts after an erasure up to %v (%v), want %d", n, tc.until.UTC(), err, tc.want)
		}
	}
}

// The final counts of windows that end after an erasure stay unchanged, even if the
// feed reads the tombstone of the running counts after these final counts.
func TestTombstoneLeavesNewerCounts(t *testing.T) {
	start := time.UnixMilli(0).UTC()
	end := start.Add(time.Minute)
	newer := likes.Final{Type: "1min", Video: "cat", Count: 5, Start: start, End: end, Late: 1, Total: 3, Unlikes: 2}
	v := new(values)
	v.setFinal(0, &newer)
	for _, running := range []bool{true, false} {
		v.erase(end.Add(-time.Second), running)
		if got := v.video("cat").Finals[0]; got != newer {
			t.Errorf("got %+v, want %+v", got, newer)
		}
	}
}
