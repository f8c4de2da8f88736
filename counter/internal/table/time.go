package table

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"

	"distributed-counter/counter/internal/doubt"
)

// The errors of [Cell.Time] complete a sentence about the cell.
var (
	errNoTime = errors.New("has no known form: write it as 2024-01-31T23:59:00Z")
	errUnit   = errors.New("is no Unix time since 1990, but may be a spreadsheet's number of a day: " +
		"write it as 2024-01-31T23:59:00Z")
	errNoDate = errors.New("is not in the calendar, or before 1970")
	errOrder  = doubt.DateOrder.Errorf("may begin with its day or its month: pass --date-order dmy or --date-order mdy")
	// 24/11/26 may also begin with its year.
	errShortYear = doubt.DateOrder.Errorf("has a year of two digits: if that comes last, " +
		"pass --date-order dmy or --date-order mdy")
)

var (
	basicTime = regexp.MustCompile(`^(\d{4})(\d\d)(\d\d)T(\d\d)(\d\d)(\d\d)`)
	timeOfDay = regexp.MustCompile(`(?i)(?:T|,? +)(\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)?(?:[ \x{202f}]?([AP])M)?` +
		`(?: ?(Z|UTC|GMT))?(?: ?([-+])(\d\d)(?::?(\d\d))?(?: [A-Z]{3,4}$| \(.*\))?)?`)
	yearFirst = regexp.MustCompile(`^(\d{4})[-/.](\d\d?)[-/.](\d\d?)$`)
	yearLast  = regexp.MustCompile(`^(\d\d?)([-/.])(\d\d?)[-/.](\d{4}|\d\d)$`)
	weekday   = regexp.MustCompile(`^(?i)(mon|tue|wed|thu|fri|sat|sun)[a-z]*,? `)
	// compactDate matches a date such as 20240331, which is how analytics tools write a day.
	compactDate = regexp.MustCompile(`^(20\d\d)(\d\d)(\d\d)$`)
	otherTime   = regexp.MustCompile(`^20\d\d(-[01]\d|[01]\d[0-3]\d{7})$`) // 2024-03, 20240331100000
	timeName    = regexp.MustCompile(`(?i)^(day|week|month|year|hour|date|time|datetime|timestamp)$|[_ ](at|date|time)$`)
	unixTime    = regexp.MustCompile(`^(\d{9,10})[.,](\d{1,9})$`)
)

// A Clock settles what a time leaves open.
type Clock struct {
	Zone  *time.Location // of a time that names none
	Order string         // of a date such as 01/02/2024: dmy, mdy, or "" to refuse it
}

// Time returns the time in the cell in Unix milliseconds, or 0 if it has none. It is local if it names no zone.
func (c Cell) Time(clock Clock) (ms int64, local bool, err error) {
	id := trim(c.ID().Text)
	text := string(id)
	if c.Null() || text == "" || missing(id) || strings.HasPrefix(text, "0000-00-00") { // the last is MySQL's
		return 0, false, nil
	}
	if ms, ok := inUTC(text); ok {
		return ms, false, nil
	}
	if m := unixTime.FindStringSubmatch(text); m != nil {
		ms, err = unix(int64(atoi(m[1])))
		return ms + int64(millis(m[2])), false, err
	}
	whole, err := strconv.ParseInt(text, 10, 64)
	if err != nil {
		if ms, local, err = clock.read(text); !errors.Is(err, errNoTime) {
			return ms, local, err
		}
		n, err := c.Number()
		switch {
		case errors.Is(err, errNoNumber):
			return 0, false, errNoTime
		case errors.Is(err, errRounded):
			return 0, false, err
		case err != nil:
			return 0, false, errUnit
		}
		whole = n.Value
	}
	ms, err = unix(whole)
	return ms, false, err
}

// inUTC reads the form in which programs write times, many times as fast as the patterns of [Clock.read].
func inUTC(text string) (ms int64, ok bool) {
	if !strings.HasSuffix(text, "Z") || len(text) > len("2024-01-31T23:59:00.123456789Z") {
		return 0, false
	}
	at, err := time.Parse(time.RFC3339, text)
	return at.UnixMilli(), err == nil && at.Unix() >= 0
}

// WithDashes rewrites a date such as 20240331 for [Cell.Time], which refuses it, since it may as well be an id.
func (c Cell) WithDashes() Cell {
	if text := c.ID().Text; len(text) == len("20240331") && compactDate.Match(text) {
		c.Text = compactDate.ReplaceAll(text, []byte("$1-$2-$3"))
	}
	return c
}

// IsTime reports whether the cell can be read as a time, in any zone and order.
func (c Cell) IsTime() bool {
	ms, _, err := c.Time(Clock{Zone: time.UTC, Order: "dmy"})
	if errors.Is(err, errNoDate) {
		ms, _, err = c.Time(Clock{Zone: time.UTC, Order: "mdy"})
	}
	return err == nil && ms > 0
}

// BeginsWithTime reports whether the column's first value looks like a time, also in a form that cannot be read.
func (h Head) BeginsWithTime() bool {
	return h.First.WithDashes().IsTime() || otherTime.Match(h.First.ID().Text)
}

// SeemsTimes reports whether the column's name or its first value is that of a time.
func (h Head) SeemsTimes() bool { return timeName.MatchString(h.Name) || h.BeginsWithTime() }

