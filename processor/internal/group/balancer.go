package group

import (
	"fmt"
	"maps"
	"slices"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/joindata"
)

// protocol is the name of the group's protocol: cooperative-sticky, extended with this
// package's user data.
const protocol = "cooperative-sticky-peers"

// balancer speaks the client's cooperative-sticky protocol, and assigns
// partitions with the function assign. Members also exchange their addresses, and
// report the partitions of which they have a copy.
type balancer struct {
	kgo.GroupBalancer
	m *Membership

	// Only the client's goroutine that manages the group uses these fields.
	assigned   map[string][]int32 // by the last assignment
	generation int32              // of that assignment
	claimed    bool               // the member has joined with partitions that its client had given up
}

func (*balancer) ProtocolName() string { return protocol }

// JoinGroupMetadata is called whenever the member is about to join.
func (b *balancer) JoinGroupMetadata(topics []string, owned map[string][]int32, generation int32) []byte {
	s := b.m.joins(generation)
	owned, generation = b.claim(owned, generation)
	raw := b.GroupBalancer.JoinGroupMetadata(topics, owned, generation)
	var meta kmsg.ConsumerMemberMetadata
	if err := meta.ReadFrom(raw); err != nil {
		return raw // cannot happen: the client has just encoded it
	}
	join := joindata.Join{ID: b.m.peers.id, Addr: b.m.peers.addr, Standing: s}
	if b.m.copies != nil {
		join.Follows = true
		join.Copies = make(map[int32]byte)
		for p, c := range b.m.copies() {
			join.Copies[p] = byte(c)
		}
	}
	meta.UserData = join.Append(nil)
	return meta.AppendTo(nil)
}

// claim returns the partitions with which the member joins. A client gives all partitions up when it loses touch with
// the coordinator. If that broker has failed, so do all members, and each task would move for nothing. So the
// member claims what it had. Whoever has been given one of these partitions since then has a newer generation.
func (b *balancer) claim(owned map[string][]int32, generation int32) (map[string][]int32, int32) {
	if b.claimed = count(owned) == 0 && count(b.assigned) > 0; b.claimed {
		return b.assigned, b.generation
	}
	return owned, generation
}

func count(partitions map[string][]int32) (n int) {
	for _, some := range partitions {
		n += len(some)
	}
	return n
}

func (b *balancer) ParseSyncAssignment(raw []byte) (map[string][]int32, error) {
	partitions, err := b.GroupBalancer.ParseSyncAssignment(raw)
	if err != nil {
		return nil, err
	}
	var assignment kmsg.ConsumerMemberAssignment
	if err := assignment.ReadFrom(raw); err != nil {
		return nil, fmt.Errorf("read the assignment: %w", err)
	}
	members, rest, err := parseMembers(assignment.UserData)
	if err != nil {
		b.m.peers.log.Debug("cannot read the addresses of other processors", "group", b.m.group, "err", err)
	}
	b.m.joined(members, parseFollowed(rest))
	// A partition that is taken from a member has no leader until that member joins again. The client does so only if
	// it knows that it had the partition.
	if b.claimed && !maps.EqualFunc(partitions, b.assigned, slices.Equal) {
		go b.m.Rejoin()
	}
	b.assigned, b.generation = make(map[string][]int32), b.m.generation()
	for topic, some := range partitions {
		b.assigned[topic] = slices.Clone(some) // the client changes its own
	}
	return partitions, nil
}

// MemberBalancer is called in the member that assigns the partitions.
func (b *balancer) MemberBalancer(
	members []kmsg.JoinGroupResponseMember,
) (kgo.GroupMemberBalancer, map[string]struct{}, error) {
	f := &roster{standbys: b.m.standbys}
	topics := make(map[string]struct{})
	for i := range members {
		m := joined{memberID: members[i].MemberID}
		if err := m.meta.ReadFrom(members[i].ProtocolMetadata); err != nil {
			return nil, nil, fmt.Errorf("read the metadata with which member %s joined: %w", m.memberID, err)
		}
		for _, topic := range m.meta.Topics {
			topics[topic] = struct{}{}
		}
		m.Join = joindata.ParseJoin(m.meta.UserData)
		if m.Addr != "" && len(m.memberID) <= longest {
			f.known = append(f.known, Member{MemberID: m.memberID, ID: m.ID, Addr: m.Addr})
		}
		f.members = append(f.members, m)
	}
	slices.SortFunc(f.known, byID)
	return f, topics, nil
}

// roster lists all members of a group, with the data that each member sent when it joined.
type roster struct {
	standbys int
	members  []joined
	known    []Member // the members that have announced an address, sorted by ID
}

// joined holds the data that a member sent when it joined the group.
type joined struct {
	memberID      string
	meta          kmsg.ConsumerMemberMetadata
	joindata.Join // from the user data in meta
}

// Balance assigns the partitions of each topic to the members that subscribe to
// it. Each member subscribes to one topic.
func (f *roster) Balance(topics map[string]int32) kgo.IntoSyncAssignment {
	assigned := make([]kmsg.ConsumerMemberAssignment, len(f.members))
	followed := make([][]Followed, len(f.members))
	for topic, partitions := range topics {
		var members []candidate
		var at []int // their indexes in f.members
		for i, m := range f.members {
			if slices.Contains(m.meta.Topics, topic) {
				members, at = append(members, m.candidate(topic)), append(at, i)
			}
		}
		for i, d := range assign(members, int(partitions), f.standbys) {
			part := kmsg.NewConsumerMemberAssignmentTopic()
			part.Topic, part.Partitions = topic, d.leads
			assigned[at[i]].Topics = append(assigned[at[i]].Topics, part)
			followed[at[i]] = d.follows
		}
	}
	all := make(plan, len(f.members))
	for i, m := range f.members {
		assigned[i].UserData = appendFollowed(appendMembers(nil, neighbors(f.known, m.ID)), followed[i])
		all[i].MemberID, all[i].MemberAssignment = m.memberID, assigned[i].AppendTo(nil)
	}
	return all
}

func (m *joined) candidate(topic string) candidate {
	c := candidate{generation: m.meta.Generation, follows: m.Follows, unable: m.Unable, wary: m.Wary}
	c.copies = make(map[int32]Copy)
	for p, rating := range m.Copies {
		c.copies[p] = min(Copy(rating), Current)
	}
	for _, owned := range m.meta.OwnedPartitions {
		if owned.Topic == topic {
			c.owned = append(c.owned, owned.Partitions...)
		}
	}
	return c
}

// plan is an assignment for each member.
type plan []kmsg.SyncGroupRequestGroupAssignment

func (p plan) IntoSyncAssignment() []kmsg.SyncGroupRequestGroupAssignment { return p }
