package group

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"distributed-counter/internal/format/joindata"
)

const (
	// removalTimeout bounds the request that removes a dead member.
	removalTimeout = 5 * time.Second
	// A peer's notice (see [notice]) makes a member join the group again, but at most mostRejoins
	// times within rejoinSpan. Beyond that limit, the member ignores notices and waits until
	// Kafka reports the rebalance.
	mostRejoins = 20
	rejoinSpan  = 10 * time.Second
)

// Membership is this process's membership in a group.
type Membership struct {
	peers    *Peers
	group    string
	standbys int                   // how many other members should follow each partition
	copies   func() map[int32]Copy // nil if this member cannot follow partitions
	standing func() joindata.Standing

	mu       sync.Mutex  // guards the rest
	cl       *kgo.Client // nil until [Membership.Use] is called
	joining  bool
	unable   bool       // see [Membership.SetUnable]
	declared bool       // the value of unable with which the member last joined
	missed   int32      // the highest generation in the notices that came while this member was joining, or -1
	followed []Followed // according to the last assignment
	rejoins  int        // how many notices have called for a rejoin in the current rejoinSpan
	since    time.Time  // when the current rejoinSpan began
}

// Follow lets this member follow partitions that others lead. The parameter standbys is how
// many members should follow each partition; it is used only when this member assigns the
// partitions. The function copies returns the partitions of which this process has a copy; it
// is called whenever the member joins the group, and must not block. Follow must
// be called before Balancer.
func (m *Membership) Follow(standbys int, copies func() map[int32]Copy) {
	m.standbys, m.copies = standbys, copies
}

// Declare sets a function that is called whenever the member joins the group, and must not block. Its result goes to
// the member that assigns the partitions, and to operators. Declare must be called before Balancer.
func (m *Membership) Declare(f func() joindata.Standing) { m.standing = f }

// SetUnable notes whether this member is unable to work, and reports whether that is a change. The group gives the
// partitions of an unable member to the others, unless these are unable too. Call SetUnable regularly: the group
// learns of a change only from a call at which the member is not joining.
func (m *Membership) SetUnable(unable bool) (changed bool) {
	m.mu.Lock()
	changed, m.unable = m.unable != unable, unable
	outdated := m.declared != unable
	m.mu.Unlock()
	if outdated {
		m.Rejoin()
	}
	return changed
}

// Followed returns the partitions that this member has to follow. The list may change
// whenever the client calls OnPartitionsAssigned.
func (m *Membership) Followed() []Followed {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.followed
}

// Balancer returns the balancer for the group's client.
func (m *Membership) Balancer() kgo.GroupBalancer {
	return &balancer{GroupBalancer: kgo.CooperativeStickyBalancer(), m: m}
}

// Use sets the Kafka client through which this process takes part in the group.
func (m *Membership) Use(cl *kgo.Client) {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.cl = cl
}

// joins notes that the member is about to join the group again, and informs
// the other members. Kafka would inform them only at their next heartbeat, which would delay
// the move of partitions by up to a second. It returns what the member has to declare.
func (m *Membership) joins(generation int32) (s joindata.Standing) {
	if m.standing != nil {
		s = m.standing()
	}
	m.mu.Lock()
	s.Unable = s.Unable || m.unable
	m.joining, m.declared = true, m.unable
	m.mu.Unlock()
	m.peers.announce(notice{m.group, generation})
	return s
}

// generation returns the generation of the group that the member has last joined.
func (m *Membership) generation() int32 {
	m.mu.Lock()
	cl := m.cl
	m.mu.Unlock()
	if cl == nil {
		return -1
	}
	_, generation := cl.GroupMetadata()
	return generation
}

// joined notes that the group has made an assignment. The arguments are the members
// that this member has to watch, and the partitions that it has to follow.
func (m *Membership) joined(members []Member, followed []Followed) {
	m.mu.Lock()
	m.joining, m.followed = false, followed
	missed := m.missed
	m.missed = -1
	m.mu.Unlock()
	m.peers.update(m.group, members)
	if missed >= 0 {
		go m.follow(missed) // in a goroutine: the Kafka client calls joined, and may hold a lock that m.follow needs
	}
}

// Alone reports whether this process is connected to no other member of the group.
func (m *Membership) Alone() bool {
	m.peers.mu.Lock()
	defer m.peers.mu.Unlock()
	for _, p := range m.peers.detector.peers {
		if _, shares := p.members[m.group]; shares && p.reached && !p.lost {
			return false
		}
	}
	return true
}

// Leave leaves the group, and informs the others, so that they take over this member's partitions at once.
func (m *Membership) Leave(ctx context.Context) error {
	m.mu.Lock()
	cl := m.cl
	m.mu.Unlock()
	_, generation := cl.GroupMetadata()
	if err := cl.LeaveGroupContext(ctx); err != nil {
		return err
	}
	m.peers.announce(notice{m.group, generation})
	return nil
}

// follow handles a peer's notice that the peer is joining or leaving: this member then joins the
// group again. The notice is ignored if its generation is older than this member's generation.
func (m *Membership) follow(generation int32) {
	if m.behind(generation) {
		m.Rejoin()
	}
}

// behind reports whether a notice with this generation means that the member must join
// again. It also counts how often that happens, for the limit mostRejoins.
func (m *Membership) behind(generation int32) bool {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.joining {
		// The notice may be newer than the assignment that this member is waiting for.
		// So keep the notice's generation: [Membership.joined] checks it when that assignment has arrived.
		m.missed = max(m.missed, generation)
		return false
	}
	if m.cl == nil {
		return false
	}
	if _, ours := m.cl.GroupMetadata(); generation < ours {
		return false
	}
	if now := time.Now(); now.Sub(m.since) > rejoinSpan {
		m.since, m.rejoins = now, 0
	}
	m.rejoins++
	return m.rejoins <= mostRejoins
}

// Rejoin joins the group again, so that the partitions are assigned again. That is needed
// when a member has gone, or when this process has caught up on a partition that it follows.
// Rejoin does nothing if the member is already joining.
func (m *Membership) Rejoin() {
	m.mu.Lock()
	cl, joining := m.cl, m.joining
	m.mu.Unlock()
	if cl != nil && !joining {
		cl.ForceRebalance()
	}
}

// remove removes another member from the group.
func (m *Membership) remove(ctx context.Context, memberID string) error {
	m.mu.Lock()
	cl := m.cl
	m.mu.Unlock()
	if cl == nil {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, removalTimeout)
	defer cancel()
	why := "another member cannot connect to its process"
	member := kmsg.NewLeaveGroupRequestMember()
	member.MemberID, member.Reason = memberID, &why
	req := kmsg.NewPtrLeaveGroupRequest()
	req.Group, req.MemberID = m.group, memberID // old brokers read req.MemberID instead of req.Members
	req.Members = append(req.Members, member)
	resp, err := req.RequestWith(ctx, cl)
	if err == nil {
		err = kerr.ErrorForCode(resp.ErrorCode)
	}
	if err == nil && len(resp.Members) > 0 {
		err = kerr.ErrorForCode(resp.Members[0].ErrorCode)
	}
	if err != nil && !errors.Is(err, kerr.UnknownMemberID) { // UnknownMemberID: another peer has removed it
		return fmt.Errorf("remove member %s from group %s: %w", memberID, m.group, err)
	}
	return nil
}