// Zone returns the zone that the time in the cell names, or the given one if it names none.
func (c Cell) Zone(otherwise *time.Location) *time.Location {
	m := timeOfDay.FindStringSubmatch(string(c.Text))
	if m == nil || m[6] == "" && m[7] == "" {
		return otherwise
	}
	return time.FixedZone("", namedOffset(m))
}

// namedOffset returns the offset in a match of timeOfDay, in seconds east of UTC.
func namedOffset(m []string) int { return atoi(m[7]+m[8])*3600 + atoi(m[7]+m[9])*60 }

// unix tells seconds, milliseconds, microseconds and nanoseconds apart. The bounds keep 20240131 and 20240131235900
// from passing for any of them.
func unix(n int64) (int64, error) {
	const least, most = 631_152_000, 10_000_000_000 // in the years 1990 and 2286
	if n == 0 || n >= least && n < most {
		return n * 1000, nil
	}
	for ms := n; ms >= least*1000; ms /= 1000 {
		if ms < most*1000 {
			return ms, nil
		}
	}
	return 0, errUnit
}

// read takes the time of day out of a text. What is left must be a date.
func (c Clock) read(text string) (ms int64, local bool, err error) {
	if len(text) > 8 && text[8] == 'T' {
		text = basicTime.ReplaceAllString(text, "$1-$2-${3}T$4:$5:$6")
	}
	m := make([]string, 10)
	if found := timeOfDay.FindStringSubmatch(text); found != nil {
		m, text = found, strings.Replace(text, found[0], "", 1)
	}
	year, month, day, err := c.date(text)
	if err != nil {
		return 0, false, err
	}
	hour, minute, second := atoi(m[1]), atoi(m[2]), atoi(m[3])
	if m[5] != "" && hour <= 12 {
		if hour %= 12; strings.EqualFold(m[5], "p") {
			hour += 12
		}
	}
	at := time.Date(year, month, day, hour, minute, min(second, 59), 0, time.UTC)
	y, mo, d := at.Date()
	if y != year || mo != month || d != day || minute > 59 || second > 60 || atoi(m[8]) > 14 || atoi(m[9]) > 59 {
		return 0, false, errNoDate
	}
	offset := namedOffset(m)
	if local = m[6] == "" && m[7] == ""; local {
		offset = offsetAt(at, c.Zone)
	}
	if ms = (at.Unix()+int64(second/60-offset))*1000 + int64(millis(m[4])); ms < 0 {
		return 0, false, errNoDate
	}
	return ms, local, nil
}

// offsetAt returns a zone's offset when its clocks show what wall shows in UTC. If the clocks skip that time, as some
// skip a midnight, it is the offset from before, which gives a time after the gap.
func offsetAt(wall time.Time, zone *time.Location) int {
	at := time.Date(wall.Year(), wall.Month(), wall.Day(), wall.Hour(), wall.Minute(), wall.Second(), 0, zone)
	_, offset := at.Zone()
	return min(offset, int(wall.Unix()-at.Unix()))
}

func (c Clock) date(text string) (year int, month time.Month, day int, err error) {
	if m := yearFirst.FindStringSubmatch(text); m != nil {
		return atoi(m[1]), time.Month(atoi(m[2])), atoi(m[3]), nil
	}
	if m := yearLast.FindStringSubmatch(text); m != nil {
		first, second := atoi(m[1]), atoi(m[3])
		switch {
		case c.Order == "mdy", c.Order == "" && m[2] != "." && second > 12:
			first, second = second, first
		case c.Order == "" && len(m[4]) == 2:
			return 0, 0, 0, errShortYear
		case c.Order == "" && m[2] != "." && first <= 12 && first != second: // with points, the day comes first
			return 0, 0, 0, errOrder
		}
		return fullYear(m[4]), time.Month(second), first, nil
	}
	text = weekday.ReplaceAllString(text, "")
	words := strings.FieldsFunc(text, func(c rune) bool { return c == ' ' || c == ',' || c == '-' })
	text = strings.Join(words, " ")
	for _, layout := range []string{"2 Jan 2006", "Jan 2 2006", "2 January 2006", "January 2 2006", "2 Jan 06"} {
		if t, err := time.Parse(layout, text); err == nil {
			return t.Year(), t.Month(), t.Day(), nil
		}
	}
	return 0, 0, 0, errNoTime
}

// fullYear takes a year of two digits for one from 1969 to 2068, as POSIX does.
func fullYear(digits string) int {
	if t, err := time.Parse("06", digits); err == nil {
		return t.Year()
	}
	return atoi(digits)
}

// atoi returns 0 for a part that is missing.
func atoi(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}

func millis(fraction string) int { return atoi((fraction + "000")[:3]) }

// Time adds a cell that holds a time in Unix milliseconds. It is empty for 0.
func (w *Writer) Time(ms int64) {
	w.beginCell()
	layout := "2006-01-02T15:04:05.000Z"
	if w.json {
		layout = `"` + layout + `"`
	}
	if ms != 0 {
		w.row = time.UnixMilli(ms).UTC().AppendFormat(w.row, layout)
	} else if w.json {
		w.row = append(w.row, "null"...)
	}
}
