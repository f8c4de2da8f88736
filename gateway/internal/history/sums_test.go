package history_test

import (
	"context"
	"log/slog"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/kv/kvtest"
	"distributed-counter/likes"
)

// reader uses a history as the feed does.
type reader struct {
	*history.History
	disk   kv.Store
	state  history.State
	erased map[likes.VideoID]time.Time
}

func (r *reader) restart() {
	r.History, r.erased = r.Successor(r.disk, &r.state), make(map[likes.VideoID]time.Time)
	r.SumSite()
}

func (r *reader) take(window int, f likes.Final) {
	switch later := f.End.After(r.erased[f.Video]); {
	case f.Type == "":
		r.Erase(f.Video, f.End)
		if later {
			r.erased[f.Video] = f.End
		}
	case later:
		add(r.History, window, f)
	}
}

// save writes the changes, perhaps as a release does that keeps no rows of the site.
func (r *reader) save(withSite bool) {
	rows, state := r.Changed()
	state.Site = withSite
	r.disk.Write(slices.DeleteFunc(rows, func(row kv.Row) bool { return !withSite && row.Key[1] >= 0x80 }))
	r.Saved()
	r.ClearDropped(&r.state, &state)
	r.state = state
}

// sumsModel is the oracle: a plain list of the final counts of single panes.
type sumsModel struct {
	panes []likes.Final
	logs  [len(likes.Windows)][]likes.Final // an entry without a Type erases its video up to its End
	end   time.Time
}

// drawSums draws bursts of likes over minutes to months, and erasures between them.
func drawSums(t *rapid.T, pane time.Duration) *sumsModel {
	m := &sumsModel{end: firstDay.Add(22 * time.Hour)}
	totals := make(map[likes.VideoID]int64)
	for range rapid.IntRange(1, 40).Draw(t, "bursts") {
		id := rapid.SampledFrom([]likes.VideoID{"cat", "dog", "cow"}).Draw(t, "video")
		if rapid.IntRange(0, 9).Draw(t, "erase") == 9 {
			m.panes, totals[id] = slices.DeleteFunc(m.panes, func(f likes.Final) bool { return f.Video == id }), 0
			for i := range m.logs {
				m.logs[i] = append(m.logs[i], likes.Final{Video: id, End: m.end})
			}
			continue
		}
		m.end = m.end.Add(rapid.SampledFrom([]time.Duration{0, 0, 10 * pane, time.Hour, 7 * time.Hour, 20 * 24 * time.Hour}).Draw(t, "gap"))
		var burst []likes.Final
		for _, n := range slices.Sorted(slices.Values(rapid.SliceOfNDistinct(rapid.IntRange(0, 9), 1, 3, rapid.ID).Draw(t, "panes"))) {
			start := m.end.Add(time.Duration(n) * pane)
			f := likes.Final{Video: id, Start: start, End: start.Add(pane), Count: rapid.Uint64Range(1, 300).Draw(t, "likes"),
				Late: rapid.Uint64Range(0, 1).Draw(t, "late"), Unlikes: rapid.Uint64Range(0, 20).Draw(t, "unlikes")}
			totals[id] += int64(f.Count) - int64(f.Unlikes)
			f.Total = totals[id]
			burst = append(burst, f)
		}
		m.panes = append(m.panes, burst...)
		for i, w := range likes.Windows {
			for n := 0; n < likes.LongestWindow; n += w.Panes {
				f := sumOf(burst, id, m.end.Add(time.Duration(n)*pane), m.end.Add(time.Duration(n+w.Panes)*pane))
				f.Type = w.Name
				if f.Count > 0 {
					m.logs[i] = append(m.logs[i], f)
				}
			}
		}
		m.end = m.end.Add(likes.LongestWindow * pane)
	}
	return m
}

func sumOf(panes []likes.Final, id likes.VideoID, from, to time.Time) likes.Final {
	s := likes.Final{Video: id, Start: from, End: to}
	for _, f := range panes {
		if (f.Video == id || id == history.Site) && !f.Start.Before(from) && !f.End.After(to) {
			s.Count, s.Late, s.Unlikes, s.Total = s.Count+f.Count, s.Late+f.Late, s.Unlikes+f.Unlikes, f.Total
		}
	}
	if id == history.Site {
		s.Total = 0
	}
	return s
}

