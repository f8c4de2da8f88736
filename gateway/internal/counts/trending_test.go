package counts

import (
	"cmp"
	"fmt"
	"slices"
	"testing"
	"time"

	gocmp "github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/likes"
)

const pane = time.Minute

// A board updates the rankings of the last two windows record by record. Each ranking must equal the result of
// sorting all videos of its window. The test sends counts for both windows, takes likes back, and sends older
// running counts after final counts.
func TestTrendingIsTheSortedList(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		var ranking board
		start := time.Date(2026, 11, 22, 10, 0, 0, 0, time.UTC)
		videos := rapid.IntRange(1, 3*MaxTrending).Draw(rt, "videos")
		window := likes.WindowCount{Start: start, End: start.Add(pane)}
		last, newest := make(map[likes.VideoID]Ranked), make(map[likes.VideoID]Ranked)
		fallen := 0 // changes that added unlikes; at most MaxTrending, the number of spare videos in a board
		ranking.update(likes.WindowCount{Start: start.Add(-pane), End: start}, Ranked{Video: "without likes"})
		ranking.update(window, Ranked{Video: "without likes"})
		for range rapid.IntRange(0, 1000).Draw(rt, "records") {
			what := rapid.IntRange(0, 200).Draw(rt, "what")
			if what == 0 {
				window = likes.WindowCount{Start: window.End, End: window.End.Add(pane)}
				last, newest = newest, make(map[likes.VideoID]Ranked)
				ranking.update(window, Ranked{Video: "without likes"})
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
			} else if fallen < MaxTrending {
				r.Unlikes += uint64(-n)
				fallen++
			}
			counts[id] = r
			ranking.update(of, r)
			if r.Count /= 2; what%2 == 0 && r.Unlikes == 0 { // outdated running counts, read after the final count
				ranking.update(of, r)
			}
			older := likes.WindowCount{Start: window.Start.Add(-2 * pane), End: window.Start.Add(-pane)}
			ranking.update(older, Ranked{Video: "too old", Count: 1 << 40})
		}
		gotLast, gotNewest := ranking.before.shown(), ranking.newest.shown()
		for _, c := range []struct {
			name   string
			got    []Ranked
			counts map[likes.VideoID]Ranked
		}{{"last window", gotLast, last}, {"newest window", gotNewest, newest}} {
			if want := sorted(c.counts); len(c.got)+len(want) > 0 && !slices.Equal(c.got, want) {
				rt.Errorf("%s (-want +got):\n%s", c.name, gocmp.Diff(want, c.got))
			}
		}
	})
}

// sorted returns the ranking of all videos.
func sorted(counts map[likes.VideoID]Ranked) []Ranked {
	var all []Ranked
	for _, r := range counts {
		if r.Count > r.Unlikes {
			all = append(all, r)
		}
	}
	slices.SortFunc(all, func(a, b Ranked) int {
		return cmp.Or(cmp.Compare(b.Count-b.Unlikes, a.Count-a.Unlikes), cmp.Compare(a.Video, b.Video))
	})
	return all[:min(len(all), MaxTrending)]
}

// The all-time ranking equals the sorted totals, also when more videos fall or are erased than it has to spare.
func TestAllTimeIsTheSortedList(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		store := rapid.SampledFrom([]kv.Store{nil, kvtest.New()}).Draw(t, "store")
		f, totals := New(pane, store), make(map[likes.VideoID]int64)
		for range rapid.IntRange(1, 6).Draw(t, "rounds") {
			first, factor := rapid.IntRange(0, 150).Draw(t, "first"), rapid.Int64Range(-1, 40).Draw(t, "factor")
			for n := range rapid.SampledFrom([]int{1, 120, 260}).Draw(t, "videos") {
				l := likes.RunningCounts{Video: likes.VideoID(fmt.Sprint(first + n)), Total: factor * int64(n%17+1), AsOf: at(0)}
				for w := range l.Windows {
					l.Windows[w] = empty(w, at(0), time.Minute)
				}
				totals[l.Video] = l.Total
				if factor == 0 {
					f.Erase(l.Video, at(0), true)
				} else {
					f.SetRunning(&l)
				}
			}
			if store != nil && rapid.Bool().Draw(t, "restart") {
				summary := save(t, f, store)
				f = New(pane, store)
				f.Resume(summary)
			}
			var want []Ranked
			for id, total := range totals {
				if total > 0 {
					want = append(want, Ranked{Video: id, Count: uint64(total), Total: total})
				}
			}
			slices.SortFunc(want, rank)
			want = want[:min(len(want), MaxTrending)]
			var err error
			if f.AllTimeIsShort() {
				err = f.RefillAllTime()
			}
			if err != nil || !slices.Equal(f.AllTime(), want) {
				t.Fatalf("got %v, %v, want %v", f.AllTime(), err, want)
			}
		}
	})
}
