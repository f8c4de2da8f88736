package server

import (
	"strconv"
	"time"

	"distributed-counter/internal/problem"
	"distributed-counter/likes"
)

// The answers that each page view needs are appended piece by piece, since reflection would take most of their time.
// The bytes are those that problem.Encode gives for the answers' types.

const jsonType = "application/json; charset=utf-8"

func (a manyAnswer) encode() []byte {
	const typical = 720 // bytes of a video with all final counts
	b := append(make([]byte, 0, typical*len(a.Videos)), `{"videos":[`...)
	for i, v := range a.Videos {
		b = appendID(append(appendComma(b, i), `{"id":`...), v.ID)
		b = append(strconv.AppendInt(append(b, `,"total":`...), v.Total, 10), `,"windows":{`...)
		for k, name := range sortedWindows {
			b = append(append(append(appendComma(b, k), '"'), name...), `":`...)
			b = v.Windows[name].append(b)
		}
		b = append(b, "}}"...)
	}
	return a.appendEnd(appendCounted(append(b, ']'), a.Counted))
}

// sortedWindows holds the names of likes.Windows in the order of a map's keys in JSON.
var sortedWindows = [len(likes.Windows)]string{"10min", "1min", "5min"}

func (c windowCounts) append(b []byte) []byte {
	b = c.Running.appendMembers(append(b, `{"running":{`...))
	if c.Final == nil {
		return append(b, `},"final":null}`...)
	}
	b = c.Final.appendMembers(append(b, `},"final":{`...))
	b = strconv.AppendUint(append(b, `,"late":`...), c.Final.Late, 10)
	return append(strconv.AppendInt(append(b, `,"total":`...), c.Final.Total, 10), "}}"...)
}

func (c bounded) appendMembers(b []byte) []byte {
	b = strconv.AppendUint(append(b, `"count":`...), c.Count, 10)
	if c.Unlikes > 0 {
		b = strconv.AppendUint(append(b, `,"unlikes":`...), c.Unlikes, 10)
	}
	b = c.Start.AppendFormat(append(b, `,"start":"`...), time.RFC3339Nano)
	return append(c.End.AppendFormat(append(b, `","end":"`...), time.RFC3339Nano), '"')
}

// appendComma begins the ith entry of a list.
func appendComma(b []byte, i int) []byte {
	if i == 0 {
		return b
	}
	return append(b, ',')
}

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
