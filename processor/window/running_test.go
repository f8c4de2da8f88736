package window_test

import (
	"fmt"
	"math/rand/v2"
	"runtime"
	"strings"
	"testing"

	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
	"distributed-counter/processor/window"
)

// A silent ingestion partition keeps panes open for hours. The queues of the videos that wait for running counts must
// not keep growing during that time.
func TestRunningQueuesAreBoundedByVideos(t *testing.T) {
	race.SkipSlow(t)
	c := window.NewCounter(window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}})
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: modelIdentity})
	const rounds = 200_000
	wave, steady := []byte("wave"), []byte("steady")
	table := newShelf()
	var before runtime.MemStats
	for round := range rounds {
		for i := range 14 {
			id := wave
			if i < 4 {
				id = steady // TakeRunning returns this video for its long wait, never for its number of likes
			}
			if err := s.Add(s.Next(), 1, id); err != nil {
				t.Fatal(err)
			}
		}
		for _, b := range s.Flush(2).Batches[0] { // there are two ingestion partitions, and the other is silent
			if _, err := c.Fold(c.Next(), b); err != nil {
				t.Fatal(err)
			}
		}
		if got, err := c.TakeRunning(table, 2); len(got) != 2 || err != nil {
			t.Fatal(got, err)
		}
		if round == rounds/10 {
			runtime.GC()
			runtime.ReadMemStats(&before)
		}
	}
	var after runtime.MemStats
	runtime.GC()
	runtime.ReadMemStats(&after)
	runtime.KeepAlive(c)
	if grown := int64(after.HeapAlloc) - int64(before.HeapAlloc); grown > 512<<10 {
		t.Errorf("the heap grew by %d bytes in the last nine tenths of the rounds, want at most %d", grown, 512<<10)
	}
}

// Half of the videos that TakeRunning picks are those with the most new likes, so that viewers see at once that a video
// goes viral. At least a quarter of the picked videos are those that have waited longest, so that no count goes stale.
func TestBusiestAndOldestAreTakenFirst(t *testing.T) {
	c := window.NewCounter(window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}})
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: modelIdentity})
	const quiet = 50
	add := func(id string, n int) {
		for range n {
			if err := s.Add(s.Next(), 1, []byte(id)); err != nil {
				t.Fatal(err)
			}
		}
	}
	for i := range quiet {
		add(fmt.Sprintf("quiet %02d", i), 1)
	}
	seen := map[string]int{}
	for round := range quiet {
		for i := range 10 {
			add(fmt.Sprintf("wave %d", i), 100+i)
		}
		if _, err := c.Fold(c.Next(), s.Flush(1).Batches[0][0]); err != nil {
			t.Fatal(err)
		}
		running, err := c.TakeRunning(newShelf(), 4)
		if err != nil || len(running) != 4 {
			t.Fatalf("got running counts %v, %v, want those of 4 videos", running, err)
		}
		waves := 0
		for _, r := range running {
			seen[strings.Clone(r.ID)]++
			if r.ID[0] == 'w' {
				waves++
			}
		}
		if waves < 2 {
			t.Errorf("round %d: %d of the busiest videos have running counts, want at least 2: %v", round, waves, running)
		}
	}
	for i := range quiet {
		if id := fmt.Sprintf("quiet %02d", i); seen[id] != 1 {
			t.Errorf("TakeRunning returned %s %d times, want once", id, seen[id])
		}
	}
}

// A million videos wait for their running counts. A single like that comes after them
// does not wait behind them. The videos that have waited longest also keep getting their running counts.
func TestBurstDoesNotDelayLaterLikes(t *testing.T) {
	race.SkipSlow(t)
	c := window.NewCounter(window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}})
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: modelIdentity})
	like := func(format string, from, to int) {
		for i := from; i < to; i++ {
			if err := s.Add(s.Next(), 1, fmt.Appendf(nil, format, i)); err != nil {
				t.Fatal(err)
			}
		}
		for _, b := range s.Flush(1).Batches[0] {
			if _, err := c.Fold(c.Next(), b); err != nil {
				t.Fatal(err)
			}
		}
	}
	const burst, step, limit, others = 1_000_000, 10_000, 500, 100
	for i := 0; i < burst; i += step {
		like("burst %07d", i, i+step)
	}
	for round := range 10 {
		like("other %d", 0, others)
		running, err := c.TakeRunning(newShelf(), limit)
		if err != nil || len(running) != limit {
			t.Fatalf("got %d running counts, %v, want %d", len(running), err, limit)
		}
		later, oldest := 0, 0
		for _, r := range running {
			if r.ID[0] == 'o' {
				later++
			} else if r.ID < fmt.Sprintf("burst %07d", step) {
				oldest++
			}
		}
		if later != others || oldest < limit/4 {
			t.Fatalf("round %d: picked %d videos liked after the burst and %d from its start, want %d and at least %d",
				round, later, oldest, others, limit/4)
		}
	}
}

