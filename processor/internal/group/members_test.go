package group

import (
	"bytes"
	"encoding/hex"
	"fmt"
	"slices"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/joindata"
)

func id(n byte) ID { return ID{n, 0xff} }

// The encoded bytes must not change, because processors of different versions share a group.
func TestEncodings(t *testing.T) {
	for _, tt := range []struct {
		name  string
		bytes []byte
		want  string
	}{
		{"assignment", appendMembers(nil, []Member{{"one", id(1), "a:1"}, {"two", id(2), "b:2"}}),
			"010002" + "00036f6e65" + "01ff0000000000000000000000000000" + "0003613a31" + "000374776f" + "02ff0000000000000000000000000000" + "0003623a32"},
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

// The balancer states all that it knows. The ratings of copies are part of the format.
func TestJoinData(t *testing.T) {
	peers := newPeers(Config{})
	peers.id, peers.addr = id(7), "10.0.0.1:9200"
	m := peers.Join("likes")
	m.Follow(1, func() map[int32]Copy { return map[int32]Copy{4: Behind, 5: Kept, 6: Current} })
	m.Declare(func() joindata.Standing { return joindata.Standing{Wary: true} })
	var meta kmsg.ConsumerMemberMetadata
	if err := meta.ReadFrom(m.Balancer().JoinGroupMetadata([]string{"likes"}, nil, 1)); err != nil {
		t.Fatal(err)
	}
	want := joindata.Join{
		ID: id(7), Addr: "10.0.0.1:9200", Follows: true, Copies: map[int32]byte{4: 1, 5: 2, 6: 3},
		Wary: true,
	}.Append(nil)
	if !bytes.Equal(meta.UserData, want) {
		t.Errorf("got %q, want %q", meta.UserData, want)
	}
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
