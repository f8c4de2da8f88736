package show

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"distributed-counter/internal/kafka/follow"
	"distributed-counter/likes"
)

// Windows logs one line for each window whose final counts are published, until ctx ends.
// The line shows how many videos and how many likes the window has. The field from.Topics is ignored.
func Windows(ctx context.Context, from follow.Source, topics likes.Topics, log *slog.Logger) error {
	from.Topics = topics.Aggregations[:]
	s := newSums()
	var mu sync.Mutex // guards s
	logQuiet := func(before time.Time) {
		mu.Lock()
		defer mu.Unlock()
		for _, w := range s.Quiet(before) {
			log.Info("window published", "window", w.Type, "start", w.Start, "end", w.End, "videos", w.Videos, "likes",
				w.Likes)
		}
	}
	ticking, stop := context.WithCancel(ctx)
	defer stop()
	var ticker sync.WaitGroup
	defer ticker.Wait()
	ticker.Go(func() {
		tick := time.NewTicker(quiet / 4)
		defer tick.Stop()
		for {
			select {
			case <-tick.C:
				logQuiet(time.Now().Add(-quiet))
			case <-ticking.Done():
				logQuiet(time.Now()) // logs all remaining windows
				return
			}
		}
	})
	defer stop()
	return follow.Follow(ctx, from, topics, func(e follow.Event) {
		if e.Final != nil {
			mu.Lock()
			defer mu.Unlock()
			s.Add(e.Final, time.Now())
		}
	})
}

// quiet is how long Windows waits for another final count before it considers a window
// complete. The wait is needed because partitions publish the same window at slightly
// different times, and publish a large window in several chunks. Counts that arrive after
// the wait are logged in a separate line.
const quiet = 500 * time.Millisecond

// sum adds up the final counts of a window.
type sum struct {
	Type   string
	Start  time.Time
	End    time.Time
	Videos int
	Likes  uint64
}

// sums adds up final counts by window. Use [newSums] to create a value of this type.
type sums struct{ open map[sumKey]*openSum }

type sumKey struct {
	kind  string
	start int64 // milliseconds
}

type openSum struct {
	sum
	last time.Time // when the last count was added
}

func newSums() *sums { return &sums{open: make(map[sumKey]*openSum)} }

// Add adds a final count. The argument now is the time at which the count was read.
func (s *sums) Add(f *likes.Final, now time.Time) {
	key := sumKey{f.Type, f.Start.UnixMilli()}
	w := s.open[key]
	if w == nil {
		w = &openSum{Type: f.Type, Start: f.Start, End: f.End}
		s.open[key] = w
	}
	w.Videos++
	w.Likes += f.Count
	w.last = now
}

// Quiet removes and returns the sum of each window whose last count was added at or before the given
// time. The window that ends earliest comes first.
func (s *sums) Quiet(since time.Time) []sum {
	var done []sum
	for key, w := range maps.All(s.open) {
		if !w.last.After(since) {
			done = append(done, w.sum)
			delete(s.open, key)
		}
	}
	slices.SortFunc(done, func(a, b sum) int {
		return cmp.Or(a.End.Compare(b.End), b.Start.Compare(a.Start))
	})
	return done
}
