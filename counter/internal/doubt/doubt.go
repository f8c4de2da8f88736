// Package doubt gives a stable code to each reason why counter stops to ask, or calls a backup doubtful. Scripts get
// the codes with --output json, so that they need not match the wording of a message.
package doubt

import (
	"fmt"
	"slices"
)

// Code names a doubt. It never changes, and is never used for another doubt.
type Code string

// Errorf is like [fmt.Errorf], for an error that has the code.
func (c Code) Errorf(format string, args ...any) error { return Mark(fmt.Errorf(format, args...), c) }

// Mark returns an error with the text of err that also has some codes.
func Mark(err error, codes ...Code) error { return &marked{err, codes} }

type marked struct {
	error
	codes []Code
}

func (m *marked) Unwrap() error { return m.error }

// In returns the codes of an error and of all that it wraps, each once.
func In(err error) (codes []Code) {
	var wrapped []error
	switch e := err.(type) { //nolint:errorlint // it walks the whole tree, while errors.As stops at the first match
	case *marked:
		codes, wrapped = Add(nil, e.codes...), []error{e.error}
	case interface{ Unwrap() error }:
		wrapped = []error{e.Unwrap()}
	case interface{ Unwrap() []error }:
		wrapped = e.Unwrap()
	}
	for _, inner := range wrapped {
		codes = Add(codes, In(inner)...)
	}
	return codes
}

// Add appends the codes that a list lacks.
func Add(list []Code, codes ...Code) []Code {
	for _, c := range codes {
		if !slices.Contains(list, c) {
			list = append(list, c)
		}
	}
	return list
}
