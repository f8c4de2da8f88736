package window_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"runtime"
	"slices"
	"testing"
	"time"

	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// A commit has one delta for each video and pane, with the panes in ascending order, however the likes were ordered.
// The videos are known from earlier commits, or were forgotten in between.
func TestOneDeltaPerVideoAndPane(t *testing.T) {
	type key struct {
		pane  likes.Pane
		video string
	}
	rng := rand.New(rand.NewPCG(1, 2))
	c := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1, MaxSums: 60}, window.IngestionPosition{Identity: modelIdentity})
	for commit := range 500 {
		want := make(map[key]window.Count)
		panes, videos := 1+rng.IntN(5), 1+rng.IntN(80)
		for n := 1 + rng.IntN(200); n > 0 && !c.Full(); n-- {
			k := key{likes.Pane(rng.IntN(panes)), fmt.Sprint("v", rng.IntN(videos))}
			if err := c.Add(c.Next(), int64(k.pane)*modelPane.Milliseconds(), []byte(k.video)); err != nil {
				t.Fatal(err)
			}
			want[k] = window.Count{Likes: want[k].Likes + 1}
		}
		batch, err := window.ParseBatch(c.Flush(1).Batches[0][0])
		if err != nil {
			t.Fatal(err)
		}
		pane := likes.Never
		for d := range batch.Deltas() {
			k := key{d.Pane, string(d.ID)}
			if d.Pane < pane || d.Count != want[k] {
				t.Fatalf("commit %d: delta %v of %v follows pane %d, want %v", commit, d.Count, k, pane, want[k])
			}
			pane = d.Pane
			delete(want, k)
		}
		if len(want) > 0 {
			t.Fatalf("commit %d lacks the deltas %v", commit, want)
		}
	}
}

// In a backlog, a commit may have many panes with few likes each. Such panes take
// no more memory than is allowed for the sums, however many videos the combiner knows.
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

// A viewer's time chooses the pane. It neither holds the watermark back, nor makes a key expire early.
func TestViewerTimeChoosesOnlyThePane(t *testing.T) {
	cfg := window.CombinerConfig{RepartitionPartitions: 1, Keys: window.KeyConfig{Window: time.Minute, Most: 100}}
	c := window.NewCombiner(cfg, window.IngestionPosition{Identity: modelIdentity})
	const now = 1_800_000_000_000
	h := likes.Headers{Key: []byte("k")}
	if err := h.Add(likes.TimeHeader, []byte("0")); err != nil {
		t.Fatal(err)
	}
	for i, want := range []error{nil, window.ErrRepeated} {
		if err := c.AddLikes(c.Next(), now+int64(i), []byte("cat"), &h); !errors.Is(err, want) {
			t.Fatalf("record %d: got %v, want %v", i, err, want)
		}
	}
	batch, err := window.ParseBatch(c.Flush(1).Batches[0][0])
	deltas := slices.Collect(batch.Deltas())
	if err != nil || batch.Watermark != now+1 || len(deltas) != 1 || deltas[0].Pane != 0 || deltas[0].Likes != 1 {
		t.Errorf("got watermark %d, deltas %v, %v; want %d, and one like in pane 0", batch.Watermark, deltas, err, now+1)
	}
}
