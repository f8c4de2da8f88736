package server

import (
	"strconv"

	"distributed-counter/internal/problem"
	"distributed-counter/likes"
)

// The answers that each page view needs are appended piece by piece, since reflection would take most of their time.
// The bytes are those that problem.Encode gives for the answers' types.

const jsonType = "application/json; charset=utf-8"

func appendID(b []byte, id likes.VideoID) []byte {
	for _, c := range id {
		if c == '"' || c == '\\' || c == '\u2028' || c == '\u2029' {
			return append(b, problem.Encode(id)...)
		}
	}
	return append(append(append(b, '"'), id...), '"')
}

func appendCounted(b []byte, counted *bool) []byte {
	if counted == nil {
		return b
	}
	return strconv.AppendBool(append(b, `,"counted":`...), *counted)
}

// appendEnd appends f as the last members of an object, and closes the object.
func (f freshness) appendEnd(b []byte) []byte {
	asOf := "null"
	if f.AsOf != nil {
		asOf = `"` + f.AsOf.String() + `"`
	}
	b = append(append(b, `,"as_of":`...), asOf...)
	return append(strconv.AppendBool(append(b, `,"stale":`...), f.Stale), '}')
}
