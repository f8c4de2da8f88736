package group

import (
	"cmp"
	"slices"
)

// Copy rates how up to date a group member's copy of a partition's state is. It applies to partitions that
// the member does not lead. A greater value means a better copy.
type Copy byte

const (
	NoCopy  Copy = iota
	Behind       // the member follows the partition, but has not caught up yet
	Kept         // the member does not follow the partition, but has followed or led it before
	Current      // the member follows the partition, and can lead it at once
)

// toFollow returns how much a copy is worth when a member is chosen to follow a
// partition. In this choice, a copy that is catching up ([Behind]) is worth more than
// an idle one ([Kept]). Otherwise an assignment would replace a follower that is catching up
// with a member whose copy is idle. The replaced follower's copy would then become idle, so the next
// assignment could switch back, and neither copy would ever become current.
func (c Copy) toFollow() int {
	switch c {
	case Behind:
		return int(Kept)
	case Kept:
		return int(Behind)
	}
	return int(c)
}

// Followed is a partition that a member follows while another member leads it.
type Followed struct {
	Partition int32
	// Next means that the member will get the partition once its copy is current.
	Next bool
}

// candidate is a member, as seen by the member that assigns the partitions.
type candidate struct {
	owned      []int32
	generation int32 // the generation of the consumer group in which the member got its partitions
	follows    bool  // whether the member can follow partitions
	copies     map[int32]Copy
	unable     bool // the member cannot work at present
	wary       bool // the member could not work a moment ago
}

// duties holds the partitions that a member has to lead and to follow. Both lists are ordered by partition.
type duties struct {
	leads   []int32
	follows []Followed
}

// assign divides partitions among members. The same members, in the same order,
// always get the same duties.
//
//   - A partition stays with its leader, unless that member leads too many partitions. Once all
//     moves are complete, the busiest member leads at most one partition more than the least busy member.
//   - A partition whose leader is gone goes to a member with the best copy. It may instead go
//     to a member that leads too few partitions, if that member is unable to keep standby copies.
//   - A partition that has to move stays with its leader until the next leader has
//     a current copy. A next leader that cannot follow partitions needs no copy.
//     Once the old leader has to give the partition up, no member leads it until
//     the next assignment, so that two members never lead it at the same time.
//   - The parameter standbys is the number of followers of each partition; a partition gets
//     fewer followers if too few members can follow. If a partition has to move and its next
//     leader can follow partitions, that member is an additional follower.
//   - A member that is unable to work gets no duties. Nor does a wary member that leads nothing.
//   - Both apply only if some member is neither unable nor wary. So nothing moves if a broker
//     fails for all members, in whichever order they notice its failure and its return.
func assign(members []candidate, partitions, standbys int) []duties {
	if !slices.ContainsFunc(members, func(c candidate) bool { return !c.unable && !c.wary }) {
		return divide(members, partitions, standbys)
	}
	members, owner := slices.Clone(members), owners(members, partitions)
	var able []candidate
	var held []int32 // partitions that unable members have to give up first
	for m := range members {
		members[m].unable = members[m].unable || members[m].wary && !slices.Contains(owner, m)
		if c := members[m]; c.unable {
			held = append(held, c.owned...)
		} else {
			able = append(able, c)
		}
	}
	all, divided := make([]duties, len(members)), divide(able, partitions, standbys)
	for m, c := range members {
		if !c.unable {
			all[m], divided = divided[0], divided[1:]
			all[m].postpone(held, &c, standbys)
		}
	}
	return all
}

// postpone takes the partitions that another member still holds out of those that c has to lead. If c
// can, it follows them until the next assignment, so that its copies stay current.
func (d *duties) postpone(held []int32, c *candidate, standbys int) {
	d.leads = slices.DeleteFunc(d.leads, func(p int32) bool {
		waits := slices.Contains(held, p) && !slices.Contains(c.owned, p)
		if waits && c.follows && standbys > 0 {
			d.follows = append(d.follows, Followed{Partition: p})
		}
		return waits
	})
	slices.SortFunc(d.follows, func(a, b Followed) int { return cmp.Compare(a.Partition, b.Partition) })
}

// divide does the work of assign, and treats all members as able to work.
func divide(members []candidate, partitions, standbys int) []duties {
	a := &assignment{
		members: members, standbys: standbys, duties: make([]duties, len(members)),
		owner: owners(members, partitions), leader: make([]int, partitions),
		heir:  slices.Repeat([]int{nobody}, partitions),
		leads: make([]int, len(members)), followed: make([]int, len(members)),
	}
	able := 0
	for m := range members {
		if a.canFollow(m) {
			able++
		}
	}
	a.most = (partitions*standbys + able) / max(able, 1)
	a.keep()
	a.replaceLost()
	a.level()
	for p, m := range a.leader {
		if m != nobody {
			a.duties[m].leads = append(a.duties[m].leads, int32(p))
		}
		a.chooseStandbys(p)
	}
	return a.duties
}

// nobody stands for no member.
const nobody = -1

// assignment holds the working state of one call of divide. A member is identified by
// its index in the field members.
type assignment struct {
	members  []candidate
	standbys int
	duties   []duties

	owner  []int // by partition: which member led it before this assignment
	leader []int // by partition: which member leads it in this assignment
	heir   []int // by partition: which member the partition moves to
	leads  []int // by member: how many partitions it will lead once all moves are complete

	followed []int // by member: how many partitions it follows
	most     int   // how many partitions each member should follow, at most
}

