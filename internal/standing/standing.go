// Package standing describes what a processor says about itself when it joins a group. Kafka keeps that with the
// member, so "counter status" can read it even if it cannot reach the processor.
package standing

import (
	"bytes"
	"fmt"
	"net/url"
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
	Aside  string  // its folder of stores that were set aside, unless there are none
}

// CannotReach begins the reason with which /readyz names the brokers that the processor misses.
const CannotReach = "this processor cannot reach "

// mark begins the text.
const mark = "standing:"

// longest bounds the text, in bytes. Package group tells it from a list of copies by its shortness.
const longest = 400

// AppendNotes appends Host and the later fields as notes. If they are too long, it shortens Aside, or leaves all out.
func (s Standing) AppendNotes(b []byte) []byte {
	missed := strings.ReplaceAll(strings.Trim(fmt.Sprint(s.Missed), "[]"), " ", ",")
	for _, aside := range []string{s.Aside, s.Aside[strings.LastIndexByte(s.Aside, '/')+1:]} {
		text := fmt.Sprintf("%s host=%s admin=%s missed=%s aside=%s ",
			mark, s.Host, s.Admin, missed, url.QueryEscape(aside))
		if len(text) <= longest {
			return append(b, text...)
		}
	}
	return b
}

// In returns the notes from the data with which a member has joined. They are empty for the processors
// of releases that state none.
func In(userData []byte) (s Standing) {
	_, after, _ := bytes.Cut(userData, []byte(mark))
	text := string(after)
	s.Host, s.Admin = notes.Value(text, "host"), notes.Value(text, "admin")
	s.Aside, _ = url.QueryUnescape(notes.Value(text, "aside"))
	for id := range strings.SplitSeq(notes.Value(text, "missed"), ",") {
		if n, err := strconv.ParseInt(id, 10, 32); err == nil {
			s.Missed = append(s.Missed, int32(n))
		}
	}
	return s
}
