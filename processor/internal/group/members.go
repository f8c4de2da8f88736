package group

import (
	"bytes"
	"crypto/rand"
	"errors"
	"slices"

	"github.com/twmb/franz-go/pkg/kbin"
)

// ID identifies one run of a process. A process that restarts gets a new ID.
type ID [16]byte

func newID() (id ID) {
	_, _ = rand.Read(id[:]) // it never fails
	return id
}

// Member is a group member that others can connect to.
type Member struct {
	MemberID string // the id that Kafka's coordinator gave the member
	ID       ID
	Addr     string // host:port
}

const (
	// mostPeers is the size of the largest group in which each member watches
	// all others.
	mostPeers = 32
	// A larger group forms a ring, in the order of the IDs. Each member watches
	// its nearest neighbors on both sides; ringSide is how many it watches on each side. So
	// each member is watched by four others.
	ringSide = 2
)

// neighbors returns the members that a given member watches. Each of these members
// watches the given member in turn. The list of all members must be sorted by ID.
func neighbors(sorted []Member, of ID) []Member {
	at := slices.IndexFunc(sorted, func(m Member) bool { return m.ID == of })
	if at < 0 {
		return nil // a member without an address is not in the list, and watches nobody
	}
	if len(sorted) <= mostPeers {
		return slices.Delete(slices.Clone(sorted), at, at+1)
	}
	near := make([]Member, 0, 2*ringSide)
	for d := -ringSide; d <= ringSide; d++ {
		if d != 0 {
			near = append(near, sorted[(at+d+len(sorted))%len(sorted)])
		}
	}
	return near
}

// A member joins with a joindata.Join, and gets an assignment in the user data of Kafka's consumer protocol.
// Each text has its length in front, in two bytes. All numbers are big-endian.
// Numbers in parentheses are lengths in bytes.
//
//	version (1) | number of members (2) | for each: member id, id (16), address |
//	number of followed partitions (2) | for each: partition (4), 1 if the member gets it next (1)
//
// A member that gets another version watches and follows nothing.
// Readers ignore what follows the fields that they know.
const version = 1

// longest is the maximum length of a string, in bytes.
const longest = 1 << 10

var errEncoding = errors.New("the user data from another group member is not in a known encoding")

func appendFollowed(b []byte, followed []Followed) []byte {
	b = kbin.AppendUint16(b, uint16(len(followed)))
	for _, f := range followed {
		b = kbin.AppendBool(kbin.AppendInt32(b, f.Partition), f.Next)
	}
	return b
}

// parseFollowed returns nil unless b begins with a complete list.
func parseFollowed(b []byte) (followed []Followed) {
	r := kbin.Reader{Src: b}
	for left := r.Uint16(); left > 0 && r.Ok(); left-- {
		followed = append(followed, Followed{Partition: r.Int32(), Next: r.Int8() == 1})
	}
	if !r.Ok() {
		return nil
	}
	return followed
}

// appendMembers appends a list of members to an assignment. The assignment's receiver has to watch these members.
func appendMembers(b []byte, members []Member) []byte {
	b = kbin.AppendUint16(append(b, version), uint16(len(members)))
	for _, m := range members {
		b = append(kbin.AppendString(b, m.MemberID), m.ID[:]...)
		b = kbin.AppendString(b, m.Addr)
	}
	return b
}

func parseMembers(b []byte) (members []Member, rest []byte, err error) {
	r := kbin.Reader{Src: b}
	v, n := r.Int8(), r.Uint16()
	if !r.Ok() || v != version || n > mostPeers {
		return nil, nil, errEncoding
	}
	members = make([]Member, n)
	for i := range members {
		m := &members[i]
		m.MemberID = r.String()
		copy(m.ID[:], r.Span(len(m.ID)))
		m.Addr = r.String()
		if !r.Ok() || max(len(m.MemberID), len(m.Addr)) > longest {
			return nil, nil, errEncoding
		}
	}
	return members, r.Src, nil
}

func byID(a, b Member) int { return bytes.Compare(a.ID[:], b.ID[:]) }
