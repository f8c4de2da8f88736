package joindata

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kbin"
)

// Join is the user data with which a processor joins the group of a stage. Its numbers are big-endian:
//
//	part     bytes
//	version  1; it is always 1
//	id       16
//	address  2 for its length, and the text
//	copies   2 for their number, and 4 + 1 for each; or none
//	state    1: able is 0, unable 1, and wary 2
//	notes    "standing: host=H admin=A missed=2,3 aside=F "
//
// The folder F is escaped as in a URL's query. Readers ignore words that they do not know.
type Join struct {
	ID   [16]byte // of this run of the process
	Addr string   // at which other processors watch it; empty if they cannot

	Follows bool           // it can be a standby; otherwise the copies are left out
	Copies  map[int32]byte // a group.Copy for each partition

	Standing
}

const (
	version      = 1
	notesMark    = "standing:"
	longestAddr  = 1 << 10
	longestNotes = 400
)

// The states of a member.
const (
	able byte = iota
	unable
	wary
)

// Append appends the encoding. If the notes are too long, it shortens Aside to its last name, or leaves all notes out.
func (j Join) Append(b []byte) []byte {
	b = append(b, version)
	b = append(b, j.ID[:]...)
	b = kbin.AppendString(b, j.Addr)
	if j.Follows {
		b = kbin.AppendUint16(b, uint16(len(j.Copies)))
		for _, partition := range slices.Sorted(maps.Keys(j.Copies)) {
			b = kbin.AppendInt32(b, partition)
			b = append(b, j.Copies[partition])
		}
	}
	b = append(b, j.state())
	return append(b, j.notes()...)
}

func (s Standing) state() byte {
	switch {
	case s.Unable:
		return unable
	case s.Wary:
		return wary
	}
	return able
}

func (s Standing) notes() string {
	var missed []string
	for _, broker := range s.Missed {
		missed = append(missed, strconv.Itoa(int(broker)))
	}
	lastName := s.Aside[strings.LastIndexByte(s.Aside, '/')+1:]
	for _, aside := range []string{s.Aside, lastName} {
		text := fmt.Sprintf("%s host=%s admin=%s missed=%s aside=%s ",
			notesMark, s.Host, s.Admin, strings.Join(missed, ","), url.QueryEscape(aside))
		if len(text) <= longestNotes {
			return text
		}
	}
	return ""
}

// ParseJoin parses the data of a member. Parts that are missing at the end stay zero. Data in any other format gives
// the zero Join, which describes a member that has no address.
func ParseJoin(userData []byte) Join {
	var j Join
	r := kbin.Reader{Src: userData}
	if r.Int8() != version {
		return Join{}
	}
	copy(j.ID[:], r.Span(len(j.ID)))
	j.Addr = r.String()
	j.Follows = beginsWithCopies(r.Src)
	if j.Follows {
		j.Copies = readCopies(&r)
	}
	if !r.Ok() || len(j.Addr) > longestAddr {
		return Join{}
	}
	if len(r.Src) == 0 {
		return j
	}
	j.Unable = r.Src[0] == unable
	j.Wary = r.Src[0] == wary
	for word := range strings.FieldsSeq(string(r.Src[1:])) {
		if key, value, isNote := strings.Cut(word, "="); isNote {
			j.setNote(key, value)
		}
	}
	return j
}

// beginsWithCopies tells the copies from a state with its text, which has no zero byte. The second byte of an empty
// list is zero. So is the third of any other list, since no topic has 2²⁴ partitions.
func beginsWithCopies(b []byte) bool {
	return len(b) > 1 && b[1] == 0 || len(b) > 2 && b[2] == 0
}

func readCopies(r *kbin.Reader) map[int32]byte {
	copies := make(map[int32]byte)
	for left := r.Uint16(); left > 0 && r.Ok(); left-- {
		partition := r.Int32()
		copies[partition] = byte(r.Int8())
	}
	return copies
}

func (s *Standing) setNote(key, value string) {
	switch key {
	case "host":
		s.Host = value
	case "admin":
		s.Admin = value
	case "aside":
		s.Aside, _ = url.QueryUnescape(value) // empty if it is malformed
	case "missed":
		for text := range strings.SplitSeq(value, ",") {
			if broker, err := strconv.ParseInt(text, 10, 32); err == nil {
				s.Missed = append(s.Missed, int32(broker))
			}
		}
	}
}
