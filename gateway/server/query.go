package server

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/internal/problem"
	"distributed-counter/likes"
)

// query holds the parameters of a request that its route takes, in the order of the request.
type query []argument

// argument is one name=value pair of a query.
type argument struct {
	name  string // as the route spells it
	value string
	raw   string // the value as it was sent, still percent-encoded
	doubt doubt  // for a value that contradicts an earlier one
}

// doubt handles a part of a query that can have no effect. If it returns nil, the part is skipped.
type doubt func(text string) error

// refuse is the doubt that ends in a 400.
func refuse(text string) error { return badRequest("%s", text) }

// warnIn returns the doubt that ends in a warning.
func warnIn(h http.Header) doubt {
	return func(text string) error {
		problem.Warn(h, text)
		return nil
	}
}

// parseQuery returns the arguments for the given parameters. It accepts their names in any letter case, and doubts
// their synonyms. It skips all other names, because clients add such names to bypass caches.
func parseQuery(raw string, parameters []parameter, doubt doubt) (query, error) {
	var q query
	for pair := range strings.SplitSeq(raw, "&") {
		rawName, rawValue, _ := strings.Cut(pair, "=")
		name, nameErr := unescape(rawName)
		value, err := unescape(rawValue)
		if nameErr != nil {
			err = nameErr
		} else if strings.Contains(pair, ";") {
			err = errors.New("a semicolon must be written %3B")
		}
		if err != nil {
			return nil, badRequest("parse the query: %v: expected percent-encoded name=value pairs with & between them", err)
		}
		name, _, _ = strings.Cut(fold(name), "[") // some libraries write a list as ids[]=… or ids[0]=…
		for _, p := range parameters {
			if name == p.Name {
				q = append(q, argument{p.Name, value, rawValue, doubt})
			} else if slices.Contains(p.synonyms, name) {
				if err := doubt(fmt.Sprintf("there is no parameter '%s': use '%s'", name, p.Name)); err != nil {
					return nil, err
				}
			}
		}
	}
	return q, nil
}

// unescape is url.QueryUnescape, but faster for a text without escapes.
func unescape(raw string) (string, error) {
	if !strings.Contains(raw, "%") && !strings.Contains(raw, "+") {
		return raw, nil
	}
	return url.QueryUnescape(raw)
}

func badRequest(format string, args ...any) error {
	return problem.New(http.StatusBadRequest, fmt.Sprintf(format, args...))
}

// fold returns a text in lower case, without the spaces around it.
func fold(text string) string { return strings.ToLower(strings.TrimSpace(text)) }

// single returns the parsed value of a parameter that takes one value, or the fallback if the query lacks the
// parameter. The first value counts, and a later one with another meaning is doubted.
func single[T comparable](q query, name string, fallback T, parse func(string) (T, error)) (T, error) {
	result, found := fallback, false
	for _, a := range q {
		if a.name != name {
			continue
		}
		value, err := parse(a.value)
		switch {
		case !found && err != nil:
			return fallback, badRequest("%s: %v", name, err)
		case !found:
			result, found = value, true
		case err != nil || value != result:
			if err := a.doubt(name + ": given more than once, with different values: expected one value"); err != nil {
				return fallback, err
			}
		}
	}
	return result, nil
}

// optional is like [single], but returns nil if the parameter is missing or empty.
func optional[T comparable](q query, name string, parse func(string) (T, error)) (*T, error) {
	given := slices.DeleteFunc(slices.Clone(q), func(a argument) bool { return a.name != name || a.value == "" })
	if len(given) == 0 {
		return nil, nil
	}
	var none T
	value, err := single(given, name, none, func(text string) (T, error) { return parse(strings.TrimSpace(text)) })
	return &value, err
}

// has reports whether the query has any of the parameters.
func (q query) has(names ...string) bool {
	return slices.ContainsFunc(q, func(a argument) bool { return slices.Contains(names, a.name) })
}

// oneOf returns a parser that accepts the given words in any letter case.
func oneOf(words ...string) func(string) (string, error) {
	return func(text string) (string, error) {
		if word := fold(text); slices.Contains(words, word) {
			return word, nil
		}
		return "", expected(words)
	}
}

// expected returns an error that lists two or more choices.
func expected(choices []string) error {
	last := len(choices) - 1
	return fmt.Errorf("expected %s or %s", strings.Join(choices[:last], ", "), choices[last])
}

// parseSwitch parses a parameter that is on or off.
func parseSwitch(text string) (bool, error) {
	switch fold(text) {
	case "1", "true", "on", "yes":
		return true, nil
	case "0", "false", "off", "no":
		return false, nil
	}
	return false, errors.New("expected 1 or 0")
}

// window is a value of the parameter "window".
type window struct {
	name  string
	index int           // an index of likes.Windows, if the window is one of them
	unit  calendar.Unit // 0 unless the window is a period of the calendar
}

var (
	allTime        = window{name: "all"}
	historyWindows = append(shortWindows(),
		window{name: "1h", unit: calendar.Hour}, window{name: "1d", unit: calendar.Day})
	trendingWindows = slices.Concat(historyWindows,
		[]window{{name: "7d", unit: calendar.Week}, {name: "30d", unit: calendar.Month}, allTime})
)

func shortWindows() (all []window) {
	for i, w := range likes.Windows {
		all = append(all, window{name: w.Name, index: i})
	}
	return all
}

// windowWords holds other spellings of windows.
var windowWords = map[string]string{"hour": "1h", "day": "1d", "week": "7d", "1w": "7d", "1 week": "7d"}

// windowOf returns the choice that the parameter "window" names, or whose name states the same length. The default
// is the first choice.
func windowOf(q query, choices []window) (window, error) {
	return single(q, "window", choices[0], func(text string) (window, error) {
		text = cmp.Or(windowWords[fold(text)], text)
		length := lengthOf(text)
		var names []string
		for _, w := range choices {
			if fold(text) == w.name || length > 0 && length == lengthOf(w.name) {
				return w, nil
			}
			names = append(names, w.name)
		}
		return window{}, expected(names)
	})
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

// instantIn returns a parser like [parseInstant], for which a date stands for its beginning in a zone.
func instantIn(zone *time.Location) func(string) (time.Time, error) {
	return func(text string) (time.Time, error) {
		at, err := parseInstant(text)
		if err != nil || len(fold(text)) > len(time.DateOnly) {
			return at, err
		}
		return notBefore1970(calendar.Midnight(at.Year(), at.Month(), at.Day(), zone)), nil
	}
}

// notBefore1970 returns t, or the epoch if that is later. Windows are numbered from the epoch.
func notBefore1970(t time.Time) time.Time {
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
