package main

import (
	"bytes"
	"fmt"
	"strconv"
	"time"
)

// rows collects the final counts (rows) that a run has published. There are millions of them, so
// [rows.add] searches for the fields that it needs instead of decoding JSON.
type rows struct {
	answer
	starts map[string]time.Time // the few distinct starts of windows, by their text
}

// add adds a row. The row must be JSON without spaces between its tokens. Its video id must contain
// no escaped characters; that holds for the ids of all workloads. If a field is missing, add returns
// an error. A wrong value is detected later, when r.answer is compared with the expected answer.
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

// field returns the bytes after the prefix, up to the next byte that equals the argument end.
func field(value []byte, prefix string, end byte) ([]byte, bool) {
	_, rest, ok := bytes.Cut(value, []byte(prefix))
	n := bytes.IndexByte(rest, end)
	if !ok || n < 0 {
		return nil, false
	}
	return rest[:n], true
}

// minutesOf returns the length in minutes of the window with the given name, or 0 if the name is unknown.
func minutesOf(name []byte) int {
	for _, minutes := range windows {
		if string(name) == strconv.Itoa(minutes)+"min" {
			return minutes
		}
	}
	return 0
}
