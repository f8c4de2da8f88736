package history_test

import (
	"log/slog"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/likes"
)

const pane = time.Minute

func newHistory(bound int) *history.History {
	return history.New(bound, pane, nil, slog.New(slog.DiscardHandler))
}

// Without a store, neither add nor windows can fail.
func add(h *history.History, window int, c likes.Final) {
	if err := h.Add(window, &c); err != nil {
		panic(err)
	}
}

func windows(h *history.History, window int, id likes.VideoID, from, to time.Time) history.Series {
	s, err := h.Chart(id, history.Chart{Window: window, From: from, To: to}, time.Now())
	if err != nil {
		panic(err)
	}
	return s
}

// The history gets random final counts, in any order and with repetitions. Windows then returns exactly the
// counts of the requested video and time range. Counts may be missing because memory is bounded, but only in
// windows before CompleteSince.
func TestHistoryAgainstAModel(t *testing.T) {
	start := time.Date(2026, 11, 22, 10, 0, 0, 0, time.UTC)
	rapid.Check(t, func(rt *rapid.T) {
		bound := rapid.SampledFrom([]int{1 << 20, 1_000}).Draw(rt, "bound")
		h := newHistory(bound)
		type key struct {
			window int
			id     likes.VideoID
			start  time.Time
		}
		model := make(map[key]likes.Final)
		for range rapid.IntRange(0, 60).Draw(rt, "records") {
			i := rapid.IntRange(0, len(likes.Windows)-1).Draw(rt, "window")
			length := time.Duration(likes.Windows[i].Panes) * pane
			begin := start.Add(time.Duration(rapid.IntRange(0, 20).Draw(rt, "start")) * length)
			c := likes.Final{Type: likes.Windows[i].Name, Video: likes.VideoID(rapid.SampledFrom([]string{"cat", "dog"}).Draw(rt, "video")),
				Start: begin, End: begin.Add(length), Count: uint64(begin.Unix()) + uint64(i), Late: 1, Total: -3, Unlikes: 9}
			model[key{i, c.Video, begin}] = c
			add(h, i, c)
		}
		for i, w := range likes.Windows {
			length := time.Duration(w.Panes) * pane
			from := start.Add(time.Duration(rapid.IntRange(0, 25).Draw(rt, "from")) * time.Minute)
			to := from.Add(time.Duration(rapid.IntRange(1, 200*60).Draw(rt, "period")) * time.Second)
			got := windows(h, i, "cat", from, to)
			if got.From.After(from) || got.To.Before(to) || got.From.Add(length).Before(from) || got.To.Add(-length).After(to) {
				rt.Errorf("%s: got the period from %v to %v, want the windows that overlap %v to %v", w.Name, got.From, got.To, from, to)
			}
			var want []likes.Final
			for begin := got.From; begin.Before(got.To); begin = begin.Add(length) {
				c, is := model[key{i, "cat", begin}]
				if is && (!begin.Before(got.CompleteSince) || slices.Contains(got.Counts, c)) {
					want = append(want, c)
				}
			}
			if !slices.Equal(got.Counts, want) {
				rt.Errorf("%s from %v to %v: got %v, want %v", w.Name, from, to, got.Counts, want)
			}
			if bound > 1_000 && got.CompleteSince.After(start) {
				rt.Errorf("%s: complete since %v, want since the first window", w.Name, got.CompleteSince)
			}
		}
	})
}

// Erasing a video deletes its likes up to a given instant. If a window ends after that instant, its final count
// is published after the erasure and contains only newer likes. So this count stays in the history, even if the
// feed reads the tombstone after the count.
func TestHistoryKeepsWhatCameAfterAnErasure(t *testing.T) {
	const fiveMinutes = 1 // an index of likes.Windows
	h := newHistory(1 << 20)
	start := time.UnixMilli(0)
	end := start.Add(5 * time.Minute)
	add(h, fiveMinutes, likes.Final{Video: "cat", Count: 1, Start: start, End: end})
	for _, tc := range []struct {
		until time.Time
		want  int
	}{{end.Add(-time.Minute), 1}, {end, 0}} {
		if err := h.Erase("cat", tc.until); err != nil {
			t.Fatal(err)
		}
		if n := len(windows(h, fiveMinutes, "cat", start, end).Counts); n != tc.want {
			t.Errorf("%d counts after an erasure up to %v, want %d", n, tc.until.UTC(), tc.want)
		}
	}
}
