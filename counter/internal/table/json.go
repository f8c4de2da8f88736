package table

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	"distributed-counter/internal/rawjson"
)

// flattenHint says what to do about a value that is nested in a member.
const flattenHint = "put the value in its place, as jq -c '.user |= .id' does for a member user with an id"

// beginJSON finds the columns among the members of the first object.
func (r *Reader) beginJSON(w wanted) error {
	rest := r.data[len(jsonObject.FindSubmatch(r.data)[1]):]
	line := rest[:lineSize(rest)]
	var names, values []Cell
	err := eachMember(line, func(name []byte, value Cell) error {
		names, values = append(names, Cell{name, jsonString}), append(values, unwrap(value))
		return nil
	})
	if r.shape != nil && r.shape.what == jsonMap.what {
		if w.names(names) == 0 && len(w) > 1 {
			return fmt.Errorf("choose its members with %s and %s", w[0].Flag, w[1].Flag) // Explain names the shape
		}
		r.shape = nil
	}
	if err == nil {
		w = r.want(w, names)
		err = r.place(w, names, []sampled{{cells: values}}, len(names))
	}
	if err != nil {
		return fmt.Errorf("line %d: %w", 1+lines(r.data[:len(r.data)-len(rest)]), err)
	}
	r.Notef("JSON Lines")
	r.names = names
	for i, place := range r.places {
		r.members = append(r.members, string(names[place].Text))
		r.Notef("%s: %.40q", w[i].Flag, r.members[i])
	}
	return nil
}

// enclosingMember returns the member with an object or an array into which a path leads, such as actor for
// actor.login, .actor.login or actor[0]. It returns "" if there is none.
func enclosingMember(path string, members []Head) string {
	path = strings.TrimLeft(path, "$./") // as jq, JSONPath and JSON Pointer begin
	for _, m := range members {
		rest, begins := strings.CutPrefix(path, m.Name)
		nested := m.First.Kind == jsonOther && bytes.IndexAny(m.First.Text, "{[") == 0
		if nested && begins && strings.IndexAny(rest, ".[/") == 0 {
			return m.Name
		}
	}
	return ""
}

// lineSize returns the size of the first line, with its end.
func lineSize(data []byte) int {
	for i, c := range data {
		if c == '\n' || c == '\r' && i+1 < len(data) && data[i+1] != '\n' {
			return i + 1
		}
	}
	return len(data)
}

// readObject is readRow for JSON Lines.
func (r *Reader) readObject() (n int, isData bool, err error) {
	if n = lineSize(r.data); n == len(r.data) && !r.ended {
		return 0, false, errMore
	}
	line := trim(r.data[:n])
	if len(line) == 0 || line[0] != '{' && (remark.Match(line) || bytes.HasPrefix(line, []byte("//"))) {
		r.Skip()
		return n, false, nil
	}
	clear(r.cells)
	err = eachMember(line, func(name []byte, value Cell) error {
		i := slices.IndexFunc(r.members, func(member string) bool { return member == string(name) })
		if i < 0 {
			r.ignore(name, value)
			return nil
		}
		if r.cells[i].Kind != bare {
			return fmt.Errorf("the member %q occurs twice", name)
		}
		if value = unwrap(value); value.Kind == jsonOther && bytes.IndexByte([]byte("{[tf"), value.Text[0]) >= 0 {
			return fmt.Errorf("the member %q is neither a string nor a number, but %.60s: %s", name, value.Text, flattenHint)
		}
		r.cells[i] = value
		return nil
	})
	if c := &r.cells[r.optional]; r.optional > 0 && c.Kind == bare {
		*c = Cell{[]byte("null"), jsonOther}
	}
	for i, c := range r.cells {
		if err == nil && c.Kind == bare {
			err = fmt.Errorf("the member %q is missing", r.members[i])
		}
	}
	return n, true, err
}

// unwrap returns the value for which an object stands in the exports of MongoDB, Firestore, Parse and DynamoDB, and
// any other cell as it is.
func unwrap(c Cell) Cell {
	if c.Kind != jsonOther || c.Text[0] != '{' {
		return c
	}
	inner, nanos, known := c, 0, true
	err := eachMember(c.Text, func(name []byte, value Cell) error {
		switch string(name) {
		case "$oid", "$uuid", "$date", "$numberInt", "$numberLong", "iso", "objectId",
			"S", "N", "BOOL", "_seconds", "seconds":
			inner = value
		case "$numberDouble", "$numberDecimal": // its point is a decimal point
			inner = Cell{value.Text, jsonOther}
		case "_nanoseconds", "nanoseconds", "nanos":
			nanos = atoi(string(value.Text))
		case "__type", "className":
		default:
			known = false
		}
		return nil
	})
	switch {
	case err != nil || !known || len(inner.Text) == 0 || len(inner.Text) == len(c.Text):
		return c
	case nanos > 0:
		return Cell{fmt.Appendf(nil, "%s.%09d", inner.Text, nanos), jsonOther}
	}
	return unwrap(inner)
}

// eachMember calls see for the members of an object, also for one that occurs twice.
func eachMember(line []byte, see func(name []byte, value Cell) error) error {
	if !rawjson.Valid(line) || line[0] != '{' {
		return errors.New("the line is not one whole JSON object: write one per line, as jq -c does")
	}
	return rawjson.Each(line, func(name, value []byte) error {
		if value[0] != '"' {
			return see(name, Cell{value, jsonOther})
		}
		text, err := rawjson.Unquote(value)
		if err != nil { // keep half of a character invalid, so that it passes for no id
			text = bytes.ReplaceAll(text, []byte("\ufffd"), []byte{0xff})
		}
		return see(name, Cell{text, jsonString})
	})
}

// appendJSON appends text, which is UTF-8 without control characters, as a string.
func appendJSON(to, text []byte) []byte {
	to = append(to, '"')
	for _, c := range text {
		if c == '"' || c == '\\' {
			to = append(to, '\\')
		}
		to = append(to, c)
	}
	return append(to, '"')
}
