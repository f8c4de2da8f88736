package main

import (
	"bytes"
	"fmt"
	"strconv"
	"time"
)

// rows collects the rows of an output. There are millions of them, so it
// searches for the fields that it needs instead of decoding JSON.
type rows struct {
	answer
	starts map[string]time.Time // the few distinct starts of windows, by their text
}

// add adds a row. The row must be JSON without spaces between its tokens, and its id must need no escaping,
// which is true of a workload's ids. A missing field is an error; a wrong value changes r.answer.
func (r *rows) add(value []byte) error {
	length, ok := field(value, `"type":"`, '"')
	minutes := minutesOf(length)
	id, ok2 := field(value, `"video_uid":"`, '"')
	number, ok3 := field(value, `"count":`, ',')
	count, err := strconv.ParseUint(string(number), 10, 64)
	text, ok4 := field(value, `"window_start":"`, '"')
	if !ok || !ok2 || !ok3 || !ok4 || err != nil || minutes == 0 {
		return fmt.Errorf("output row %q: a field is missing or malformed", value)
	}
	start, known := r.starts[string(text)]
	if !known {
		if start, err = time.Parse(time.RFC3339, string(text)); err != nil {
			return fmt.Errorf("output row %q: %w", value, err)
		}
		r.starts[string(text)] = start
	}
	r.answer.add(minutes, start, id, count)
	return nil
}

// field returns the bytes after the prefix, up to the next byte that equals end.
func field(value []byte, prefix string, end byte) ([]byte, bool) {
	_, rest, ok := bytes.Cut(value, []byte(prefix))
	n := bytes.IndexByte(rest, end)
	if !ok || n < 0 {
		return nil, false
	}
	return rest[:n], true
}

// minutesOf returns a window's length by its name, or 0 for an unknown name.
func minutesOf(name []byte) int {
	for _, minutes := range windows {
		if string(name) == strconv.Itoa(minutes)+"min" {
			return minutes
		}
	}
	return 0
}
