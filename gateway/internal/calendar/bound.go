package calendar

import "time"

// ShortestDay is the length of a day on which a clock is put forward by two hours.
const ShortestDay = 22 * time.Hour

// DateAt returns the beginning of the UTC day with the date that begins at t in a zone. It returns the zero time if
// no date begins at t.
func DateAt(t time.Time, zone *time.Location) time.Time {
	year, month, day := t.In(zone).Date()
	if !Midnight(year, month, day, zone).Equal(t) {
		return time.Time{}
	}
	return time.Date(year, month, day, 0, 0, 0, 0, time.UTC)
}

// Bound returns the instant that stands for t as a bound of local days, given the result of [DateAt]. If only a whole
// UTC day is left around a local midnight, that is the UTC midnight of the same date. Within a shorter window, it
// is that window's end. Widening would count the window for both of the local days that it overlaps.
func (s *Stock) Bound(t int64, date time.Time) int64 {
	if date.IsZero() {
		return t
	}
	if around := s.Cover(t, t+1); around.To-around.From == Day.Length().Milliseconds() {
		return date.UnixMilli()
	}
	return s.Snap(t)
}