// owners returns the member that owns each partition. If several members claim
// to own a partition, it is the one with the newest generation, because the
// others have missed an assignment.
func owners(members []candidate, partitions int) []int {
	owner := slices.Repeat([]int{nobody}, partitions)
	for m, c := range members {
		for _, p := range c.owned {
			if p >= 0 && int(p) < partitions && (owner[p] == nobody || c.generation > members[owner[p]].generation) {
				owner[p] = m
			}
		}
	}
	return owner
}

// keep leaves each partition to the member that owns it.
func (a *assignment) keep() {
	copy(a.leader, a.owner)
	for _, m := range a.leader {
		if m != nobody {
			a.leads[m]++
		}
	}
}

// replaceLost finds a leader for each partition that has none.
func (a *assignment) replaceLost() {
	for p, m := range a.leader {
		if m != nobody {
			continue
		}
		best := 0
		for m := range a.members {
			if cmp.Or(cmp.Compare(a.copy(m, p), a.copy(best, p)), cmp.Compare(a.leads[best], a.leads[m])) > 0 {
				best = m
			}
		}
		a.leader[p] = best
		a.leads[best]++
	}
}

func (a *assignment) copy(member, partition int) Copy {
	return a.members[member].copies[int32(partition)]
}

// level evens out the load: it moves partitions from members that lead more than their
// share to members that lead less than their share.
func (a *assignment) level() {
	share := a.shares()
	for {
		best := move{partition: nobody}
		for p, from := range a.leader {
			if from == nobody || a.heir[p] != nobody || a.leads[from] <= share[from] {
				continue
			}
			for to := range a.members {
				if m := a.move(p, to); a.leads[to] < share[to] && (best.partition == nobody || m.better(best)) {
					best = m
				}
			}
		}
		if best.partition == nobody {
			return
		}
		from := a.leader[best.partition]
		a.leads[from]--
		a.leads[best.to]++
		switch {
		case best.free:
			a.leader[best.partition] = best.to
		case best.copy == Current || !a.canFollow(best.to):
			a.leader[best.partition], a.heir[best.partition] = nobody, best.to
		default:
			a.heir[best.partition] = best.to
		}
	}
}

// shares returns how many partitions each member should lead. If the partitions cannot be divided
// evenly, the members that currently lead the most partitions each get one extra.
func (a *assignment) shares() []int {
	order := make([]int, len(a.members))
	for m := range order {
		order[m] = m
	}
	slices.SortStableFunc(order, func(m, n int) int { return cmp.Compare(a.leads[n], a.leads[m]) })
	share := make([]int, len(order))
	for i, m := range order {
		share[m] = len(a.leader) / len(order)
		if i < len(a.leader)%len(order) {
			share[m]++
		}
	}
	return share
}

// move describes a possible move of a partition to another member.
type move struct {
	partition, to int
	copy          Copy // the copy that the receiving member has
	// free means that the partition can move at once. That is the case if the partition's leader is
	// gone, and the receiving member either has one of the best copies or cannot follow partitions.
	free bool
}

func (a *assignment) move(partition, to int) move {
	has := a.copy(to, partition)
	lost := a.owner[partition] == nobody
	return move{partition, to, has, lost && (has >= a.copy(a.leader[partition], partition) || !a.canFollow(to))}
}

func (m move) better(than move) bool {
	if m.free != than.free {
		return m.free
	}
	return m.copy.toFollow() > than.copy.toFollow()
}

func (a *assignment) canFollow(member int) bool { return a.standbys > 0 && a.members[member].follows }

// chooseStandbys chooses the members that follow a partition: the member that the partition
// moves to, if any, and up to a.standbys other members. It prefers the members with the best
// copies, but a member that already follows its share of the partitions comes last.
func (a *assignment) chooseStandbys(partition int) {
	heir := a.heir[partition]
	if heir != nobody && a.canFollow(heir) {
		a.follow(heir, Followed{int32(partition), a.leader[partition] != nobody})
	}
	chosen := []int{heir, a.owner[partition], a.leader[partition]}
	for range a.standbys {
		best := nobody
		for m := range a.members {
			if a.canFollow(m) && !slices.Contains(chosen, m) &&
				(best == nobody || a.followsRather(m, best, partition)) {
				best = m
			}
		}
		if best == nobody {
			return
		}
		a.follow(best, Followed{Partition: int32(partition)})
		chosen = append(chosen, best)
	}
}

// followsRather reports whether member m is a better follower for a partition than member n.
func (a *assignment) followsRather(m, n, partition int) bool {
	if full := a.followed[m] >= a.most; full != (a.followed[n] >= a.most) {
		return !full
	}
	copies := cmp.Compare(a.copy(m, partition).toFollow(), a.copy(n, partition).toFollow())
	return cmp.Or(copies, cmp.Compare(a.followed[n], a.followed[m])) > 0
}

func (a *assignment) follow(member int, f Followed) {
	a.duties[member].follows = append(a.duties[member].follows, f)
	a.followed[member]++
}
