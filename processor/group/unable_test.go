package group

import (
	"reflect"
	"testing"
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
		if unable := parseUnable([]byte(tc.data)); len(copies) != tc.copies || follows != tc.follows || unable != tc.unable {
			t.Errorf("%+v: got copies %v, follows %v, unable %v", tc, copies, follows, unable)
		}
	}
}
