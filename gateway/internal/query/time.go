package query

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/internal/zones"
	"distributed-counter/likes"
)

// Window is a value of the parameter "window".
type Window struct {
	Name  string
	Index int           // an index of likes.Windows, if the window is one of them
	Unit  calendar.Unit // 0 unless the window is a period of the calendar
}

var hour, day = Window{Name: "1h", Unit: calendar.Hour}, Window{Name: "1d", Unit: calendar.Day}

// These are the windows that statistics, a history and a ranking offer.
var (
	AllTime           = Window{Name: "all"}
	StatisticsWindows = []Window{day, hour}
	HistoryWindows    = append(shortWindows(), hour, day)
	TrendingWindows   = slices.Concat(HistoryWindows,
		[]Window{{Name: "7d", Unit: calendar.Week}, {Name: "30d", Unit: calendar.Month}, AllTime})
)

func shortWindows() (all []Window) {
	for i, w := range likes.Windows {
		all = append(all, Window{Name: w.Name, Index: i})
	}
	return all
}

// windowWords holds other spellings of windows.
var windowWords = map[string]string{"hour": "1h", "day": "1d", "week": "7d", "1w": "7d", "1 week": "7d"}

// WindowOf returns the choice that the parameter "window" names, or whose name states the same length. The default
// is the first choice.
func WindowOf(q Args, choices []Window) (Window, error) {
	return Single(q, "window", choices[0], func(text string) (Window, error) {
		text = cmp.Or(windowWords[fold(text)], text)
		length := lengthOf(text)
		var names []string
		for _, w := range choices {
			if fold(text) == w.Name || length > 0 && length == lengthOf(w.Name) {
				return w, nil
			}
			names = append(names, w.Name)
		}
		return Window{}, expected(names)
	})
}

// RefuseSliding refuses a ranking's window that is written like one that slides, such as 24h for 1d. Such a ranking
// begins anew with each period of the calendar.
func RefuseSliding(q Args, w Window) error {
	i := slices.IndexFunc(q, func(a Arg) bool { return a.Name == "window" })
	if i < 0 || w.Unit == 0 {
		return nil
	}
	written := lengthForm.FindStringSubmatch(strings.TrimSpace(q[i].Value))
	if written == nil || written[1] == lengthForm.FindStringSubmatch(w.Name)[1] {
		return nil
	}
	const text = "window: '%s' does not slide, but means %s: write '%s', and add of=both for the period before"
	return BadRequest(text, written[0], periodWords[w.Unit], w.Name)
}

var periodWords = map[calendar.Unit]string{
	calendar.Hour: "this hour of the clock", calendar.Day: "today, since midnight",
	calendar.Week: "today and the six days before", calendar.Month: "today and the 29 days before",
}

// lengthForm matches a number and a unit. The submatches after the number correspond to lengthUnits. A capital M
// alone is no unit, because it often means a month.
var (
	lengthForm = regexp.MustCompile(
		`^(\d{1,5})[ -]*(?i:(s|secs?|seconds?)|((?-i:m)|mins?|minutes?)|(h|hrs?|hours?)|(d|days?))$`)
	lengthUnits = [...]time.Duration{time.Second, time.Minute, time.Hour, 24 * time.Hour}
)

// lengthOf returns the length that a text such as "5m" or "5 minutes" states, or 0 if it states none.
func lengthOf(text string) time.Duration {
	match := lengthForm.FindStringSubmatch(strings.TrimSpace(text))
	if match == nil {
		return 0
	}
	n, _ := strconv.Atoi(match[1]) // cannot fail: there are at most five digits
	return time.Duration(n) * lengthUnits[slices.IndexFunc(match[2:], func(unit string) bool { return unit != "" })]
}

// instantForm matches a date, optionally with a time and its offset. The offset's sign may be a space, because
// that is how a query's unescaped "+" is decoded.
var instantForm = regexp.MustCompile(`^(?P<date>\d{4}-\d\d-\d\d)` +
	`(?:[t ](?P<clock>\d?\d:\d\d)(?P<seconds>:\d\d(?:[.,]\d+)?)?` +
	`(?P<zone> ?(?:z|utc|(?P<sign>[-+ ])(?P<hours>\d\d)(?::?(?P<minutes>\d\d))?))?)?$`)

