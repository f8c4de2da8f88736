package window_test

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"distributed-counter/likes"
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

// The estimate covers what a counter really needs, shrinks as panes close, and ignores likes that add no count.
func TestHeldBytesCoverTheCounter(t *testing.T) {
	pane := modelPane.Milliseconds()
	for seed := range uint64(30) {
		rng := rand.New(rand.NewPCG(seed, 0))
		c := heldCombiner()
		counter := window.NewCounter(window.Position{Identity: modelIdentity, Published: likes.Never, At: window.Progress{Frontier: likes.Never}})
		empty, videos, panes, prefix := counter.Memory(), 1+rng.IntN(3000), 1+rng.Int64N(60), strings.Repeat("v", rng.IntN(60))
		for offset := range int64(20) {
			for range rng.IntN(500) {
				h := likes.Headers{Kind: likes.Kind(rng.IntN(2))}
				if err := c.AddLikes(c.Next(), rng.Int64N(panes)*pane, fmt.Append(nil, prefix, rng.IntN(videos)), &h); err != nil {
					t.Fatal(err)
				}
			}
			batches := c.Flush(1).Batches[0]
			for i, b := range batches {
				if _, err := counter.Fold(100*offset+int64(i), b); err != nil {
					t.Fatal(err)
				}
			}
			if need := counter.Memory() - empty; c.HeldBytes() < need {
				t.Fatalf("seed %d: the estimate is %d bytes, but the counter needs %d", seed, c.HeldBytes(), need)
			}
		}
		var again [2]int
		for i := range again {
			if err := c.Add(c.Next(), panes*pane, []byte("cat")); err != nil {
				t.Fatal(err)
			}
			c.Flush(1)
			again[i] = c.HeldBytes()
		}
		c.AdvanceWatermark((panes + 1) * pane)
		c.Hold((panes + 1) * pane)
		if c.Flush(1); again[0] != again[1] || c.HeldBytes() != 0 {
			t.Fatalf("seed %d: the same count twice takes %v bytes, and no open pane %d", seed, again, c.HeldBytes())
		}
	}
}
