package history_test

import (
	"bytes"
	"context"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/internal/loan"
	"distributed-counter/likes"
)

// folder is a kv.Store in memory.
type folder struct {
	kvtest.NoFolder

	rows  map[string][]byte
	room  kv.Capacity
	state history.State
	reads int // calls of Get and Scan
}

func (f *folder) Capacity() kv.Capacity { return f.room }

func (f *folder) Get(key []byte) ([]byte, error) {
	f.reads++
	return f.rows[string(key)], nil
}

func (f *folder) GetNext(key []byte) ([]byte, error) { return f.Get(key) }

func (f *folder) Pick(prefix []byte, ids []likes.VideoID, use func(int, []byte)) error {
	return kvtest.Pick(f, prefix, ids, use)
}

func (f *folder) Write(rows []kv.Row) error {
	for _, r := range rows {
		f.rows[string(r.Key)] = r.Value
		if r.Value == nil {
			delete(f.rows, string(r.Key))
		}
	}
	return nil
}

func (f *folder) Clear(begin, end []byte) error {
	maps.DeleteFunc(f.rows, func(key string, _ []byte) bool { return key >= string(begin) && key < string(end) })
	return nil
}

func (f *folder) Scan(begin, end []byte, use func(key, value []byte)) error {
	f.reads++
	var keys []string
	for key := range f.rows {
		if key >= string(begin) && key < string(end) {
			keys = append(keys, key)
		}
	}
	slices.Sort(keys)
	use = loan.During(use)
	for _, key := range keys {
		use([]byte(key), f.rows[key])
	}
	return nil
}

func newFolder(room kv.Capacity) *folder { return &folder{rows: make(map[string][]byte), room: room} }

func (f *folder) open(bound int) *history.History {
	return newHistory(bound).Successor(f, &f.state)
}

func (f *folder) save(h *history.History) {
	rows, state := h.Changed()
	f.Write(rows)
	h.Saved()
	h.ClearDropped(&f.state, &state)
	f.state = state
}

const day = 24 * time.Hour

var firstDay = time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)

func tenMinutes(id likes.VideoID, start time.Time, count uint64) likes.Final {
	return likes.Final{Type: "10min", Video: id, Start: start, End: start.Add(10 * pane), Count: count, Total: int64(count)}
}

// addToAll adds a count to each length of window, as if all its likes had come in the first minute.
func addToAll(h *history.History, c likes.Final) {
	for i, w := range likes.Windows {
		c.Type, c.End = w.Name, c.Start.Add(time.Duration(w.Panes)*pane)
		add(h, i, c)
	}
}