// InstantIn returns a parser like [parseInstant], for which a date stands for its beginning in a zone.
func InstantIn(zone *time.Location) func(string) (time.Time, error) {
	return func(text string) (time.Time, error) {
		at, err := parseInstant(text)
		if err != nil || len(fold(text)) > len(time.DateOnly) {
			return at, err
		}
		return NotBefore1970(calendar.Midnight(at.Year(), at.Month(), at.Day(), zone)), nil
	}
}

// NotBefore1970 returns t, or the epoch if that is later. Windows are numbered from the epoch.
func NotBefore1970(t time.Time) time.Time {
	if t.Unix() < 0 {
		return time.Unix(0, 0).UTC()
	}
	return t
}

// parseInstant parses an instant, or a date, which stands for its beginning in UTC. It limits the year, so that the
// difference between two instants fits into a time.Duration.
func parseInstant(text string) (time.Time, error) {
	errForm := errors.New("expected an instant such as 2026-11-27T12:00:00Z or a date such as 2026-11-27, " +
		"in the years 1970 to 2200")
	match := instantForm.FindStringSubmatch(fold(text))
	if match == nil {
		return time.Time{}, errForm
	}
	part := func(name, fallback string) string { return cmp.Or(match[instantForm.SubexpIndex(name)], fallback) }
	if part("clock", "") != "" && part("zone", "") == "" {
		return time.Time{}, errors.New("the time has no offset: append Z for UTC, or an offset such as +01:00")
	}
	offset := strings.Replace(part("sign", "+"), " ", "+", 1) + part("hours", "00") + ":" + part("minutes", "00")
	at, err := time.Parse(time.RFC3339, part("date", "")+"T"+part("clock", "00:00")+part("seconds", ":00")+offset)
	if err != nil || at.Year() < 1970 || at.Year() > 2200 {
		return time.Time{}, errForm
	}
	return at.UTC(), nil
}

var (
	// offsetForm matches an offset. Its sign may be a space, because that is how a query's "+" is decoded.
	offsetForm = regexp.MustCompile(`^(?i:utc|gmt)?([-+ ])(0?\d|1[0-4])(?::?(00|15|30|45))? *$`)
	// zoneForm matches the names of places. It leaves out Local and abbreviations: EST, for example, would load,
	// but has no daylight saving time.
	zoneForm  = regexp.MustCompile(`^[A-Za-z]{1,20}(/[A-Za-z0-9_+-]{1,30}){1,2}$`)
	wordStart = regexp.MustCompile(`(^|[/_-])[a-z]`)

	errZone = errors.New("expected a time zone such as Europe/Berlin, UTC, or an offset in quarter hours such as +05:30")

	// keptZones holds each requested zone under its name in lower case, so that equal zones are equal pointers.
	keptZones sync.Map
)

// ParseZone parses the IANA name of a time zone, or an offset from UTC.
func ParseZone(text string) (*time.Location, error) {
	if match := offsetForm.FindStringSubmatch(text); match != nil {
		return fixedZone(match[1] == "-", match[2], match[3]), nil
	}
	name := strings.ReplaceAll(strings.Replace(strings.TrimSpace(text), "GMT ", "GMT+", 1), " ", "_")
	key := strings.ToLower(name)
	if key == "utc" || key == "z" || key == "gmt" {
		return time.UTC, nil
	}
	if !zoneForm.MatchString(name) {
		return nil, errZone
	}
	if zone, known := keptZones.Load(key); known {
		return zone.(*time.Location), nil
	}
	for _, spelling := range []string{name, wordStart.ReplaceAllStringFunc(key, strings.ToUpper)} {
		if zone, err := zones.Load(spelling); err == nil {
			return keepZone(key, zone), nil
		}
	}
	return nil, errZone
}

func fixedZone(west bool, hours, minutes string) *time.Location {
	h, _ := strconv.Atoi(hours)
	m, _ := strconv.Atoi(minutes) // 0 if there are none
	seconds := (h*60 + m) * 60
	if seconds == 0 {
		return time.UTC
	}
	if west {
		seconds = -seconds
	}
	name := strconv.Itoa(seconds)
	return keepZone(name, time.FixedZone(name, seconds))
}

func keepZone(key string, zone *time.Location) *time.Location {
	kept, _ := keptZones.LoadOrStore(key, zone)
	return kept.(*time.Location)
}
