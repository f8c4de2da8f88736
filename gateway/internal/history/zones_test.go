package history_test

import (
	"slices"
	"testing"
	"time"
	_ "time/tzdata"

	"pgregory.net/rapid"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/internal/kv"
	"distributed-counter/internal/testing/race"
	"distributed-counter/likes"
)

var zoneNames = []string{
	"America/New_York", "Europe/Berlin", "Asia/Kolkata", "Pacific/Kiritimati", "Pacific/Pago_Pago", "America/St_Johns",
	"Asia/Kathmandu", "Australia/Lord_Howe", "Pacific/Chatham", "Pacific/Auckland", "America/Havana", "America/Santiago",
	"Europe/London", "Atlantic/Azores", "Antarctica/Troll", "UTC",
}

// agedDays is the number of days around a change of the clock in which an [aged] history has likes.
const agedDays = 8

// aged is a history that has dropped its oldest minutes and hours, and a plain list of its likes.
type aged struct {
	*history.History
	zone              *time.Location
	first, now        time.Time // UTC midnights
	hours, minutes    time.Time // since when they are kept; UTC midnights
	siteKeepsItsHours bool
	all               []likes.Final
}

func drawAged(t *rapid.T, zone *time.Location) *aged {
	middle := firstDay.AddDate(0, rapid.SampledFrom([]int{0, 6}).Draw(t, "month"), 0)
	if _, change := middle.In(zone).ZoneBounds(); change.Year() == middle.Year() {
		middle = change.UTC().Truncate(day)
	}
	a := &aged{zone: zone, first: middle.Add(-agedDays / 2 * day), now: middle.Add(400 * day)}
	a.hours = a.first.AddDate(0, 0, rapid.IntRange(-1, agedDays+1).Draw(t, "days without hours"))
	a.minutes = a.hours.AddDate(0, 0, rapid.IntRange(0, agedDays).Draw(t, "days with only hours"))
	a.siteKeepsItsHours = rapid.Bool().Draw(t, "folder")
	f := newFolder(kv.Capacity{KeepsDays: a.siteKeepsItsHours})
	short := a.minutes.UnixMilli()
	f.state.Dropped = [...]int64{short, short, short, a.hours.UnixMilli(), 0}
	a.History = f.open(1 << 20)
	for n := -24; n < (agedDays+1)*24; n++ {
		start := a.first.Add(time.Duration(n)*time.Hour + time.Duration(n*n%5)*10*pane)
		c := tenMinutes("cat", start, uint64(100+n))
		addToAll(a.History, c)
		c.End = start.Add(pane)
		a.all = append(a.all, c)
	}
	return a
}

func (a *aged) midnight(n int) time.Time {
	return calendar.Midnight(a.first.Year(), a.first.Month(), a.first.Day()+n, a.zone)
}

// shortest returns the length of the shortest windows that are left of a video at an instant.
func (a *aged) shortest(id likes.VideoID, at time.Time) time.Duration {
	switch {
	case !at.Before(a.minutes):
		return pane
	case !at.Before(a.hours), id == history.Site && a.siteKeepsItsHours:
		return time.Hour
	}
	return day
}

func (a *aged) roundDown(id likes.VideoID, at time.Time) time.Time {
	return at.Truncate(a.shortest(id, at))
}

func (a *aged) roundUp(id likes.VideoID, at time.Time) time.Time {
	length := a.shortest(id, at)
	return at.Add(length - 1).Truncate(length)
}

// begin returns where day n should begin.
func (a *aged) begin(id likes.VideoID, n int) time.Time {
	if a.shortest(id, a.midnight(n)) == day {
		return a.first.AddDate(0, 0, n)
	}
	return a.roundUp(id, a.midnight(n))
}

// recount returns the plain sum of a period.
func (a *aged) recount(from, to time.Time) history.Sum {
	return history.Sum{From: from, To: to, CompleteSince: time.Unix(0, 0).UTC(), Likes: sumOf(a.all, "cat", from, to).Count}
}

