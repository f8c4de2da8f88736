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
