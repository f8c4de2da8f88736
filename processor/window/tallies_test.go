package window_test

import (
	"encoding/binary"
	"math"
	"runtime"
	"slices"
	"testing"
	"time"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// A processor with 512 MiB and three partitions gives each counter 40 MiB. That is enough for a third of a million
// videos, even though TakeRunning makes the counter keep copies of the videos' published states.
func TestThirdOfAMillionVideosFits(t *testing.T) {
	race.SkipSlow(t)
	const videos, limit = 345_000, 40 << 20
	log, table := benchLog(uuids(videos), 9), newShelf()
	before := heap()
	c := benchCounter()
	c.Limit(limit)
	for i, value := range log {
		if _, err := c.Fold(int64(i), value); err != nil {
			t.Fatal(err)
		}
		if _, err := c.TakeRunning(table, 5000); err != nil {
			t.Fatal(err)
		}
		if c.Full() {
			t.Fatalf("the counter is full after %d of %d batches", i+1, len(log))
		}
	}
	if took := heap() - before; took > limit*11/10 {
		t.Errorf("the counter takes %d KiB of the heap, but its limit is %d KiB", took>>10, limit>>10)
	}
	runtime.KeepAlive(c)
	runtime.KeepAlive(log)
}

// Each pane brings new videos, nearly as many as fit into the counter's memory. Videos that the counter has
// forgotten must not stay in the heap.
func TestForgottenVideosAreFreed(t *testing.T) {
	race.SkipSlow(t)
	const videos, panes, limit = 80_000, 4, 10 << 20
	ids, table := uuids(videos*panes), newShelf()
	var log [][]byte
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1},
		window.IngestionPosition{Pane: time.Minute})
	for i, id := range ids {
		_ = s.Add(s.Next(), int64(9+i/videos)*60_000, id)
		if i%1000 == 999 {
			log = append(log, s.Flush(1).Batches[0]...)
		}
	}
	before := heap()
	c := benchCounter()
	c.Limit(limit)
	for i, value := range log {
		if _, err := c.Fold(int64(i), value); err != nil {
			t.Fatal(err)
		}
		for c.Due() {
			chunk, err := c.Plan(table, 500)
			if err != nil {
				t.Fatal(err)
			}
			c.Apply(chunk)
		}
	}
	if took := heap() - before; took > limit*11/10 || c.Position().Published != 9+panes-1 {
		t.Errorf("the counter takes %d KiB of the heap at pane %d; want at most %d KiB at pane %d",
			took>>10, c.Position().Published, limit*11/10>>10, 9+panes-1)
	}
	runtime.KeepAlive([]any{c, ids, log, s})
}

// A tally keeps a pane's number in 32 bits, and the pane's likes in 16 bits. Counts must stay exact even if a number
// does not fit into these bits.
func TestNumbersThatATallyCannotHold(t *testing.T) {
	const most = math.MaxUint16
	for name, tt := range map[string]struct {
		pane  likes.Pane
		likes []uint64
	}{
		"the likes just fit":   {9, []uint64{most - 1, 1}},
		"a sum is too large":   {9, []uint64{most, 1}},
		"a delta is too large": {9, []uint64{most + 2}},
		"the pane is negative": {-5, []uint64{1, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			c := window.NewCounter(window.Position{
				Pane: time.Minute, Published: never, At: window.Progress{Frontier: never},
			})
			sum := uint64(0)
			for _, n := range tt.likes {
				foldLikes(t, c, tt.pane, n, tt.pane)
				sum += n
			}
			got, err := c.TakeRunning(newShelf(), 1)
			if err != nil || len(got) != 1 || got[0].Pane != tt.pane || got[0].Counts[0].Likes != sum {
				t.Errorf("running counts %+v, error %v; want %d likes in pane %d", got, err, sum, tt.pane)
			}
		})
	}
}

// If a like comes during a publication, the next running counts include that like, even if the publication has
// billions of likes.
func TestLikeAfterBillionsGetsItsRunningCount(t *testing.T) {
	const billions = 1 << 33
	c, table := benchCounter(), newShelf()
	foldLikes(t, c, 9, billions, 10)
	chunk, err := c.Plan(table, 100)
	if err != nil {
		t.Fatal(err)
	}
	foldLikes(t, c, 10, 1, 10)
	table.videos["cat"] = chunk.Panes[0].Values[0].Video
	c.Apply(chunk)
	got, err := c.TakeRunning(table, 1)
	if err != nil || !slices.ContainsFunc(got, func(r window.RunningCounts) bool { return r.Total == billions+1 }) {
		t.Errorf("running counts %+v, error %v; want a total of %d", got, err, billions+1)
	}
}

// foldLikes folds a batch with n likes of the video "cat" in a pane. The last argument names the pane whose
// start is the batch's watermark.
func foldLikes(t *testing.T, c *window.Counter, pane likes.Pane, n uint64, frontier likes.Pane) {
	t.Helper()
	const places = 1 << 40 // the number of places that each batch takes in the chain; enough for any n
	b := append([]byte{2, 1}, make([]byte, len(window.TopicID{}))...)
	b = append(binary.AppendUvarint(b, uint64(time.Minute.Milliseconds())), 0, 1)
	b = binary.AppendUvarint(b, uint64(c.Next())*places)
	b = binary.AppendUvarint(b, uint64(c.Next()+1)*places)
	b = binary.AppendVarint(b, frontier.Start(time.Minute).UnixMilli())
	b = append(b, "0123456789abcdef\x00\x01"...) // the origin
	b = append(binary.AppendVarint(b, int64(pane)), "\x03cat"...)
	if _, err := c.Fold(c.Next(), append(window.Count{Likes: n}.Append(b), 0)); err != nil {
		t.Fatal(err)
	}
}
