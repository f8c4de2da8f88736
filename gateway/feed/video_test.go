package feed

import (
	"testing"
	"time"

	"distributed-counter/likes"
)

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
