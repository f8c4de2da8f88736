// Package calendar divides time: into the hours and days of a time zone, and into the stored windows whose counts
// add up to a range. It does no I/O and reads no clock.
package calendar

import "time"

// Unit is a length of time on the wall clock of a zone.
type Unit int

// These are the units. A Week is any seven days in a row, and a Month any thirty.
const (
	Hour Unit = iota + 1
	Day
	Week
	Month
)

// Length returns how long the unit is while no clock is changed.
func (u Unit) Length() time.Duration {
	const day = 24 * time.Hour
	return [...]time.Duration{Hour: time.Hour, Day: day, Week: 7 * day, Month: 30 * day}[u]
}

// Around returns the bounds of the hour or day that contains t, or of the week or month whose last day contains t.
func (u Unit) Around(t time.Time, zone *time.Location) (start, end time.Time) {
	t = t.In(zone)
	if u == Hour {
		start = t.Add(-sinceMidnight(t) % time.Hour)
		end = start.Add(time.Hour)
		// Some zones change their clocks by half an hour. ZoneBounds also has bounds at which nothing changes.
		since, until := t.ZoneBounds()
		if since.After(start) && changes(since) {
			start = since
		}
		if until.After(t) && until.Before(end) && changes(until) {
			end = until
		}
		return start.UTC(), end.UTC()
	}
	year, month, day := t.Date()
	first := day + 1 - int(u.Length()/Day.Length())
	start, end = Midnight(year, month, first, zone), Midnight(year, month, day+1, zone)
	if !end.After(t) { // the clock was set back across midnight
		return u.Around(end, zone)
	}
	return start, end
}

// Midnight returns the first instant of a date, also where the clock skips 00:00 or shows it twice.
func Midnight(year int, month time.Month, day int, zone *time.Location) time.Time {
	wall := time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
	// Walk through the zone's offsets, beginning at an instant that is before the date in every zone.
	for t := wall.Add(-24 * time.Hour).In(zone); ; {
		_, offset := t.Zone()
		midnight := wall.Add(-time.Duration(offset) * time.Second)
		if midnight.Before(t) {
			return t.UTC()
		}
		_, until := t.ZoneBounds()
		if !until.After(t) || midnight.Before(until) {
			return midnight
		}
		t = until
	}
}

// changes reports whether the clock is changed at t.
func changes(t time.Time) bool {
	_, before := t.Add(-time.Second).Zone()
	_, after := t.Zone()
	return before != after
}

func sinceMidnight(t time.Time) time.Duration {
	hour, minute, second := t.Clock()
	return time.Duration((hour*60+minute)*60+second)*time.Second + time.Duration(t.Nanosecond())
}
