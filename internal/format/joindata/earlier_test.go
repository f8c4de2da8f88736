package joindata

import (
	"bytes"
	"encoding/binary"
	"net/url"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

// parseAsEarlier takes the steps of the parsers of 7e253210. Each release before it takes only some of these steps.
// Do not improve it.
func parseAsEarlier(data []byte) (j Join) {
	if data[0] != 1 {
		return j
	}
	j.ID = [16]byte(data[1:])
	end := 19 + int(binary.BigEndian.Uint16(data[17:]))
	j.Addr = string(data[19:end])
	rest := data[end:]
	if n := int(binary.BigEndian.Uint16(rest)); len(rest) >= 2+5*n {
		j.Follows = true
		j.Copies = make(map[int32]byte)
		for i := range n {
			entry := rest[2+5*i:]
			j.Copies[int32(binary.BigEndian.Uint32(entry))] = entry[4]
		}
		rest = rest[2+5*n:]
	}
	j.Unable = len(rest) > 0 && rest[0] == 1
	j.Wary = len(rest) > 0 && rest[0] == 2

	_, text, _ := strings.Cut(string(data), "standing:")
	note := func(key string) string {
		for word := range strings.FieldsSeq(text) {
			if value, ok := strings.CutPrefix(word, key+"="); ok {
				return value
			}
		}
		return ""
	}
	j.Host, j.Admin = note("host"), note("admin")
	j.Aside, _ = url.QueryUnescape(note("aside"))
	for id := range strings.SplitSeq(note("missed"), ",") {
		if n, err := strconv.ParseInt(id, 10, 32); err == nil {
			j.Missed = append(j.Missed, int32(n))
		}
	}

	if bytes.Contains(data, []byte("knows-chores ")) {
		j.Capabilities = append(j.Capabilities, KnowsChores)
	}
	if bytes.HasSuffix(data, []byte("shares imports")) {
		j.Capabilities = append(j.Capabilities, ReadsShares)
	}
	if bytes.HasSuffix(data, []byte("imports")) {
		j.Capabilities = append(j.Capabilities, ReadsImports)
	}
	return j
}

// misread returns the data of a member with these capabilities that earlier releases read wrongly, or nil. It tries
// notes of every length.
func misread(capabilities []Capability) []byte {
	for _, j := range members(capabilities) {
		for length := range longestNotes {
			j.Admin = strings.Repeat("x", length)
			data := j.Append(nil)
			want := ParseJoin(data)
			want.Capabilities = []Capability{KnowsChores, ReadsShares, ReadsImports}
			if !reflect.DeepEqual(parseAsEarlier(data), want) {
				return data
			}
		}
	}
	return nil
}

func TestEarlierReleasesReadTheCapabilities(t *testing.T) {
	// filled returns the capabilities of 7e253210 behind a new one, with which they take so many bytes.
	filled := func(size int) []Capability {
		word := strings.Repeat("a", size-len(" knows-chores shares imports"))
		return []Capability{Capability(word), KnowsChores, ReadsShares, ReadsImports}
	}
	for name, tc := range map[string]struct {
		capabilities []Capability
		readable     bool
	}{
		"those of this release": {Capabilities(), true},
		"as many as fit":        {filled(175), true},
		"one byte too many":     {filled(176), false},
		"a new one at the end":  {append(Capabilities(), "new"), false},
	} {
		data := misread(tc.capabilities)
		if tc.readable && data != nil {
			t.Errorf("%s: earlier releases misread %q", name, data)
		}
		if !tc.readable && data == nil {
			t.Errorf("%s: the test does not notice that earlier releases misread it", name)
		}
	}
}
