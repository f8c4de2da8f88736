package window_test

import (
	"testing"

	"distributed-counter/processor/window"
)

// The ingestion topic is created again with fewer partitions. The partitions that are gone
// hold back the frontier only until each partition of the new topic has sent a batch. When a
// topic gains partitions, a task may report the old, smaller number of partitions for a
// while. A batch from such a task must not mark the new partitions as gone.
func TestIngestionPartitionsGone(t *testing.T) {
	first := window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}}
	counter, unpublished := window.NewCounter(first), window.NewUnpublished(first)
	tasks := make([]*window.Combiner, 3)
	for i := range tasks {
		tasks[i] = window.NewCombiner(window.CombinerConfig{IngestionPartition: i, RepartitionPartitions: 1},
			window.IngestionPosition{Identity: modelIdentity, Epoch: window.NoEpoch})
	}
	report := func(task int, pane int64, of int) {
		t.Helper()
		tasks[task].AdvanceWatermark(pane * modelPane.Milliseconds())
		batch := tasks[task].Flush(of).Batches[0][0]
		if _, err := counter.Fold(counter.Next(), batch); err != nil {
			t.Fatal(err)
		}
		if err := unpublished.Fold(counter.Next()-1, batch); err != nil {
			t.Fatal(err)
		}
	}
	want := func(pane int64, of int) {
		t.Helper()
		if f, n := counter.Frontier(), counter.IngestionPartitions(); int64(f) != pane || n != of {
			t.Errorf("got frontier %d and %d ingestion partitions, want %d and %d", f, n, pane, of)
		}
	}
	report(0, 5, 3)
	report(1, 5, 3)
	report(2, 4, 3)
	want(4, 3)
	report(0, 6, 2) // as if this task did not know the third partition yet
	report(1, 6, 2)
	want(4, 3)
	for i := range 2 {
		tasks[i].Move(window.TopicID{9}, 0, window.NoEpoch)
	}
	report(0, 7, 2)
	want(4, 3)
	report(1, 8, 2)
	want(7, 2)
	positions := []window.IngestionPosition{tasks[0].Position(), tasks[1].Position(), tasks[2].Position()}
	if _, err := window.Resize([]*window.Unpublished{unpublished}, positions, 2, modelIdentity, window.TopicID{}, window.MaxBatch); err != nil {
		t.Errorf("resize: %v", err)
	}
	report(0, 9, 3) // the topic has grown again
	want(7, 3)
	report(1, 9, 2)
	want(7, 3)
	tasks[2].Move(window.TopicID{9}, 0, window.NoEpoch)
	report(2, 9, 3)
	want(9, 3)
	// The topic is created again. The third task notices first, and the other tasks still report
	// only two partitions. The batches of those two tasks name a different ingestion topic than the batch of the
	// third task. So the counter wrongly concludes that the third partition is gone.
	tasks[2].Move(window.TopicID{10}, 0, window.NoEpoch)
	report(2, 10, 3)
	report(0, 11, 2)
	want(9, 2)
	report(2, 11, 3) // the chain of the third partition goes on
	want(9, 3)
}