// However little room the shorter windows have, a folder keeps every day exact, and so every ranking of days. The site
// keeps its hours too, unless an erasure has made that impossible for a day, which its answers then say.
func TestFolderKeepsDays(t *testing.T) {
	const span = 40 // days
	videos := []likes.VideoID{"a", "cat", "cats", "dog", "é"}
	rapid.Check(t, func(t *rapid.T) {
		bound := rapid.SampledFrom([]int{100, 2_000, 1 << 20}).Draw(t, "bound")
		f := newFolder(kv.Capacity{KeepsDays: true})
		h, end := f.open(bound), firstDay.Add(span*day)
		var all []likes.Final
		blurred := make(map[time.Time]bool) // the days on which an erased video had likes in several hours
		for range rapid.IntRange(1, 80).Draw(t, "steps") {
			id := rapid.SampledFrom(videos).Draw(t, "video")
			switch rapid.IntRange(0, 19).Draw(t, "step") {
			case 0, 1:
				f.save(h)
			case 2:
				f.save(h)
				h = f.open(bound)
			case 3:
				h.Erase(id, end)
				for _, a := range all {
					for _, b := range all {
						if date := a.Start.Truncate(day); a.Video == id && b.Video == id && b.Start.Truncate(day).Equal(date) {
							blurred[date] = blurred[date] || a.Start.Hour() != b.Start.Hour()
						}
					}
				}
				all = slices.DeleteFunc(all, func(c likes.Final) bool { return c.Video == id })
			default:
				n := rapid.IntRange(0, span*144-1).Draw(t, "window")
				c := tenMinutes(id, firstDay.Add(time.Duration(n)*10*pane), uint64(n+1))
				addToAll(h, c)
				if !slices.Contains(all, c) {
					all = append(all, c)
				}
			}
		}
		between := func(id likes.VideoID, from, to time.Time) (sum uint64) {
			for _, c := range all {
				if (id == history.Site || id == c.Video) && !c.Start.Before(from) && c.Start.Before(to) {
					sum += c.Count
				}
			}
			return sum
		}
		now, ranked := end.Add(day), make(map[likes.VideoID]uint64)
		if _, err := h.SumEach(context.Background(), history.Selection{From: firstDay, To: end}, now, func() { clear(ranked) }, func(c likes.Final) {
			if _, twice := ranked[c.Video]; twice {
				t.Errorf("%s is ranked twice", c.Video)
			}
			ranked[c.Video] = c.Count
		}); err != nil {
			t.Fatal(err)
		}
		for _, id := range append(videos, history.Site) {
			for from := firstDay; from.Before(end); from = from.Add(day) {
				got, err := h.Sum(id, from, from.Add(day), now)
				if want := between(id, from, from.Add(day)); err != nil || got.Likes != want || got.CompleteSince.After(from) {
					t.Fatalf("%q on %v: %+v, %v, want %d", id, from, got, err, want)
				}
			}
			if want := between(id, firstDay, end); id != history.Site && ranked[id] != want {
				t.Errorf("%s is ranked with %d, want %d", id, ranked[id], want)
			}
		}
		for _, c := range all {
			hour := c.Start.Truncate(time.Hour)
			got, err := h.Sum(history.Site, hour, hour.Add(time.Hour), now)
			widened := got.To.Sub(got.From) > time.Hour
			if want := between(history.Site, got.From, got.To); err != nil || got.Likes != want || widened && !blurred[hour.Truncate(day)] {
				t.Fatalf("the site at %v: %+v, %v, want %d in that hour", hour, got, err, want)
			}
		}
	})
}

// In a folder, the shorter windows get their share of the disk, and hours go last of them.
func TestShorterWindowsFollowTheDisk(t *testing.T) {
	const bound, disk = 10_000, 16 * 100_000
	h, now := newFolder(kv.Capacity{KeepsDays: true, DiskBytes: disk}).open(bound), firstDay
	for ; now.Before(firstDay.Add(60 * day)); now = now.Add(time.Hour) {
		addToAll(h, tenMinutes("cat", now, 1))
		addVideos(h, 20, 8, now)
	}
	if got := h.Bytes(); got < 5*bound || got > disk/16+2_000 {
		t.Errorf("the history has %d bytes, want nearly %d", got, disk/16)
	}
	if got, err := h.Sum("cat", firstDay, firstDay.Add(time.Hour), now); err != nil || got.Likes != 1 {
		t.Errorf("the first hour: %+v, %v, want one like", got, err)
	}
}

// Within a fixed bound, a flood of videos costs the shorter windows first. The operator hears of it before it costs a day.
func TestDaysGoLastWithinABound(t *testing.T) {
	var log bytes.Buffer
	h := history.New(100_000, pane, nil, slog.New(slog.NewTextHandler(&log, nil)))
	today := firstDay.Add(100 * day)
	for at := firstDay; at.Before(today); at = at.Add(day) {
		addToAll(h, tenMinutes("cat", at, 1))
	}
	for videos := 0; ; videos++ {
		warned, ratio := strings.Contains(log.String(), "nearly fill"), h.DaysRatio()
		if warned != (ratio >= 0.8) {
			t.Fatalf("at a ratio of %.2f, the log has %q", ratio, &log)
		}
		addToAll(h, tenMinutes(likes.VideoID(strings.Repeat("x", videos%30)+string(rune('A'+videos/30))), today, 1))
		if got, _ := h.Sum("cat", firstDay, today, today); got.Likes < 100 {
			if ratio < 0.99 {
				t.Errorf("a day was dropped after %d videos, at a ratio of %.2f", videos, ratio)
			}
			return
		}
	}
}

