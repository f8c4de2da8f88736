package window_test

import (
	"fmt"
	"runtime"
	"testing"

	"distributed-counter/internal/testing/race"
	"distributed-counter/processor/window"
)

// A counter is full when its videos take about as much memory as its limit, however
// long their ids are.
func TestLimitIsMemory(t *testing.T) {
	race.SkipSlow(t)
	const limit = 20 << 20
	for _, length := range []int{10, 36, 128} {
		t.Run(fmt.Sprintf("ids of %d bytes", length), func(t *testing.T) {
			c := window.NewCounter(window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}})
			c.Limit(limit)
			likes := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: modelIdentity})
			before := heap()
			videos := 0
			for !c.Full() {
				for range 100 {
					if err := likes.Add(likes.Next(), 0, fmt.Appendf(nil, "%0*d", length, videos)); err != nil {
						t.Fatal(err)
					}
					videos++
				}
				for _, b := range likes.Flush(1).Batches[0] {
					if _, err := c.Fold(c.Next(), b); err != nil {
						t.Fatal(err)
					}
				}
			}
			likes = nil //nolint:wastedassign // free the combiner, so that only the counter is measured
			took := heap() - before
			t.Logf("%d videos take %d KiB, the limit is %d KiB", videos, took>>10, limit>>10)
			if took < limit*3/4 || took > limit*11/10 {
				t.Error("the counter is full, but its memory is not within 75 to 110 percent of the limit")
			}
			runtime.KeepAlive(c)
		})
	}
}

// heap returns how many bytes of the heap are in use.
func heap() int {
	runtime.GC()
	var m runtime.MemStats
	runtime.ReadMemStats(&m)
	return int(m.HeapAlloc)
}

// If all likes are published, a counter is not full, even if its limit is lowered.
func TestLimitForgetsIdleVideos(t *testing.T) {
	first := window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}}
	c := window.NewCounter(first)
	combiner := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: modelIdentity})
	const videos = 1000
	for i := range int64(videos) {
		if err := combiner.Add(i, 0, fmt.Appendf(nil, "v%d", i)); err != nil {
			t.Fatal(err)
		}
	}
	if _, err := c.Fold(0, combiner.Flush(1).Batches[0][0]); err != nil {
		t.Fatal(err)
	}
	published := first
	published.Published, published.Replay = 1, 1
	c.Follow(published)
	c.Limit(videos / 8 * window.VideoBytes)
	if c.Full() {
		t.Error("the counter is full, but no video has unpublished likes")
	}
	if c.HasRunning() {
		t.Error("the queue for running counts still holds videos, and keeps them in memory")
	}
}

// After a long outage, the number of readings follows the memory that is missing, and not the number of panes.
func TestManyPanesTakeFewReadings(t *testing.T) {
	const panes, videosEach, shortage = 1000, 20, 8
	combiner := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: modelIdentity, Known: true})
	combiner.Hold(0)
	var log [][]byte
	for i := range int64(panes * videosEach) {
		if err := combiner.Add(i, i/videosEach*modelPane.Milliseconds(), fmt.Appendf(nil, "v%d", i)); err != nil {
			t.Fatal(err)
		}
		if i%500 == 0 {
			log = append(log, combiner.Flush(1).Batches[0]...)
		}
	}
	combiner.Release()
	combiner.AdvanceWatermark((panes + 10) * modelPane.Milliseconds())
	log = append(log, combiner.Flush(1).Batches[0]...)

	c, store := window.NewCounter(window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}}), newShelf()
	c.Limit(panes * videosEach * window.VideoBytes / shortage)
	folds := 0
	for c.Position().Published < panes {
		switch {
		case c.Full() && !c.Pack():
			c = c.Successor()
		case c.Next() < int64(len(log)):
			folds++
			if _, err := c.Fold(c.Next(), log[c.Next()]); err != nil {
				t.Fatal(err)
			}
		default:
			chunk, err := c.Plan(store, 1000)
			if err != nil {
				t.Fatal(err)
			}
			store.put(chunk)
			c.Apply(chunk)
		}
	}
	if len(store.videos) != panes*videosEach || folds > 3*shortage*len(log) {
		t.Errorf("%d videos are published after %d readings, want %d after at most %d", len(store.videos), folds/len(log), panes*videosEach, 3*shortage)
	}
}
