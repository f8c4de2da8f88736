package history_test

import (
	"errors"
	"log/slog"
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/likes"
)

// flakyFolder keeps all days, and fails one read.
type flakyFolder struct {
	*kvtest.Store
	failIn int
}

func (*flakyFolder) Capacity() kv.Capacity { return kv.Capacity{KeepsDays: true} }

func (f *flakyFolder) Get(key []byte) ([]byte, error) {
	f.failIn--
	if f.failIn == 0 {
		return nil, errors.New("unreadable")
	}
	return f.Store.Get(key)
}

func (f *flakyFolder) GetNext(key []byte) ([]byte, error) { return f.Get(key) }

func pastOf(f likes.Final) *history.Past {
	start := f.Start.Truncate(10 * time.Minute).UnixMilli()
	p := &history.Past{Video: f.Video, Start: start, From: start, To: start + 600_000}
	p.Panes[f.Start.Minute()%10] = f.Count
	return p
}

// A history may have lost any of its levels but the days, and may have a gap. Whatever bounds it then chooses, the sum
// is that of its own likes, and of the backfilled ones in all other windows.
func TestPastEqualsARecount(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		folder := &flakyFolder{Store: kvtest.New()}
		r := &reader{disk: folder}
		bound := rapid.SampledFrom([]int{500, 4000, 1 << 20}).Draw(t, "bound")
		r.History = history.New(bound, time.Minute, r.disk, slog.New(slog.DiscardHandler))
		instant := rapid.Custom(func(t *rapid.T) time.Time {
			day := rapid.SampledFrom([]int{0, -1, -40, -3000}).Draw(t, "day")
			minute := rapid.SampledFrom([]int{0, 4, 9, 10, 65, 700, 1439}).Draw(t, "minute")
			return firstDay.AddDate(0, 0, day).Add(time.Duration(minute) * time.Minute)
		})
		var want []likes.Final
		for range rapid.IntRange(1, 40).Draw(t, "counts") {
			f := likes.Final{Video: rapid.SampledFrom([]likes.VideoID{"cat", "dog"}).Draw(t, "video"),
				Start: instant.Draw(t, "at"), Count: rapid.Uint64Range(1, 300).Draw(t, "likes")}
			f.End = f.Start.Add(time.Minute)
			window := f.Start.Truncate(10 * time.Minute)
			isNew := sumOf(want, f.Video, window, window.Add(10*time.Minute)).Count == 0
			if isNew {
				want = append(want, f)
			}
			if isNew && rapid.Bool().Draw(t, "own") {
				for i := range likes.Windows {
					add(r.History, i, f)
				}
				continue
			}
			if bound == 1<<20 {
				folder.failIn = rapid.IntRange(0, 12).Draw(t, "failing read")
			}
			added, err := r.AddPast(pastOf(f))
			if err != nil {
				added, err = r.AddPast(pastOf(f))
			}
			folder.failIn = 0
			if added != isNew || err != nil {
				t.Fatalf("%+v is added: %t, %v", f, added, err)
			}
			if rapid.Bool().Draw(t, "restart") {
				r.save(true)
				r.restart()
			}
		}
		if rapid.Bool().Draw(t, "gap") {
			end := instant.Draw(t, "its end").UnixMilli()
			r.SetFilled([...]int64{end, end, end})
		}
		for _, id := range []likes.VideoID{"cat", "dog", history.Site} {
			from := instant.Draw(t, "from")
			length := rapid.SampledFrom([]time.Duration{time.Minute, time.Hour, 99_999 * time.Hour}).Draw(t, "length")
			got, err := r.Sum(id, from, from.Add(length), firstDay.AddDate(0, 0, 2))
			if n := sumOf(want, id, got.From, got.To).Count; got.Likes != n || err != nil {
				t.Fatalf("%q has %+v, %v, want %d", id, got, err, n)
			}
		}
	})
}

// Years of likes add few periods, and cost the history none of its own minutes.
func TestPastKeepsFewShortWindows(t *testing.T) {
	h := history.New(64<<20, time.Minute, nil, slog.New(slog.DiscardHandler))
	for i := range likes.Windows {
		add(h, i, likes.Final{Video: "cat", Start: firstDay, Count: 7})
	}
	const hours = 2 * 365 * 24
	at := func(hour int) time.Time { return firstDay.Add(time.Duration(hour-hours) * time.Hour) }
	footprint := make(history.Footprint)
	for hour := range hours {
		footprint.Add(at(hour).UnixMilli(), time.Minute)
	}
	h.MakeRoom(footprint)
	for hour := range hours {
		h.AddPast(pastOf(likes.Final{Video: "cat", Start: at(hour), Count: 1}))
	}
	if _, state := h.Changed(); len(state.Periods) > 4000 {
		t.Errorf("each save lists %d periods", len(state.Periods))
	}
	for hour, want := range map[int]struct {
		likes  uint64
		length time.Duration
	}{5: {1, time.Hour}, hours / 2: {1, 10 * time.Minute}, hours - 5: {1, time.Minute}, hours: {7, time.Minute}} {
		got, err := h.Sum("cat", at(hour), at(hour).Add(time.Minute), firstDay.AddDate(0, 0, 1))
		if got.Likes != want.likes || got.To.Sub(got.From) != want.length || got.CompleteSince.Unix() != 0 || err != nil {
			t.Errorf("hour %d has %+v, %v, want %+v", hour, got, err, want)
		}
	}
}

func TestPastYieldsToWhatTheHistoryHas(t *testing.T) {
	h := history.New(1<<20, time.Minute, nil, slog.New(slog.DiscardHandler))
	add(h, 0, likes.Final{Video: "cat", Start: firstDay.Add(time.Minute), Count: 1})
	if added, _ := h.AddPast(pastOf(likes.Final{Video: "cat", Start: firstDay, Count: 5})); added {
		t.Error("likes are added beside a minute whose longer windows have expired")
	}
	add(h, 2, likes.Final{Video: "dog", Start: firstDay.Add(26 * time.Hour), Count: 1})
	for hour, want := range map[int]bool{5: false, 29: true} { // days in New York
		day := pastOf(likes.Final{Video: "dog", Start: firstDay.Add(time.Duration(hour) * time.Hour), Count: 5})
		day.To = day.From + 24*time.Hour.Milliseconds()
		if added, _ := h.AddPast(day); added != want {
			t.Errorf("the day from hour %d is added: %t", hour, added)
		}
	}
}
