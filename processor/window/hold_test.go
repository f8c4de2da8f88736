package window_test

import (
	"testing"

	"distributed-counter/processor/window"
)

func heldCombiner() *window.Combiner {
	c := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1},
		window.IngestionPosition{Identity: modelIdentity, Known: true})
	c.Hold(0)
	return c
}

// The position carries the held watermark too, so that a successor goes on with the hold.
func TestHeldWatermark(t *testing.T) {
	c, pane := heldCombiner(), modelPane.Milliseconds()
	commit := func(what string, want int64) {
		t.Helper()
		if !c.Due() || !c.Dirty() {
			t.Fatalf("%s: no commit is due", what)
		}
		written := c.FlushSparse(1)
		batch, err := window.ParseBatch(written.Batches[0][0])
		if err != nil || batch.Watermark != want || written.Position.Watermark != want || written.Position.Newest != 9*pane {
			t.Fatalf("%s: the batch has the watermark %d (%v), and the position is %+v; want %d", what, batch.Watermark, err, written.Position, want)
		}
		if c.Due() || c.Dirty() {
			t.Fatalf("%s: another commit is due", what)
		}
	}
	if err := c.Add(0, 9*pane, []byte("cat")); err != nil {
		t.Fatal(err)
	}
	commit("a like", 0)
	c.AdvanceWatermark(10 * pane)
	commit("the clock ends a pane", 0)
	if c.Hold(1); c.Due() {
		t.Error("a commit is due for a watermark that has ended no pane")
	}
	c.Hold(3 * pane)
	commit("a higher limit", 3*pane)
	c.Release()
	commit("the release", 10*pane)
}
