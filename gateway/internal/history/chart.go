package history

import (
	"time"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/likes"
)

// Chart selects the windows, hours or days that overlap [From, To).
type Chart struct {
	From, To time.Time
	Unit     calendar.Unit  // calendar.Hour or calendar.Day; 0 for the windows that the fleet publishes
	Window   int            // without a Unit, an index of likes.Windows
	Zone     *time.Location // of hours and days
}

// Chart returns the final counts of a video in the selected windows.
func (h *History) Chart(id likes.VideoID, c Chart, now time.Time) (Series, error) {
	return h.chartOf(h.lookUp, id, c, now)
}

func (h *History) chartOf(rows rowSource, id likes.VideoID, c Chart, now time.Time) (Series, error) {
	if c.Unit == 0 {
		return h.windowsOf(rows, c.Window, id, c.From, c.To)
	}
	return h.sumsOf(rows, c.zoneOfDays(), id, c.bounds(), now)
}

// zoneOfDays returns the zone for [Selection.In]. Only the bound of a day may move to another midnight.
func (c Chart) zoneOfDays() *time.Location {
	if c.Unit == calendar.Day {
		return c.Zone
	}
	return time.UTC
}

// Whole returns the chart with the bounds of its first and last window, so that charts of the same windows are equal.
func (c Chart) Whole(pane time.Duration) Chart {
	if c.Unit != 0 {
		bounds := c.bounds()
		c.From, c.To = bounds[0], bounds[len(bounds)-1]
		return c
	}
	s := scale{pane}
	c.From = at(s.windowAt(c.Window, c.From.UnixMilli()) * s.length(c.Window))
	c.To = at((s.windowAt(c.Window, c.To.UnixMilli()-1) + 1) * s.length(c.Window))
	c.Zone = time.UTC
	return c
}

// bounds returns the bounds of the hours or days, from 1970 on.
func (c Chart) bounds() []time.Time {
	start, end := c.Unit.Around(at(max(c.From.UnixMilli(), 0)), c.Zone)
	bounds := []time.Time{at(max(start.UnixMilli(), 0)), end}
	for end.Before(c.To) {
		_, end = c.Unit.Around(end, c.Zone)
		bounds = append(bounds, end)
	}
	return bounds
}
