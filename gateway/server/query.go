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

	"distributed-counter/likes"
)

// query holds the parameters of a request that its route takes, in the order of the request.
type query []argument

// argument is one name=value pair of a query.
type argument struct {
	name  string // as the route spells it
	value string
	raw   string // the value as it was sent, still percent-encoded
}

// parseQuery returns the arguments for the given parameters. It accepts their names in any letter case, and refuses
// their synonyms. It skips all other names, because clients add such names to bypass caches.
func parseQuery(raw string, parameters []parameter) (query, error) {
	var q query
	for pair := range strings.SplitSeq(raw, "&") {
		rawName, rawValue, _ := strings.Cut(pair, "=")
		name, nameErr := url.QueryUnescape(rawName)
		value, err := url.QueryUnescape(rawValue)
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
				q = append(q, argument{p.Name, value, rawValue})
			} else if slices.Contains(p.synonyms, name) {
				return nil, badRequest("there is no parameter '%s': use '%s'", name, p.Name)
			}
		}
	}
	return q, nil
}

func badRequest(format string, args ...any) error {
	return problem{http.StatusBadRequest, fmt.Sprintf(format, args...)}
}

// fold returns a text in lower case, without the spaces around it.
func fold(text string) string { return strings.ToLower(strings.TrimSpace(text)) }

// single returns the parsed value of a parameter that takes one value, or the fallback if the query lacks the
// parameter. The parameter may be repeated only with the same meaning.
func single[T comparable](q query, name string, fallback T, parse func(string) (T, error)) (T, error) {
	result, found := fallback, false
	for _, a := range q {
		if a.name != name {
			continue
		}
		value, err := parse(a.value)
		if err != nil {
			return fallback, badRequest("%s: %v", name, err)
		}
		if found && value != result {
			return fallback, badRequest("%s: given more than once, with different values: expected one value", name)
		}
		result, found = value, true
	}
	return result, nil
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

// parseWindow returns the index into likes.Windows of the window whose name states the same length as the text.
func parseWindow(text string) (int, error) {
	length := lengthOf(text)
	var names []string
	for i, w := range likes.Windows {
		if length > 0 && length == lengthOf(w.Name) {
			return i, nil
		}
		names = append(names, w.Name)
	}
	return 0, expected(names)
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
