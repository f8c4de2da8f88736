package history_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/kv"
	"distributed-counter/likes"
)

// A list takes its counts from UTC days where it can, and a prefix never does. Whatever the history has dropped or
// erased, the two agree, and both equal a plain recount where they claim to be complete.
func TestListAgainstAModel(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		pane := rapid.SampledFrom([]time.Duration{time.Minute, 2 * time.Second}).Draw(t, "pane")
		m := drawSums(t, pane)
		h := m.read(t, rapid.SampledFrom([]int{1 << 20, 6000, 2500}).Draw(t, "bound"), pane)
		zone, err := time.LoadLocation(rapid.SampledFrom(zoneNames).Draw(t, "zone"))
		if err != nil {
			t.Fatal(err)
		}
		c := history.Chart{Unit: rapid.SampledFrom([]calendar.Unit{calendar.Day, calendar.Hour}).Draw(t, "unit"), Zone: zone}
		c.From = firstDay.Add(time.Duration(rapid.Int64Range(0, int64(m.end.Sub(firstDay))).Draw(t, "from")))
		c.To = c.From.Add(time.Duration(rapid.IntRange(1, 200).Draw(t, "windows")) * c.Unit.Length())

		ids := []likes.VideoID{"cat", "cow"}
		got, videos, err := h.ListChart(t.Context(), history.Listing(append(ids, "cub")), c, m.end)
		want, _ := h.SectionChart(t.Context(), history.Section{Prefix: "c"}, c, m.end)
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Fatalf("error %v; the chart (-prefix +list):\n%s", err, diff)
		}
		for _, bar := range got.Counts {
			cat, cow := sumOf(m.panes, "cat", bar.Start, bar.End), sumOf(m.panes, "cow", bar.Start, bar.End)
			if !bar.Start.Before(got.CompleteSince) && bar.Count != cat.Count+cow.Count {
				t.Fatalf("got %+v, want the sum of %+v and %+v", bar, cat, cow)
			}
		}
		var recount []likes.Final
		for _, id := range ids {
			if sum := sumOf(m.panes, id, got.From, got.To); sum.Count > 0 {
				recount = append(recount, sum)
			}
		}
		if diff := cmp.Diff(recount, videos); !got.CompleteSince.After(got.From) && diff != "" {
			t.Fatalf("the videos (-want +got):\n%s", diff)
		}
	})
}

// A video's hours are read only for a day on which it has likes on both sides of the local midnight.
func TestLocalDaysOfAListReadFewRows(t *testing.T) {
	f := newFolder(kv.Capacity{KeepsDays: true})
	h := f.open(1 << 30)
	for n := range 64 {
		addToAll(h, tenMinutes("cat", firstDay.Add(time.Duration(n)*day+12*time.Hour), 1))
	}
	addToAll(h, tenMinutes("cat", firstDay.Add(10*day+23*time.Hour), 1))
	rows, _ := h.Changed()
	f.Write(rows)
	h.Saved()
	f.reads = 0
	c := history.Chart{From: firstDay, To: firstDay.Add(64 * day), Unit: calendar.Day, Zone: time.FixedZone("", 3600)}
	chart, _, err := h.ListChart(t.Context(), history.Listing([]likes.VideoID{"cat"}), c, firstDay.Add(100*day))
	if err != nil || len(chart.Counts) != 64 || chart.Counts[11].Count != 2 || f.reads > 5 {
		t.Errorf("got %+v, %v after %d reads, want 64 days after at most three rows of days and two of hours", chart, err, f.reads)
	}
}
