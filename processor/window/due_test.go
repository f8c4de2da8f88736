package window_test

import (
	"slices"
	"testing"
	"time"

	"distributed-counter/processor/window"
)

func TestIdleCombinerIsDueWhenAPaneOrAMinuteEnds(t *testing.T) {
	for pane, want := range map[time.Duration][]int64{
		45 * time.Second: {10, 50, 95, 140, 185},
		time.Minute:      {10, 65, 125, 185},
		90 * time.Second: {10, 65, 95, 125, 185},
		time.Hour:        {10, 65, 125, 185},
	} {
		c := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1, Grace: 5 * time.Second},
			window.IngestionPosition{Pane: pane})
		var got []int64
		for second := int64(10); second < 200; second++ {
			if c.AdvanceWatermark(second * 1000); c.Due() {
				got = append(got, second)
				c.Flush(1)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("panes of %v: commits in the seconds %v, want %v", pane, got, want)
		}
		if c.Skip(0); !c.Due() {
			t.Errorf("panes of %v: a record does not make a commit due", pane)
		}
	}
}
