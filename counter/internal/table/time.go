package table

import (
	"errors"
	"regexp"
	"strconv"
	"strings"
	"time"
)

// The errors of [Cell.Time] complete a sentence about the cell.
var (
	errNoTime = errors.New("is neither ISO 8601 nor a Unix time: write it as 2024-01-31T23:59:00Z")
	errUnit   = errors.New("is neither Unix seconds nor Unix milliseconds since 1990: write it as 2024-01-31T23:59:00Z")
	errNoDate = errors.New("is not in the calendar, or before 1970")
)

var (
	isoTime = regexp.MustCompile(`^(?i)(\d{4})[-/](\d\d?)[-/](\d\d?)` +
		`(?:[T ](\d\d?):(\d\d)(?::(\d\d)(?:[.,](\d{1,9}))?)? ?(?:(Z|UTC|GMT)|([-+])(\d\d)(?::?(\d\d))?(?: [A-Z]{3,4})?)?)?$`)
	unixTime = regexp.MustCompile(`^(\d{9,10})[.,](\d{1,9})$`)
)

// Time returns the time in the cell in Unix milliseconds, or 0 if it has none. A time that names no zone is read in
// the given one, and reported as local.
func (c Cell) Time(zone *time.Location) (ms int64, local bool, err error) {
	text := string(trim(c.ID().Text))
	if c.Null() || text == "" || strings.HasPrefix(text, "0000-00-00") { // the latter is MySQL's
		return 0, false, nil
	}
	if m := isoTime.FindStringSubmatch(text); m != nil {
		return calendar(m, zone)
	}
	if m := unixTime.FindStringSubmatch(text); m != nil {
		ms, err = unix(int64(atoi(m[1])))
		return ms + int64(millis(m[2])), false, err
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
	ms, err = unix(n.Value)
	return ms, false, err
}

// unix tells seconds from milliseconds. The lower bound keeps 20240131 and 202401312359 from passing for either.
func unix(n int64) (int64, error) {
	const least, most = 631_152_000, 10_000_000_000 // in the years 1990 and 2286
	switch {
	case n == 0 || n >= least && n < most:
		return n * 1000, nil
	case n >= least*1000 && n < most*1000:
		return n, nil
	}
	return 0, errUnit
}

func calendar(m []string, zone *time.Location) (ms int64, local bool, err error) {
	year, month, day := atoi(m[1]), time.Month(atoi(m[2])), atoi(m[3])
	hour, minute, second := atoi(m[4]), atoi(m[5]), atoi(m[6])
	offset := time.Duration(atoi(m[9]+m[10]))*time.Hour + time.Duration(atoi(m[9]+m[11]))*time.Minute
	if local = m[8] == "" && m[9] == ""; !local {
		zone = time.UTC
	}
	y, mo, d := time.Date(year, month, day, 0, 0, 0, 0, time.UTC).Date()
	ms = time.Date(year, month, day, hour, minute, second, 0, zone).Add(-offset).UnixMilli() + int64(millis(m[7]))
	if y != year || mo != month || d != day || hour > 23 || minute > 59 || second > 60 ||
		atoi(m[10]) > 14 || atoi(m[11]) > 59 || ms < 0 {
		return 0, false, errNoDate
	}
	return ms, local, nil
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