// read makes a history read all logs, each at its own pace, with rereads, saves, crashes and changes of the release.
// Like the backfill, it reads the beginning of a log after its end.
func (m *sumsModel) read(t *rapid.T, bound int, pane time.Duration) *reader {
	f := &reader{History: history.New(bound, pane, nil, slog.New(slog.DiscardHandler))}
	if rapid.Bool().Draw(t, "store") {
		f.disk = kvtest.New()
	}
	f.restart()
	var next, saved [2 * len(likes.Windows)]int
	var logs [len(next)][]likes.Final
	for i, log := range m.logs {
		cut := rapid.IntRange(0, len(log)).Draw(t, "past")
		for k, r := range log {
			if r.Type == "" {
				cut = max(cut, k+1) // a crash forgets erasures, but the past is always read again up to the present
			}
		}
		logs[2*i], logs[2*i+1] = log[:cut], log[cut:]
	}
	advance := func(i, n int) {
		for ; n > 0 && next[i] < len(logs[i]); n-- {
			f.take(i/2, logs[i][next[i]])
			next[i]++
		}
	}
	for range rapid.IntRange(0, 30).Draw(t, "steps") {
		i := rapid.IntRange(0, len(logs)-1).Draw(t, "log")
		switch rapid.IntRange(0, 8).Draw(t, "step") {
		case 5:
			next[i] = rapid.IntRange(0, next[i]).Draw(t, "reread")
		case 6:
			if f.disk != nil {
				f.save(true)
				saved = next
			}
		case 7:
			f.restart()
			next = saved
		case 8:
			if f.disk != nil {
				f.save(false)
				f.restart()
				saved = next
			}
		default:
			advance(i, rapid.IntRange(1, 20).Draw(t, "records"))
		}
		f.SectionSum(t.Context(), history.Selection{From: firstDay, To: m.end, Prefix: "c"}, m.end) // leaves rows to outdate
	}
	for i := range logs {
		advance(i, len(logs[i]))
	}
	if f.disk != nil && rapid.Bool().Draw(t, "restart") {
		f.save(true)
		f.restart()
	}
	return f
}

// Whatever a history calls complete equals the plain sum within the bounds that it states. With enough room, all is
// complete, and the bounds are those that were asked for.
func TestSumsAgainstAModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pane := rapid.SampledFrom([]time.Duration{time.Minute, 2 * time.Second}).Draw(t, "pane")
		bound := rapid.SampledFrom([]int{1 << 20, 6000, 2500, 500}).Draw(t, "bound")
		m, roomy := drawSums(t, pane), bound == 1<<20
		f := m.read(t, bound, pane)
		if size := f.Bytes(); size > bound {
			t.Fatalf("the history has %d bytes", size)
		}
		now := m.end.Add(rapid.SampledFrom([]time.Duration{0, 48 * time.Hour}).Draw(t, "idle"))
		instant := rapid.Custom(func(t *rapid.T) time.Time {
			near := m.end
			if len(m.panes) > 0 {
				near = rapid.SampledFrom(m.panes).Draw(t, "near").Start
			}
			unit := rapid.SampledFrom([]time.Duration{pane, 30 * time.Minute, time.Hour, 24 * time.Hour}).Draw(t, "unit")
			return near.Truncate(unit).Add(time.Duration(rapid.IntRange(-1, 2).Draw(t, "units")) * unit)
		})
		for range 10 {
			bounds := rapid.SliceOfNDistinct(instant, 2, 4, time.Time.UnixMilli).Draw(t, "bounds")
			slices.SortFunc(bounds, time.Time.Compare)
			for _, id := range []likes.VideoID{"cat", history.Site} {
				m.checkSum(t, f, id, bounds[0], bounds[1], now, roomy)
				m.checkSums(t, f, id, bounds, now, roomy)
			}
			m.checkRanking(t, f, bounds[0], bounds[len(bounds)-1], now, roomy)
		}
	})
}

func (m *sumsModel) checkSum(t *rapid.T, f *reader, id likes.VideoID, from, to, now time.Time, roomy bool) {
	got, err := f.Sum(id, from, to, now)
	if err != nil || got.From.After(from) || got.To.Before(to) ||
		roomy && (!got.From.Equal(from) || !got.To.Equal(to) || got.CompleteSince.Unix() != 0) {
		t.Fatalf("sum from %v to %v: got %+v, %v", from, to, got, err)
	}
	want := sumOf(m.panes, id, got.From, got.To)
	since := slices.MaxFunc([]time.Time{got.From, got.CompleteSince}, time.Time.Compare)
	if got.Likes > want.Count || got.Likes < sumOf(m.panes, id, since.Add(24*time.Hour), got.To).Count ||
		!got.CompleteSince.After(got.From) && (got.Likes != want.Count || got.Late != want.Late || got.Unlikes != want.Unlikes) {
		t.Fatalf("sum from %v to %v: got %+v, want %+v", from, to, got, want)
	}
}

