package feed_test

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"distributed-counter/gateway/feed"
	"distributed-counter/likes"
)

// A board updates the rankings of the last two windows record by record. Each ranking must equal the result of
// sorting all videos of its window. The test sends counts for both windows, takes likes back, and sends older
// running counts after final counts.
func TestTrendingIsTheSortedList(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		var ranking feed.Board
		start := time.Date(2026, 11, 22, 10, 0, 0, 0, time.UTC)
		videos := rapid.IntRange(1, 3*feed.MaxTrending).Draw(rt, "videos")
		window := likes.WindowCount{Start: start, End: start.Add(pane)}
		last, newest := make(map[likes.VideoID]feed.Ranked), make(map[likes.VideoID]feed.Ranked)
		fallen := 0 // changes that added unlikes; at most MaxTrending, the number of spare videos in a board
		ranking.Update(likes.WindowCount{Start: start.Add(-pane), End: start}, feed.Ranked{Video: "without likes"})
		ranking.Update(window, feed.Ranked{Video: "without likes"})
		for range rapid.IntRange(0, 1000).Draw(rt, "records") {
			what := rapid.IntRange(0, 200).Draw(rt, "what")
			if what == 0 {
				window = likes.WindowCount{Start: window.End, End: window.End.Add(pane)}
				last, newest = newest, make(map[likes.VideoID]feed.Ranked)
				ranking.Update(window, feed.Ranked{Video: "without likes"})
				continue
			}
			of, counts := window, newest
			if what < 50 {
				of, counts = likes.WindowCount{Start: window.Start.Add(-pane), End: window.Start}, last
			}
			id := likes.VideoID(fmt.Sprintf("v%03d", rapid.IntRange(0, videos-1).Draw(rt, "video")))
			r := counts[id]
			r.Video, r.Total = id, 7
			if n := rapid.IntRange(-2, 6).Draw(rt, "likes"); n >= 0 {
				r.Count += uint64(n)
			} else if fallen < feed.MaxTrending {
				r.Unlikes += uint64(-n)
				fallen++
			}
			counts[id] = r
			ranking.Update(of, r)
			if r.Count /= 2; what%2 == 0 && r.Unlikes == 0 { // outdated running counts, read after the final count
				ranking.Update(of, r)
			}
			older := likes.WindowCount{Start: window.Start.Add(-2 * pane), End: window.Start.Add(-pane)}
			ranking.Update(older, feed.Ranked{Video: "too old", Count: 1 << 40})
		}
		gotLast, gotNewest := ranking.Rankings()
		for _, c := range []struct {
			name   string
			got    []feed.Ranked
			counts map[likes.VideoID]feed.Ranked
		}{{"last window", gotLast, last}, {"newest window", gotNewest, newest}} {
			if want := sorted(c.counts); len(c.got)+len(want) > 0 && !slices.Equal(c.got, want) {
				rt.Errorf("%s (-want +got):\n%s", c.name, gocmp.Diff(want, c.got))
			}
		}
	})
}

// sorted returns the ranking of all videos.
func sorted(counts map[likes.VideoID]feed.Ranked) []feed.Ranked {
	var all []feed.Ranked
	for _, r := range counts {
		if r.Count > r.Unlikes {
			all = append(all, r)
		}
	}
	slices.SortFunc(all, func(a, b feed.Ranked) int {
		return cmp.Or(cmp.Compare(b.Count-b.Unlikes, a.Count-a.Unlikes), cmp.Compare(a.Video, b.Video))
	})
	return all[:min(len(all), feed.MaxTrending)]
}

// Trending returns the rankings of the window that contains the given time and of the window before it.
// Final counts correct the ranking of the earlier window.
func TestTrendingOfTwoWindows(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		f, stop := w.feed()
		defer stop()
		w.running("cat", 3, 30)
		w.running("dog", 5, 5)
		w.running("cow", 3, 3)
		time.Sleep(time.Second)
		last, now := f.Trending(0, time.Now())
		want := []feed.Ranked{{Video: "dog", Count: 5, Total: 5}, {Video: "cat", Count: 3, Total: 30}, {Video: "cow", Count: 3, Total: 3}}
		if !slices.Equal(now.Videos, want) || len(last.Videos) != 0 || !last.End.Equal(now.Start) || now.End.Sub(last.Start) != 2*pane {
			t.Errorf("within the window: current ranking %+v, previous ranking %+v; want %v and an empty ranking",
				now, last, want)
		}
		end := now.End
		if last, now := f.Trending(0, end); len(now.Videos) != 0 || !now.Start.Equal(end) || !slices.Equal(last.Videos, want) || !last.End.Equal(end) {
			t.Errorf("after the window: current ranking %+v, previous ranking %+v; want an empty ranking and %v",
				now, last, want)
		}
		if last, now := f.Trending(0, end.Add(pane)); len(now.Videos)+len(last.Videos) != 0 || !last.Start.Equal(end) {
			t.Errorf("a window later: current ranking %+v, previous ranking %+v; want both empty", now, last)
		}
		if _, now := f.Trending(2, end); len(now.Videos) != 3 {
			t.Errorf("the ranking of the 10-minute window is %+v, want three videos", now)
		}
		time.Sleep(time.Until(end))
		w.final(0, "cow", 9, 9)
		w.running("cat", 1, 31)
		time.Sleep(time.Second)
		last, now = f.Trending(0, time.Now())
		want = []feed.Ranked{{Video: "cow", Count: 9, Total: 9}, {Video: "dog", Count: 5, Total: 5}, {Video: "cat", Count: 3, Total: 30}}
		if !slices.Equal(last.Videos, want) || len(now.Videos) != 1 {
			t.Errorf("after a final count: current ranking %+v, previous ranking %+v; want only cat, and %v",
				now, last, want)
		}
	})
}

// Late likes, such as those of a backfill, are included in a window's count, but are ignored in the window's ranking.
func TestLateLikesAreNoTrend(t *testing.T) {
	inWorld(t, func(w *world) {
		w.create()
		f, stop := w.feed()
		defer stop()
		w.running("cat", 3, 3)
		r := w.liveRecord("old", 1000, 1000)
		l, err := likes.ParseRunningCounts(r.Value)
		if err != nil {
			t.Fatal(err)
		}
		for i := range l.Windows {
			l.Windows[i].Late = 999
		}
		r.Value = l.Append(nil)
		w.produce(r)
		time.Sleep(time.Second)
		want := []feed.Ranked{{Video: "cat", Count: 3, Total: 3}, {Video: "old", Count: 1, Total: 1000}}
		if _, now := f.Trending(0, time.Now()); !slices.Equal(now.Videos, want) {
			t.Errorf("got %+v, want %+v", now.Videos, want)
		}
	})
}
