package window_test

import (
	"errors"
	"testing"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// A task was killed between sparse commits, so the chain of one partition lags. If that partition has also lost its
// last batch, a resize must refuse, or the batch's like would be gone.
func TestLevelHidesNoLostBatch(t *testing.T) {
	const partitions = 2
	var videos [partitions][]byte
	for id := byte('a'); videos[0] == nil || videos[1] == nil; id++ {
		videos[likes.Partition([]byte{id}, partitions)] = []byte{id}
	}
	task := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: partitions},
		window.IngestionPosition{Identity: modelIdentity, Epoch: window.NoEpoch})
	var logs [partitions][][]byte
	for offset, owner := range []int{0, 0, 1, 1} {
		if err := task.Add(int64(offset), 5*modelPane.Milliseconds(), videos[owner]); err != nil {
			t.Fatal(err)
		}
		for q, batches := range task.FlushSparse(1).Batches {
			for _, batch := range batches {
				logs[q] = append(logs[q], append([]byte(nil), batch...))
			}
		}
	}
	resize := func(logs ...[][]byte) error {
		var all []*window.Unpublished
		for _, log := range logs {
			first := window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}}
			u := window.NewUnpublished(first)
			for offset, batch := range log {
				if err := u.Fold(int64(offset), batch); err != nil {
					t.Fatal(err)
				}
			}
			all = append(all, u)
		}
		window.Level(all, 0, task.Position(), task.Lags())
		positions := []window.IngestionPosition{task.Position()}
		_, err := window.Resize(all, positions, 3, modelIdentity, window.TopicID{9}, 1<<20)
		return err
	}
	if err := resize(logs[0], logs[1]); err != nil || task.Lags() == nil {
		t.Fatalf("with all batches: got %v and the lags %v, want a resize of chains that lag", err, task.Lags())
	}
	if err := resize(logs[0][:len(logs[0])-1], logs[1]); !errors.Is(err, window.ErrUnsettled) {
		t.Errorf("without the last batch of the chain that lags: got %v, want ErrUnsettled", err)
	}
	if err := resize(logs[0], logs[1][:len(logs[1])-1]); !errors.Is(err, window.ErrUnsettled) {
		t.Errorf("without the last batch of the other chain: got %v, want ErrUnsettled", err)
	}
}
