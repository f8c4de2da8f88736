package group

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"slices"
	"testing"
)

func id(n byte) ID { return ID{n, 0xff} }

// The encoded bytes must not change, because processors of different versions share a group.
func TestEncodings(t *testing.T) {
	for _, tt := range []struct {
		name  string
		bytes []byte
		want  string
	}{
		{"join", appendSelf(nil, id(7), "10.0.0.1:9200"),
			"01" + "07ff0000000000000000000000000000" + "000d31302e302e302e313a39323030"},
		{"assignment", appendMembers(nil, []Member{{"one", id(1), "a:1"}, {"two", id(2), "b:2"}}),
			"010002" + "00036f6e65" + "01ff0000000000000000000000000000" + "0003613a31" + "000374776f" + "02ff0000000000000000000000000000" + "0003623a32"},
		{"copies", appendCopies(nil, map[int32]Copy{2: Kept, 1: Current, 258: Behind}), "0003" + "0000000103" + "0000000202" + "0000010201"},
		{"followed", appendFollowed(nil, []Followed{{1, false}, {258, true}}), "0002" + "0000000100" + "0000010201"},
		{"greeting", greeting(id(7)), "4c494b45" + "01" + "07ff0000000000000000000000000000"},
		{"notice", notice{"likes", 258}.append(nil), "02" + "00000102" + "056c696b6573"},
	} {
		if got := hex.EncodeToString(tt.bytes); got != tt.want {
			t.Errorf("%s: got %s, want %s", tt.name, got, tt.want)
		}
	}
}

func FuzzMembers(f *testing.F) {
	f.Add(appendMembers(nil, []Member{{"one", id(1), "a:1"}, {"two", id(2), "b:2"}}))
	f.Add(appendFollowed(appendMembers(nil, nil), []Followed{{3, true}}))
	f.Add([]byte{version, 0xff, 0xff})
	f.Fuzz(func(t *testing.T, b []byte) {
		members, rest, err := parseMembers(b)
		if err != nil {
			return
		}
		if again := append(appendMembers(nil, members), rest...); !bytes.Equal(b, again) {
			t.Errorf("parsed %x, and encoded it as %x", b, again)
		}
		for _, f := range parseFollowed(rest) {
			if again := appendFollowed(nil, []Followed{f}); !bytes.Contains(rest, again[2:6]) {
				t.Errorf("parsing %x returned partition %d, which is not in the list", rest, f.Partition)
			}
		}
	})
}

func FuzzSelf(f *testing.F) {
	f.Add(appendSelf(nil, id(7), "10.0.0.1:9200"))
	f.Fuzz(func(t *testing.T, b []byte) {
		id, addr, rest, err := parseSelf(b)
		if err != nil {
			return
		}
		if again := append(appendSelf(nil, id, addr), rest...); !bytes.Equal(b, again) {
			t.Errorf("parsed %x, and encoded it as %x", b, again)
		}
		if copies, follows := parseCopies(rest); !follows && len(copies) > 0 {
			t.Errorf("got copies %v from an incomplete list", copies)
		}
	})
}

// If member A watches member B, then B also watches A. So B already knows A when A connects.
func TestNeighborsAreMutual(t *testing.T) {
	for _, n := range []int{1, 2, 3, mostPeers, mostPeers + 1, 50, 255} {
		members := make([]Member, n)
		for i := range members {
			members[i] = Member{fmt.Sprint(i), id(byte(i)), "a:1"}
		}
		want := min(n-1, 2*ringSide)
		if n <= mostPeers {
			want = n - 1
		}
		for _, m := range members {
			near := neighbors(members, m.ID)
			if len(near) != want {
				t.Fatalf("in a group of %d, member %s watches %d others, want %d", n, m.MemberID, len(near), want)
			}
			for _, other := range near {
				if !slices.Contains(neighbors(members, other.ID), m) {
					t.Errorf("%d members: %s watches %s, but not the other way round", n, m.MemberID, other.MemberID)
				}
			}
		}
	}
}
