// Package rawjson cuts the JSON of requests, lists and tables into its values, with errors for those who wrote it.
// Unlike encoding/json, it shows repeated members, all digits of a number, and halves of characters. The functions of
// rawjson.go need JSON whose syntax is valid.
package rawjson

import (
	"bytes"
	"encoding/json/jsontext"
	"errors"
	"fmt"
	"slices"
)

// Space holds the characters that JSON takes for white space.
const Space = " \t\r\n"

// Members calls f for each member of a JSON object. It returns an error if two members have the same name.
func Members(value []byte, f func(name, value []byte) error) error {
	seen := make([][]byte, 0, 4)
	return AllMembers(value, func(name, member []byte) error {
		if slices.ContainsFunc(seen, func(other []byte) bool { return bytes.Equal(name, other) }) {
			return fmt.Errorf("the member %.40q appears twice in one JSON object", name)
		}
		seen = append(seen, name)
		return f(name, member)
	})
}

// AllMembers calls f for each member of a JSON object, even if its name is repeated.
func AllMembers(value []byte, f func(name, value []byte) error) error {
	if jsontext.Value(value).Kind() != '{' {
		return errors.New("the JSON value is not an object")
	}
	return Each(value, f)
}

// Elements calls f for each element of an array.
func Elements(value []byte, f func(i int, value []byte) error) error {
	if value[0] != '[' {
		return errors.New("the JSON value is not an array")
	}
	i := -1
	return Each(value, func(_, element []byte) error {
		i++
		return f(i, element)
	})
}

// StringOrInteger decodes a string, or returns the digits of an integer, however many there are.
func StringOrInteger(value []byte) ([]byte, error) {
	switch {
	case value[0] != '-' && (value[0] < '0' || value[0] > '9'):
		return String(value)
	case bytes.ContainsAny(value, ".eE"):
		return nil, fmt.Errorf("the number %.40s has a fraction or an exponent, so its digits are uncertain: "+
			"write the exact text in quotes", value)
	}
	return value, nil
}

// TrimZeroFraction turns 3.0 into 3, and leaves all other values as they are.
func TrimZeroFraction(value []byte) []byte {
	if whole, ok := bytes.CutSuffix(bytes.TrimRight(value, "0"), []byte(".")); ok {
		return whole
	}
	return value
}

// String decodes a JSON string, as [Unquote] does.
func String(value []byte) ([]byte, error) {
	if value[0] != '"' {
		return nil, errors.New("the JSON value is not a string")
	}
	return Unquote(value)
}
