package window_test

import (
	"runtime"
	"testing"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// One ingestion partition is far behind another, so very many panes are open. Plan must not look at every open pane for
// each chunk.
func TestPlanDoesNotGrowWithOpenPanes(t *testing.T) {
	const panes, published = 50_000, 100
	c := window.NewCounter(window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}})
	minute := modelIdentity.Pane.Milliseconds()
	fold := func(s *window.Combiner) {
		t.Helper()
		for _, b := range s.Flush(2).Batches[0] {
			if _, err := c.Fold(c.Next(), b); err != nil {
				t.Fatal(err)
			}
		}
	}
	ahead := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: modelIdentity})
	behind := window.NewCombiner(window.CombinerConfig{IngestionPartition: 1, RepartitionPartitions: 1}, window.IngestionPosition{Identity: modelIdentity})
	for p := range int64(panes) {
		if err := ahead.Add(ahead.Next(), p*minute, []byte("cat")); err != nil {
			t.Fatal(err)
		}
		fold(ahead)
	}
	behind.AdvanceWatermark(published * minute)
	fold(behind)
	if due := c.DuePanes(); due != published {
		t.Fatalf("%d panes are due, want %d", due, published)
	}
	table := newShelf()
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	for p := range likes.Pane(published) {
		chunk, err := c.Plan(table, 1)
		if err != nil || chunk == nil || len(chunk.Panes) != 1 || chunk.Panes[0].Pane != p {
			t.Fatalf("chunk %+v, %v, want a chunk with only pane %d", chunk, err, p)
		}
		table.put(chunk)
		c.Apply(chunk)
	}
	runtime.ReadMemStats(&after)
	if each := (after.TotalAlloc - before.TotalAlloc) / published; each > 8*panes/2 {
		t.Errorf("%d bytes are allocated per chunk while %d panes are open, want at most %d", each, panes, 8*panes/2)
	}
}

// Very many panes are due at once, and a video has likes in each. Plan computes the video's
// state in each pane from its state in the previous pane, without adding up all panes again.
func TestPlanDoesNotGrowWithDuePanes(t *testing.T) {
	const panes = 2000
	c := window.NewCounter(window.Position{
		Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never},
	})
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1},
		window.IngestionPosition{Identity: modelIdentity})
	minute := modelIdentity.Pane.Milliseconds()
	for p := range int64(panes) {
		// The test uses unlikes, because Plan allocates memory whenever it adds a count that has unlikes. So the
		// allocated bytes show how many additions Plan makes.
		if err := s.AddLikes(s.Next(), p*minute, []byte("cat"), &likes.Headers{Count: -1}); err != nil {
			t.Fatal(err)
		}
	}
	s.AdvanceWatermark(panes * minute)
	for _, b := range s.Flush(1).Batches[0] {
		if _, err := c.Fold(c.Next(), b); err != nil {
			t.Fatal(err)
		}
	}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	chunk, err := c.Plan(newShelf(), 10*panes)
	runtime.ReadMemStats(&after)
	if err != nil || len(chunk.Panes) != panes {
		t.Fatalf("got %+v, %v, want a chunk of %d panes", chunk, err, panes)
	}
	if each := (after.TotalAlloc - before.TotalAlloc) / panes; each > 16<<10 {
		t.Errorf("Plan allocates %d bytes per pane while %d panes are due, want at most %d", each, panes, 16<<10)
	}
}
