// Package query parses what a request to the gateway asks for: its parameters, lists of video ids, windows, instants
// and time zones. It accepts the spellings of people and of URL libraries, and its errors say what is expected.
package query

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"distributed-counter/internal/http/respond"
)

// Parameter is a parameter of a query.
type Parameter struct {
	Name, Text string
	Example    any
	Values     []any  // the documented values; nil if they are too many to list
	Shown      string // the value in the example on the reference page; "" leaves the parameter out
}

// Args holds the parameters of a request that its route takes, in the order of the request.
type Args []Arg

// Arg is one name=value pair of a query.
type Arg struct {
	Name  string // as the route spells it
	Value string
	raw   string // the value as it was sent, still percent-encoded
}

// Parse returns the arguments for the given parameters. It accepts their names in any letter case, and skips all
// other names.
func Parse(raw string, parameters []Parameter) (Args, error) {
	var q Args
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
			return nil, BadRequest("parse the query: %v: expected percent-encoded name=value pairs with & between them", err)
		}
		name, _, _ = strings.Cut(fold(name), "[") // some libraries write a list as ids[]=… or ids[0]=…
		for _, p := range parameters {
			if name == p.Name {
				q = append(q, Arg{p.Name, value, rawValue})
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

// BadRequest returns an error that is answered with 400.
func BadRequest(format string, args ...any) error {
	return respond.NewError(http.StatusBadRequest, fmt.Sprintf(format, args...))
}

// fold returns a text in lower case, without the spaces around it.
func fold(text string) string { return strings.ToLower(strings.TrimSpace(text)) }

// Single returns the parsed value of a parameter that takes one value, or the fallback if the query lacks the
// parameter. It refuses a second value with another meaning.
func Single[T comparable](q Args, name string, fallback T, parse func(string) (T, error)) (T, error) {
	result, found := fallback, false
	for _, a := range q {
		if a.Name != name {
			continue
		}
		value, err := parse(a.Value)
		switch {
		case !found && err != nil:
			return fallback, BadRequest("%s: %v", name, err)
		case !found:
			result, found = value, true
		case err != nil || value != result:
			return fallback, BadRequest("%s: given more than once, with different values: expected one value", name)
		}
	}
	return result, nil
}

// Optional is like [Single], but returns nil if the parameter is missing or empty.
func Optional[T comparable](q Args, name string, parse func(string) (T, error)) (*T, error) {
	given := q.NonEmpty(name)
	if len(given) == 0 {
		return nil, nil
	}
	var none T
	value, err := Single(given, name, none, func(text string) (T, error) { return parse(strings.TrimSpace(text)) })
	return &value, err
}

// NonEmpty returns the arguments of some parameters, without those whose value is empty.
func (q Args) NonEmpty(names ...string) (given Args) {
	for _, a := range q {
		if a.Value != "" && slices.Contains(names, a.Name) {
			given = append(given, a)
		}
	}
	return given
}

// Has reports whether the query has any of the parameters.
func (q Args) Has(names ...string) bool {
	return slices.ContainsFunc(q, func(a Arg) bool { return slices.Contains(names, a.Name) })
}

// OneOf returns a parser that accepts the given words in any letter case.
func OneOf(words ...string) func(string) (string, error) {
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

// ParseSwitch parses a parameter that is on or off.
func ParseSwitch(text string) (bool, error) {
	switch fold(text) {
	case "1", "true", "on", "yes":
		return true, nil
	case "0", "false", "off", "no":
		return false, nil
	}
	return false, errors.New("expected 1 or 0")
}

// UpTo returns a parser that accepts the numbers from 1 to most.
func UpTo(most int) func(string) (int, error) {
	return func(text string) (int, error) {
		n, err := strconv.Atoi(strings.TrimSpace(text))
		if err != nil || n < 1 || n > most {
			return 0, fmt.Errorf("expected a number from 1 to %d", most)
		}
		return n, nil
	}
}