func (m *sumsModel) checkSums(t *rapid.T, f *reader, id likes.VideoID, bounds []time.Time, now time.Time, roomy bool) {
	got, err := f.SumsIn(time.UTC, id, bounds, now)
	if err != nil || roomy && (!got.From.Equal(bounds[0]) || !got.To.Equal(bounds[len(bounds)-1]) || got.CompleteSince.Unix() != 0) {
		t.Fatalf("sums between %v: got %+v, %v", bounds, got, err)
	}
	since, complete, end := slices.MaxFunc([]time.Time{got.From, got.CompleteSince}, time.Time.Compare), uint64(0), got.From
	for _, c := range got.Counts {
		want := sumOf(m.panes, id, c.Start, c.End)
		if c.Start.Before(end) || c.Count > want.Count || !c.Start.Before(since) && c != want {
			t.Fatalf("sums between %v: got %+v in %+v, want %+v", bounds, c, got, want)
		}
		if end = c.End; !c.Start.Before(since) {
			complete += c.Count
		}
	}
	if want := sumOf(m.panes, id, since, got.To).Count; complete != want {
		t.Fatalf("sums between %v: got %+v, want %d likes in the complete part", bounds, got, want)
	}
}

func (m *sumsModel) checkRanking(t *rapid.T, f *reader, from, to, now time.Time, roomy bool) {
	var all, want []likes.Final
	got, err := f.SumEach(context.Background(), history.Selection{From: from, To: to}, now, func() { all = nil }, func(c likes.Final) { all = append(all, c) })
	if err != nil || roomy && (!got.From.Equal(from) || !got.To.Equal(to) || got.CompleteSince.Unix() != 0) {
		t.Fatalf("ranking from %v to %v: got %+v, %v", from, to, got, err)
	}
	for _, id := range []likes.VideoID{"cat", "cow", "dog"} {
		if s := sumOf(m.panes, id, got.From, got.To); s.Count > 0 {
			want = append(want, s)
		}
	}
	if !got.CompleteSince.After(got.From) && !slices.Equal(all, want) {
		t.Fatalf("ranking from %v to %v: got %+v, want %+v", from, to, all, want)
	}
	checkWidenedRanking(t, f, history.Selection{From: from, To: to, Prefix: "c", Widen: true}, now)
}

// checkWidenedRanking compares a ranking of the cat and the cow with their sums and that of their section, whatever
// the history has dropped.
func checkWidenedRanking(t *rapid.T, f *reader, s history.Selection, now time.Time) {
	ranked := make(map[likes.VideoID]likes.Final)
	period, err := f.SumEach(t.Context(), s, now, func() { clear(ranked) }, func(c likes.Final) { ranked[c.Video] = c })
	if _, hasDog := ranked["dog"]; err != nil || hasDog {
		t.Fatalf("%+v: got %+v, %v", s, ranked, err)
	}
	both := period
	for _, id := range []likes.VideoID{"cat", "cow"} {
		c := ranked[id]
		both.Likes += c.Count
		both.Late += c.Late
		both.Unlikes += c.Unlikes
		got := period
		got.Likes = c.Count
		got.Late = c.Late
		got.Unlikes = c.Unlikes
		if want, err := f.Sum(id, s.From, s.To, now); err != nil || got != want {
			t.Fatalf("%+v: %s has %+v, but its sum is %+v, %v", s, id, got, want, err)
		}
	}
	if got, err := f.SectionSum(t.Context(), s, now); err != nil || got != both {
		t.Fatalf("%+v: the section has %+v, %v, want %+v", s, got, err, both)
	}
	s.Section = history.Listing([]likes.VideoID{"cow", "cat"})
	if got, err := f.SectionSum(t.Context(), s, now); err != nil || got != both {
		t.Fatalf("%+v: the list has %+v, %v, want %+v", s, got, err, both)
	}
	_, err = f.SumEach(t.Context(), s, now, func() {}, func(c likes.Final) {
		if c != ranked[c.Video] {
			t.Fatalf("%+v: the list has %+v, want %+v", s, c, ranked[c.Video])
		}
		delete(ranked, c.Video)
	})
	if err != nil || ranked["cat"].Video != "" || ranked["cow"].Video != "" {
		t.Fatalf("%+v: the list lacks some of %+v, %v", s, ranked, err)
	}
}
