package group

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"distributed-counter/internal/standing"
)

// An unable member gives its partitions up first, and their standby stays. Then the standby leads them.
func TestUnableMemberHandsOver(t *testing.T) {
	members := []candidate{
		{owned: []int32{0, 1}, follows: true, unable: true},
		{owned: []int32{2}, follows: true, copies: map[int32]Copy{0: Current, 1: Current}},
	}
	want := func(want ...duties) {
		t.Helper()
		if got := assign(members, 3, 1); !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, want %+v", got, want)
		}
	}
	want(duties{}, duties{leads: []int32{2}, follows: []Followed{{Partition: 0}, {Partition: 1}}})
	members[1].unable = true // nobody can take over
	want(divide(members, 3, 1)...)
	members[0].owned, members[1].unable = nil, false
	want(duties{}, duties{leads: []int32{0, 1, 2}})
}

// A wary member keeps what it leads, but gets nothing back, whatever it claims from an earlier generation.
func TestWaryMember(t *testing.T) {
	for name, tc := range map[string]struct {
		members []candidate
		want    []duties
	}{
		"its link has healed": {
			[]candidate{{owned: []int32{0}, generation: 1, wary: true}, {owned: []int32{0, 1}, generation: 2}},
			[]duties{{}, {leads: []int32{0, 1}}},
		},
		"a broker is back for everybody": {
			[]candidate{{owned: []int32{1}, generation: 2, wary: true}, {owned: []int32{0}, generation: 2}},
			[]duties{{leads: []int32{1}}, {leads: []int32{0}}},
		},
		"one member has not noticed that yet": {
			[]candidate{{owned: []int32{1}, generation: 2, wary: true}, {owned: []int32{0}, generation: 2, unable: true}},
			[]duties{{leads: []int32{1}}, {leads: []int32{0}}},
		},
		"nobody else is left": {[]candidate{{wary: true}}, []duties{{leads: []int32{0, 1}}}},
	} {
		if got := assign(tc.members, 2, 0); !reflect.DeepEqual(got, tc.want) {
			t.Errorf("%s: got %+v, want %+v", name, got, tc.want)
		}
	}
}

// A standing reaches the member that assigns, and operators, with and without a list of copies.
func TestStandingEncoding(t *testing.T) {
	for _, copies := range [][]byte{nil, appendCopies(nil, map[int32]Copy{2: Current})} {
		for _, admin := range []string{"[::]:9100", strings.Repeat("x", 300), strings.Repeat("x", 2000)} {
			for _, s := range []standing.Standing{{}, {Unable: true, Missed: []int32{2, 13}}, {Wary: true, Aside: "/my data/set-aside"}} {
				s.Host, s.Admin = "10.0.0.1", admin
				data := append(appendStanding(slices.Clone(copies), s), readsShares+readsImports...)
				got := standing.In(data)
				got.Unable, got.Wary = parseStanding(data)
				if len(admin) > 1000 {
					s.Host, s.Admin, s.Missed, s.Aside = "", "", nil, ""
				}
				if _, follows := parseCopies(data); !reflect.DeepEqual(got, s) || follows != (copies != nil) || !ReadsShares(data) {
					t.Errorf("%.80q: got %+v, follows %v; want %+v", data, got, follows, s)
				}
			}
		}
	}
}

// The mark of an unable member does not change how its copies are read.
func TestUnableEncoding(t *testing.T) {
	for _, tc := range []struct {
		data            string
		copies          int
		follows, unable bool
	}{
		{"", 0, false, false},
		{"\x01", 0, false, true},
		{"\x00" + readsImports, 0, false, false},
		{"\x01" + readsImports, 0, false, true},
		{"\x00" + readsShares + readsImports, 0, false, false},
		{"\x01" + readsShares + readsImports, 0, false, true},
		{"\x00\x00\x00" + readsImports, 0, true, false},
		{"\x00\x00\x01", 0, true, true},
		{"\x00\x01\x00\x00\x00\x02\x01", 1, true, false},
		{"\x00\x01\x00\x00\x00\x02\x01\x01", 1, true, true},
	} {
		copies, follows := parseCopies([]byte(tc.data))
		if unable, _ := parseStanding([]byte(tc.data)); len(copies) != tc.copies || follows != tc.follows || unable != tc.unable {
			t.Errorf("%+v: got copies %v, follows %v, unable %v", tc, copies, follows, unable)
		}
	}
}
