//go:build checkloans

package window_test

import (
	"testing"

	"distributed-counter/processor/window"
)

func TestIDsAreOverwrittenWhenTheirLoanEnds(t *testing.T) {
	c := window.NewCounter(window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}})
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: modelIdentity})
	like := func(at int64) {
		if err := s.Add(s.Next(), at, []byte("cat")); err != nil {
			t.Fatal(err)
		}
		if _, err := c.Fold(c.Next(), s.Flush(1).Batches[0][0]); err != nil {
			t.Fatal(err)
		}
	}
	like(1)
	running, err := c.TakeRunning(newShelf(), 1)
	if err != nil || running[0].ID != "cat" {
		t.Fatalf("got %v, %v", running, err)
	}
	like(3_600_000)
	if running[0].ID == "cat" {
		t.Error("the id of running counts outlasts Fold")
	}

	chunk, err := c.Plan(newShelf(), 100)
	if err != nil || chunk.Panes[0].Finals[0].ID != "cat" {
		t.Fatalf("got %v, %v", chunk, err)
	}
	finals := chunk.Panes[0].Finals
	id := finals[0].ID
	c.Apply(chunk)
	if id == "cat" || finals[0].Total != 0 {
		t.Errorf("the id %q or the final count %v outlasts Apply", id, finals[0])
	}
}
