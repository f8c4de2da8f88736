package show

import (
	"cmp"
	"context"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"distributed-counter/internal/terminal"
	"distributed-counter/likes"
)

// Line formats an event as a human-readable line, with times in the local time zone:
//
//	10:04:31.207  live   93f98662-8907-4f43-bb4c-280501481046  1min 5  5min 17  10min 31  total 3461
//	10:05:05.112  1min   93f98662-8907-4f43-bb4c-280501481046  12 in [10:04:00,10:05:00)  total 3468  late 1
func Line(e Event) string {
	at := e.Time.Local().Format("15:04:05.000")
	switch {
	case e.Live != nil:
		var counts strings.Builder
		for i, w := range likes.Windows {
			n := e.Live.Windows[i]
			fmt.Fprintf(&counts, "%s %d%s  ", windowName(w.Name, n.Start, n.End), n.Count, takenBack(n.Unlikes))
		}
		return fmt.Sprintf("%s  %-5s  %-36s  %stotal %d", at, "live", terminal.Plain(string(e.Live.Video)), counts.String(), e.Live.Total)
	case e.Final != nil:
		f := e.Final
		line := fmt.Sprintf("%s  %-5s  %-36s  %d%s in [%s,%s)  total %d", at, windowName(terminal.Plain(f.Type), f.Start, f.End), terminal.Plain(string(f.Video)),
			f.Count, takenBack(f.Unlikes), clockTime(f.Start), clockTime(f.End), f.Total)
		if f.Late > 0 {
			line += fmt.Sprintf("  late %d", f.Late)
		}
		return line
	}
	return fmt.Sprintf("%s  %-5s  %s", at, "?", terminal.Plain(e.Err.Error()))
}

// takenBack formats a number of unlikes as a suffix for a count, such as the "-3" in "12-3".
func takenBack(unlikes uint64) string {
	if unlikes == 0 {
		return ""
	}
	return fmt.Sprintf("-%d", unlikes)
}

// windowName returns the type of a window, such as "10min". If panes do not last a minute, that name
// would mislead, so windowName returns the window's actual length instead, such as "20s" in a demo.
func windowName(kind string, start, end time.Time) string {
	for _, w := range likes.Windows {
		if length := end.Sub(start); w.Name == kind && length != time.Duration(w.Panes)*time.Minute {
			return length.String()
		}
	}
	return kind
}

// clockTime formats the time of day, with milliseconds if there are any.
func clockTime(t time.Time) string { return t.Local().Format("15:04:05.999") }

// Windows logs one line for each window whose final counts are published, until ctx ends.
// The line shows how many videos and how many likes the window has. The field from.Topics is ignored.
func Windows(ctx context.Context, from Source, topics likes.Topics, log *slog.Logger) error {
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
	return Follow(ctx, from, topics, func(e Event) {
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
		w = &openSum{sum: sum{Type: f.Type, Start: f.Start, End: f.End}}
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
