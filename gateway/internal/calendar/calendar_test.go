package calendar

import (
	"testing"
	"time"
	_ "time/tzdata"

	"pgregory.net/rapid"
)

// In years for which a zone has only a rule, Go reports bounds of the zone around New Year.
func TestNewYearSplitsNoHour(t *testing.T) {
	zone, err := time.LoadLocation("America/St_Johns")
	if err != nil {
		t.Fatal(err)
	}
	for at := time.Date(2040, 12, 30, 0, 10, 0, 0, zone); at.YearDay() != 2; at = at.Add(30 * time.Minute) {
		if start, end := Hour.Around(at, zone); end.Sub(start) != time.Hour || !end.After(at) {
			t.Errorf("around %v: got %v to %v", at, start, end)
		}
	}
}

// Near each change of a clock, hours and days follow each other without gaps, and a day has exactly one date.
func TestUnitsFollowTheWallClock(t *testing.T) {
	rapid.Check(t, func(rt *rapid.T) {
		zone, err := time.LoadLocation(rapid.SampledFrom([]string{"UTC", "Europe/Berlin", "America/Havana", "America/Santiago",
			"America/Sao_Paulo", "Australia/Lord_Howe", "Asia/Kathmandu", "Pacific/Chatham", "Pacific/Apia", "America/St_Johns"}).Draw(rt, "zone"))
		if err != nil {
			rt.Fatal(err)
		}
		at := time.Date(rapid.IntRange(2012, 2045).Draw(rt, "year"), time.Month(rapid.IntRange(1, 12).Draw(rt, "month")), 1, 0, 0, 0, 0, zone)
		if _, change := at.ZoneBounds(); !change.IsZero() {
			at = change
		}
		for minutes := -26 * 60; minutes < 26*60; minutes += 25 {
			at := at.Add(time.Duration(minutes) * time.Minute)
			for unit, layout := range map[Unit]string{Hour: "2006-01-02 15 -0700", Day: time.DateOnly} {
				name := func(t time.Time) string { return t.In(zone).Format(layout) }
				start, end := unit.Around(at, zone)
				next, _ := unit.Around(end, zone)
				if name(start) != name(at) || name(end.Add(-1)) != name(at) || name(start.Add(-1)) == name(at) || name(end) == name(at) || !next.Equal(end) {
					rt.Fatalf("around %v: got %v to %v, then %v", at, start.In(zone), end.In(zone), next.In(zone))
				}
			}
		}
	})
}