// Running counts add up the likes in the store and in the open panes, even if a
// video has likes in several panes.
func TestRunningCountsSpanPublishedAndOpenPanes(t *testing.T) {
	var cat window.Video
	cat.Add(8, window.Count{Likes: 1})
	cat.Add(9, window.Count{Likes: 10})
	table := newShelf()
	table.videos["cat"] = cat
	c := window.NewCounter(window.Position{Identity: modelIdentity, Published: 10, At: window.Progress{Frontier: 10}})
	s := window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: modelIdentity})
	for p, n := range map[int64]int{10: 2, 14: 3, 15: 4} {
		for range n {
			if err := s.Add(s.Next(), p*modelPane.Milliseconds(), []byte("cat")); err != nil {
				t.Fatal(err)
			}
		}
	}
	if _, err := c.Fold(0, s.Flush(1).Batches[0][0]); err != nil {
		t.Fatal(err)
	}
	got, err := c.TakeRunning(table, 10)
	want := window.RunningCounts{ID: "cat", Pane: 15, Total: 20, Counts: [len(likes.Windows)]window.Count{{Likes: 4}, {Likes: 4}, {Likes: 9}}}
	if err != nil || len(got) != 1 || got[0] != want {
		t.Errorf("got %+v, %v; want %+v", got, err, want)
	}
	if again, err := c.TakeRunning(table, 10); len(again) != 0 || err != nil || c.HasRunning() {
		t.Errorf("without new likes: got running counts %+v, %v, want none", again, err)
	}
}

// skewed gives a counter likes for a few busy videos and many quiet ones, and knows since which offset each one waits.
type skewed struct {
	*window.Counter
	t        *testing.T
	combiner *window.Combiner
	videos   *rand.Zipf
	waiting  map[string]int64
}

func newSkewed(t *testing.T) *skewed {
	return &skewed{
		window.NewCounter(window.Position{Identity: modelIdentity, Published: never, At: window.Progress{Frontier: never}}), t,
		window.NewCombiner(window.CombinerConfig{RepartitionPartitions: 1}, window.IngestionPosition{Identity: modelIdentity}),
		rand.NewZipf(rand.New(rand.NewPCG(1, 1)), 1.1, 1, 30_000), make(map[string]int64),
	}
}

// turn folds one batch of n likes, and takes running counts. It returns for how many turns the oldest like has waited.
func (s *skewed) turn(n, limit int) int64 {
	for range n {
		id := fmt.Sprint(s.videos.Uint64())
		if err := s.combiner.Add(s.combiner.Next(), 1, []byte(id)); err != nil {
			s.t.Fatal(err)
		}
		if _, waits := s.waiting[id]; !waits {
			s.waiting[id] = s.Next()
		}
	}
	if _, err := s.Fold(s.Next(), s.combiner.Flush(1).Batches[0][0]); err != nil {
		s.t.Fatal(err)
	}
	running, _ := s.TakeRunning(newShelf(), limit)
	for _, r := range running {
		delete(s.waiting, r.ID)
	}
	oldest := s.Next()
	for _, since := range s.waiting {
		oldest = min(oldest, since)
	}
	if taken := s.Taken(); taken > oldest || taken < oldest-2 {
		s.t.Fatalf("Taken() = %d, but the oldest like that waits is at %d", taken, oldest)
	}
	return s.Next() - oldest
}

// Each turn changes more videos than the limit, but 20 turns change fewer than 20 times the limit.
func TestBusyVideosLeaveRoomForQuietOnes(t *testing.T) {
	race.SkipSlow(t)
	s := newSkewed(t)
	s.turn(20_000, 0) // a burst must not leave the queue long for good
	for turn := range 400 {
		if waited := s.turn(800, 220); turn > 300 && (waited == 0 || waited > 20) {
			t.Fatalf("turn %d: a like has waited for %d turns, want 1 to 20", turn, waited)
		}
	}
}
