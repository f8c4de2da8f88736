package window_test

import (
	"fmt"
	"runtime"
	"testing"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// In a backlog, a pane may have few likes and still allocate an entry
// for every known video. The combiner reports that it is full
// before these entries take more memory than is allowed for its sums.
func TestQuietPanesTakeNoMoreMemory(t *testing.T) {
	const sums, sumBytes = 10_000, 160 // a processor budgets sumBytes of memory for each sum
	c := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1, MaxSums: sums}, window.IngestionPosition{Identity: modelIdentity})
	like := func(pane int64, video int) {
		if err := c.Add(c.Next(), pane*modelPane.Milliseconds(), fmt.Appendf(nil, "v%d", video)); err != nil {
			t.Fatal(err)
		}
	}
	for i := range sums - 1 {
		like(0, i)
	}
	c.Flush(1)
	before := heap()
	panes := int64(0)
	for ; !c.Full(); panes++ {
		like(panes, sums-2)
	}
	if took := heap() - before; took > sums*sumBytes {
		t.Errorf("%d panes, each with one like, take %d KiB, want at most %d", panes, took>>10, sums*sumBytes>>10)
	}
	runtime.KeepAlive(c)
}

// A combiner that resumes (see window.Resume) skips the likes that a repartition partition already has.
// Skipped likes add no sums, but their videos take memory, so they must still make the combiner full.
func TestSkippedVideosAreBounded(t *testing.T) {
	const sums = 100
	have := []window.IngestionProgress{{}, {Known: true, Next: 1 << 20, Origin: window.Origin{Topic: modelIdentity.From}}}
	pos, resume, _ := window.Resume(modelIdentity, have, 0, 0)
	c := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 2, MaxSums: sums, Resume: resume}, pos)
	for skipped, i := 0, 0; !c.Full(); i++ {
		video := fmt.Appendf(nil, "v%d", i)
		if likes.Partition(video, 2) == 0 {
			continue
		}
		if err := c.Add(c.Next(), 0, video); err != nil {
			t.Fatal(err)
		}
		if skipped++; skipped > 2*sums {
			t.Fatalf("the combiner is not full after it has skipped %d videos", skipped)
		}
	}
	if c.Flush(1); c.Full() {
		t.Error("the combiner is still full after a flush")
	}
}
