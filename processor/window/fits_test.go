package window_test

import (
	"testing"
	"time"

	"distributed-counter/processor/window"
)

// A standby's counter fits a position only if it has folded the same records as the task that wrote the position.
func TestCounterFitsAPosition(t *testing.T) {
	first := window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}}
	// folded returns a counter that has folded two records: the given number of likes in pane 0, and one like in pane 1.
	folded := func(early int64) *window.Counter {
		c := window.NewCounter(first)
		combiner := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1},
			window.IngestionPosition{Identity: modelIdentity})
		next := int64(0)
		for record, n := range []int64{early, 1} {
			for range n {
				if err := combiner.Add(next, int64(record)*modelIdentity.Pane.Milliseconds(), []byte("cat")); err != nil {
					t.Fatal(err)
				}
				next++
			}
			if _, err := c.Fold(int64(record), combiner.Flush(1).Batches[0][0]); err != nil {
				t.Fatal(err)
			}
		}
		return c
	}
	chunk, err := folded(3).Plan(newShelf(), 100)
	if err != nil || chunk == nil {
		t.Fatalf("the active task has planned %v, error %v; want a chunk", chunk, err)
	}
	published, otherPanes, followed := chunk.Position, chunk.Position, folded(3)
	otherPanes.Pane += time.Second
	followed.Follow(published)
	for _, tc := range []struct {
		name    string
		standby *window.Counter
		pos     window.Position
		want    bool
	}{
		{"the same records", folded(3), published, true},
		{"nothing is published yet", folded(3), first, true},
		{"the position is already followed", followed, published, true},
		{"other records at the same offsets", folded(2), published, false},
		{"nothing is folded yet", window.NewCounter(first), published, false},
		{"the position goes back", followed, first, false},
		{"another identity", folded(3), otherPanes, false},
	} {
		if got := tc.standby.Fits(&tc.pos); got != tc.want {
			t.Errorf("%s: Fits returned %v, want %v", tc.name, got, tc.want)
		}
	}
}
