// Package standing describes what a processor says about itself when it joins a group. Kafka keeps that with the
// member, so "counter status" can read it even if it cannot reach the processor.
package standing

import (
	"bytes"
	"fmt"
	"strconv"
	"strings"

	"distributed-counter/internal/notes"
)

// Standing is the state of a processor.
type Standing struct {
	Unable bool // it cannot work, so others should take its partitions
	Wary   bool // it could not work a moment ago, so it should not get its partitions back yet

	Host   string  // its own address on the way to the brokers, which see another one behind NAT
	Admin  string  // the address at which it serves its health; the host may be a wildcard
	Missed []int32 // the brokers that it cannot reach
}

// CannotReach begins the reason with which /readyz names the brokers that the processor misses.
const CannotReach = "this processor cannot reach "

// mark begins the text.
const mark = "standing:"

// longest bounds the text, in bytes. Package group tells it from a list of copies by its shortness.
const longest = 400

// AppendNotes appends Host, Admin and Missed as notes. It leaves all out if they are too long.
func (s Standing) AppendNotes(b []byte) []byte {
	missed := strings.ReplaceAll(strings.Trim(fmt.Sprint(s.Missed), "[]"), " ", ",")
	if text := fmt.Sprintf("%s host=%s admin=%s missed=%s ", mark, s.Host, s.Admin, missed); len(text) <= longest {
		return append(b, text...)
	}
	return b
}

// In returns Host, Admin and Missed from the data with which a member has joined. They are empty for the processors
// of releases that state none.
func In(userData []byte) (s Standing) {
	_, after, _ := bytes.Cut(userData, []byte(mark))
	text := string(after)
	s.Host, s.Admin = notes.Value(text, "host"), notes.Value(text, "admin")
	for id := range strings.SplitSeq(notes.Value(text, "missed"), ",") {
		if n, err := strconv.ParseInt(id, 10, 32); err == nil {
			s.Missed = append(s.Missed, int32(n))
		}
	}
	return s
}