func (a *aged) checkSum(t *rapid.T, id likes.VideoID, from, to time.Time, want history.Sum) {
	if got, err := a.SumIn(a.zone, id, from, to, a.now); err != nil || got != want {
		t.Fatalf("the sum of %q from %v to %v: got %+v, %v, want %+v", id, from, to, got, err, want)
	}
	if id != history.Site {
		a.checkRanking(t, history.Selection{From: from, To: to, Widen: true}, want)
	}
}

// sections each have the one video that an aged history has.
var sections = []history.Section{{}, {Prefix: "c"}, history.Listing([]likes.VideoID{"cat", "other", "cat"})}

func (a *aged) checkRanking(t *rapid.T, s history.Selection, want history.Sum) {
	for _, s.Section = range sections {
		var count uint64
		got, err := a.SumEach(t.Context(), s.In(a.zone), a.now, func() {}, func(c likes.Final) { count = c.Count })
		got.Likes = count
		if err != nil || got != want {
			t.Fatalf("the ranking of %+v: got %+v, %v, want %+v", s, got, err, want)
		}
		if got, err := a.SectionSum(t.Context(), s.In(a.zone), a.now); err != nil || got != want {
			t.Fatalf("the section %+v: got %+v, %v, want %+v", s, got, err, want)
		}
	}
}

// checkDays checks the chart, the sum and the rankings of the days [first, end).
func (a *aged) checkDays(t *rapid.T, id likes.VideoID, first, end int) {
	bounds := []time.Time{a.midnight(first)}
	var got, want []history.Sum
	for n := first; n < end; n++ {
		bounds = append(bounds, a.midnight(n+1))
		want = append(want, a.recount(a.begin(id, n), a.begin(id, n+1)))
	}
	chart, err := a.SumsIn(a.zone, id, bounds, a.now)
	for _, c := range chart.Counts {
		got = append(got, history.Sum{From: c.Start, To: c.End, CompleteSince: chart.CompleteSince, Likes: c.Count})
	}
	if err != nil || !slices.Equal(got, want) {
		t.Fatalf("the days of %q between %v: got %+v, %v, want %+v", id, bounds, got, err, want)
	}
	from, to := a.midnight(first), a.midnight(end)
	a.checkSum(t, id, from, to, a.recount(chart.From, chart.To))
	if id != history.Site {
		a.checkRanking(t, history.Selection{From: from, To: to}, a.recount(chart.From, chart.To))
		days := history.Chart{From: from, To: to, Unit: calendar.Day, Zone: a.zone}
		for _, of := range sections {
			section, err := a.SectionChart(t.Context(), of, days.Whole(pane), a.now)
			same := func(a, b likes.Final) bool { return a.Start.Equal(b.Start) && a.End.Equal(b.End) && a.Count == b.Count }
			if err != nil || !slices.EqualFunc(section.Counts, chart.Counts, same) {
				t.Fatalf("the days of %+v between %v: got %+v, %v, want %+v", of, bounds, section, err, chart)
			}
		}
	}
}

// Local days equal a plain recount on both sides of the edges at which minutes and hours end, and across them. Parts
// of a day, and periods between other instants, are widened.
func TestDaysAddUpInEveryZone(t *testing.T) {
	race.SkipDetector(t)
	rapid.Check(t, func(t *rapid.T) {
		zone, err := time.LoadLocation(rapid.SampledFrom(zoneNames).Draw(t, "zone"))
		if err != nil {
			t.Fatal(err)
		}
		a := drawAged(t, zone)
		part := time.Duration(rapid.IntRange(1, 21*60).Draw(t, "minutes")) * time.Minute
		for _, id := range []likes.VideoID{"cat", history.Site} {
			for n := range agedDays {
				a.checkDays(t, id, n, n+1)
				a.checkDays(t, id, 0, n+1)
				a.checkDays(t, id, n, agedDays)
				start, end := a.midnight(n), a.midnight(n+1)
				for _, p := range [][2]time.Time{{start, start.Add(part)}, {end.Add(-part), end}, {start.Add(part), end.Add(part)}} {
					a.checkSum(t, id, p[0], p[1], a.recount(a.roundDown(id, p[0]), a.roundUp(id, p[1])))
				}
			}
		}
	})
}