// Counts that expire unread move CompleteSince, and change no sum of earlier days.
func TestGapLeavesEarlierDays(t *testing.T) {
	h, now := newFolder(kv.Capacity{KeepsDays: true}).open(100), firstDay.Add(9*day)
	for n := range 5 {
		addToAll(h, tenMinutes("cat", firstDay.AddDate(0, 0, n).Add(12*time.Hour), 1))
	}
	for window := range likes.Windows {
		h.LacksBefore(window, now)
	}
	got, err := h.Sum("cat", firstDay.Add(time.Hour), firstDay.Add(day), now)
	if err != nil || got.Likes != 1 || !got.CompleteSince.Equal(now) {
		t.Errorf("got %+v, %v, want one like, complete since %v", got, err, now)
	}
}

// After a gap, a quiet site's many periods are searched with a few scans, which find each video's last total.
func TestGapOfAnOldSiteNeedsFewScans(t *testing.T) {
	const span = 400 // days: each level but the days has more than 256 periods
	f := newFolder(kv.Capacity{KeepsDays: true})
	h := f.open(64 << 20)
	like := func(id likes.VideoID, n int, total int64) {
		c := tenMinutes(id, firstDay.AddDate(0, 0, n), 1)
		c.Total = total
		addToAll(h, c)
	}
	for n := range span {
		like("cat", n, int64(1000-n))
	}
	like("dog", 3, 5)
	like("cow", 3, 5)
	like("owl", 9, 5)
	like("cat", span+5, 7) // after the gap
	f.save(h)
	h = f.open(64 << 20)
	like("dog", 2, 4) // unsaved, and older than a saved row
	like("owl", 20, 6)
	h.Erase("cow", firstDay.Add(span*day))

	f.reads = 0
	want, calls := map[likes.VideoID]int64{"cat": 1001 - span, "dog": 5, "owl": 6}, 0
	err := h.EachVideo(firstDay.Add(span*day), func(last likes.Final) error {
		calls++
		if total, is := want[last.Video]; !is || last.Total != total {
			t.Errorf("%q has the total %d, want %d", last.Video, last.Total, total)
		}
		return nil
	})
	if err != nil || calls != 5*len(want) || f.reads > 50 {
		t.Errorf("%d calls after %d reads: %v, want one for each level and video, and few reads", calls, f.reads, err)
	}
}

// An erasure reads about the rows that its video has. It also finds a minute whose longer windows have never come, in
// a period that an earlier erasure has looked at.
func TestErasureReadsFewRows(t *testing.T) {
	const span = 200 // days, and over 700 periods
	f := newFolder(kv.Capacity{KeepsDays: true})
	h, end := f.open(1<<20), firstDay.Add(span*day)
	for n := range span {
		addToAll(h, tenMinutes("cat", firstDay.AddDate(0, 0, n), 1))
	}
	addToAll(h, tenMinutes("dog", firstDay, 5))
	f.save(h)
	h = f.open(1 << 20)
	h.Erase("cow", end)
	lone := firstDay.Add(50 * day)
	add(h, 0, likes.Final{Video: "dog", Start: lone, End: lone.Add(pane), Count: 7})
	f.save(h)

	f.reads = 0
	if err := h.Erase("dog", end); err != nil || f.reads > 50 {
		t.Errorf("the erasure has read %d times: %v", f.reads, err)
	}
	f.save(h)
	for key := range f.rows {
		if strings.HasSuffix(key, "dog") {
			t.Errorf("the row %q is left", key)
		}
	}
	if got, err := h.Sum(history.Site, firstDay, end, end.Add(day)); err != nil || got.Likes != span {
		t.Errorf("the site has %+v, %v, want %d likes", got, err, span)
	}
}
