package feed_test

import (
	"slices"
	"testing"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/likes"
)

// Trending returns the rankings of the window that contains the given time and of the window before it.
// Final counts correct the ranking of the earlier window, whose totals are the present ones.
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
		want := []counts.Ranked{{Video: "dog", Count: 5, Total: 5}, {Video: "cat", Count: 3, Total: 30}, {Video: "cow", Count: 3, Total: 3}}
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
		want = []counts.Ranked{{Video: "cow", Count: 9, Total: 3}, {Video: "dog", Count: 5, Total: 5}, {Video: "cat", Count: 3, Total: 31}}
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
		want := []counts.Ranked{{Video: "cat", Count: 3, Total: 3}, {Video: "old", Count: 1, Total: 1000}}
		if _, now := f.Trending(0, time.Now()); !slices.Equal(now.Videos, want) {
			t.Errorf("got %+v, want %+v", now.Videos, want)
		}
	})
}
