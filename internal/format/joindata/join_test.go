package joindata

import (
	"bytes"
	"os"
	"reflect"
	"strconv"
	"strings"
	"testing"
)

// members returns the members of testdata/joins.txt by their names.
func members() map[string]Join {
	const addr = "10.0.0.1:9200"
	all := map[string]Join{
		"alone":   {},
		"standby": {Addr: addr, Follows: true, Copies: map[int32]byte{1: 3, 258: 1}},
		"unable":  {Addr: addr, Follows: true, Copies: map[int32]byte{}, Standing: Standing{Unable: true}},
		"wary":    {Addr: addr, Standing: Standing{Wary: true, Missed: []int32{2, 13}, Aside: "/my data/set-aside"}},
	}
	for name, j := range all {
		j.ID = [16]byte([]byte("0123456789abcdef"))
		j.Host, j.Admin = "10.0.0.1", "[::]:9100"
		all[name] = j
	}
	return all
}

type recording struct {
	release, member string
	data            []byte
}

func recordings(tb testing.TB) (all []recording) {
	text, err := os.ReadFile("testdata/joins.txt")
	if err != nil {
		tb.Fatal(err)
	}
	for _, line := range strings.Split(strings.TrimSpace(string(text)), "\n")[1:] {
		parts := strings.SplitN(line, " ", 3)
		data, err := strconv.Unquote(parts[2])
		if err != nil {
			tb.Fatal(line, err)
		}
		all = append(all, recording{parts[0], parts[1], []byte(data)})
	}
	return all
}

func TestJoinsOfReleases(t *testing.T) {
	all := recordings(t)
	for _, r := range all {
		want := members()[r.member]
		if !bytes.Contains(r.data, []byte(notesMark)) {
			want.Host, want.Admin = "", ""
		}
		if got := want.Append(nil); r.release == all[len(all)-1].release && !bytes.Equal(got, r.data) {
			t.Errorf("%s %s: encoded as %q, want %q", r.release, r.member, got, r.data)
		}
		if got := ParseJoin(r.data); !reflect.DeepEqual(got, want) {
			t.Errorf("%s %s: parsed as %+v, want %+v", r.release, r.member, got, want)
		}
	}
}

// The parser does not depend on the number of copies.
func TestLongJoins(t *testing.T) {
	for name, want := range members() {
		for p := int32(0); want.Follows && len(want.Copies) < 's'; p++ {
			want.Copies[p] = 2
		}
		if got := ParseJoin(want.Append(nil)); !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", name, got, want)
		}
	}
}

func TestLongNotesAreShortened(t *testing.T) {
	long := strings.Repeat("x", longestNotes)
	for name, tc := range map[string]struct{ given, want Standing }{
		"folder":  {Standing{Host: "h", Aside: long + "/set-aside"}, Standing{Host: "h", Aside: "set-aside"}},
		"address": {Standing{Wary: true, Host: "h", Admin: long}, Standing{Wary: true}},
	} {
		got := ParseJoin(Join{Standing: tc.given}.Append(nil))
		if !reflect.DeepEqual(got.Standing, tc.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
}

func FuzzJoin(f *testing.F) {
	for _, r := range recordings(f) {
		f.Add(r.data)
		f.Add(r.data[:len(r.data)/2])
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		j := ParseJoin(data)
		if j.notes() == "" {
			return // too long to be encoded
		}
		for partition := range j.Copies {
			if partition>>24 != 0 {
				return // no topic has it
			}
		}
		again := ParseJoin(j.Append(nil))
		if strings.HasSuffix(j.Aside, "/"+again.Aside) {
			j.Aside = again.Aside // shortened
		}
		if !reflect.DeepEqual(again, j) {
			t.Errorf("%q is parsed as %+v, and its encoding as %+v", data, j, again)
		}
	})
}
