package group

import (
	"slices"
	"testing"

	"pgregory.net/rapid"
)

// simMember models one member of a group. It holds the member's state between two assignments.
type simMember struct {
	name    int
	follows bool
	owned   []int32
	since   int32 // generation of the last assignment that it took part in
	copies  map[int32]Copy
	next    []int32
}

// simGroup is a model of a group: it handles assignments in the same way as real
// members and Kafka's coordinator.
type simGroup struct {
	t                    *rapid.T
	partitions, standbys int
	generation           int32
	members              []*simMember
	names                int
}

func (g *simGroup) join(follows bool) {
	g.names++
	g.members = append(g.members, &simMember{name: g.names, follows: follows, copies: make(map[int32]Copy)})
}

func (g *simGroup) leader(p int32) *simMember {
	for _, m := range g.members {
		if slices.Contains(m.owned, p) {
			return m
		}
	}
	return nil
}

// rebalance makes an assignment, and checks it. It reports whether a member has
// given up a partition. Such a member joins the group again, which causes another rebalance.
func (g *simGroup) rebalance() (again bool) {
	g.generation++
	candidates := make([]candidate, len(g.members))
	for i, m := range g.members {
		candidates[i] = candidate{owned: m.owned, generation: m.since, follows: m.follows, copies: m.copies}
	}
	all := assign(candidates, g.partitions, g.standbys)
	leads := make(map[int32]int)
	load := make([]int, len(g.members)) // before partitions move
	for i, d := range all {
		for _, p := range d.leads {
			if _, twice := leads[p]; twice {
				g.t.Fatalf("partition %d has two leaders", p)
			}
			leads[p] = i
			load[i]++
			if old := g.leader(p); old != nil && old != g.members[i] {
				g.t.Fatalf("partition %d moves to member %d, before member %d has given it up", p, g.members[i].name, old.name)
			}
		}
	}
	moves := 0
	for p := range int32(g.partitions) {
		i, led := leads[p]
		old := g.leader(p)
		switch {
		case !led && old == nil:
			g.t.Fatalf("partition %d has no leader, and the assignment gives it none", p)
		case !led:
			moves++
			load[slices.Index(g.members, old)]++
		case old == nil && g.standbys > 0:
			// A member that is unable to follow partitions may get a partition without having a copy of it.
			for j, c := range candidates {
				if c.copies[p] == Current && candidates[i].copies[p] != Current && candidates[i].follows {
					g.t.Fatalf("partition %d has no leader and goes to member %d, which lacks a current copy, "+
						"although member %d has such a copy", p, g.members[i].name, g.members[j].name)
				}
			}
		}
	}
	if most, least := slices.Max(load), slices.Min(load); moves > 0 && most-least < 2 {
		g.t.Fatalf("%d partitions move, although every member already leads between %d and %d partitions", moves, least, most)
	}
	for i, m := range g.members {
		d := all[i]
		copies := make(map[int32]Copy)
		for p, c := range m.copies {
			if copies[p] = c; c == Current || c == Behind {
				copies[p] = Kept
			}
		}
		for _, p := range m.owned {
			if !slices.Contains(d.leads, p) {
				again = true
				if m.follows {
					copies[p] = Kept
				}
			}
		}
		m.next = nil
		for _, f := range d.follows {
			if !m.follows || g.standbys == 0 || slices.Contains(d.leads, f.Partition) {
				g.t.Fatalf("member %d has to follow partition %d, although it is the leader or is unable to follow",
					m.name, f.Partition)
			}
			if copies[f.Partition] = Behind; m.copies[f.Partition] == Current {
				copies[f.Partition] = Current
			}
			if f.Next {
				m.next = append(m.next, f.Partition)
			}
		}
		for _, p := range d.leads {
			delete(copies, p)
		}
		m.owned, m.since, m.copies = d.leads, g.generation, copies
	}
	return again
}

// settle lets all members catch up, until nothing changes any more.
func (g *simGroup) settle() {
	for round := 0; ; round++ {
		if round > 4*g.partitions+8 {
			g.t.Fatalf("the members still join again after %d rounds", round)
		}
		again := g.rebalance()
		for _, m := range g.members {
			for p, c := range m.copies {
				if c == Behind {
					m.copies[p] = Current
				}
			}
			again = again || len(m.next) > 0
		}
		if !again {
			return
		}
	}
}

// Whatever happens to a group, each assignment keeps the rules of assign, and
// soon the group is balanced, with as many standbys as there should be.
func TestAssignments(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		g := &simGroup{t: t, partitions: rapid.IntRange(1, 12).Draw(t, "partitions"), standbys: rapid.IntRange(0, 2).Draw(t, "standbys")}
		g.join(true)
		t.Repeat(map[string]func(*rapid.T){
			"join": func(t *rapid.T) {
				if len(g.members) < 6 {
					g.join(rapid.IntRange(0, 3).Draw(t, "version") > 0)
				}
			},
			"die": func(t *rapid.T) {
				if len(g.members) > 1 {
					i := rapid.IntRange(0, len(g.members)-1).Draw(t, "member")
					g.members = slices.Delete(g.members, i, i+1)
				}
			},
			"rebalance": func(*rapid.T) { g.rebalance() },
			"catch up": func(t *rapid.T) {
				m := g.members[rapid.IntRange(0, len(g.members)-1).Draw(t, "member")]
				for p, c := range m.copies {
					if c == Behind {
						m.copies[p] = Current
					}
				}
			},
			"lose the stores": func(t *rapid.T) {
				clear(g.members[rapid.IntRange(0, len(g.members)-1).Draw(t, "member")].copies)
			},
			"settle": func(*rapid.T) {
				g.settle()
				able := 0
				least, most := g.partitions, 0
				for _, m := range g.members {
					least, most = min(least, len(m.owned)), max(most, len(m.owned))
					if m.follows {
						able++
					}
				}
				if most-least > 1 {
					t.Fatalf("one member leads %d partitions, another %d: want a difference of at most one", least, most)
				}
				for p := range int32(g.partitions) {
					followers, others := 0, able
					if l := g.leader(p); l.follows {
						others--
					}
					for _, m := range g.members {
						if m.copies[p] == Current {
							followers++
						}
					}
					if want := min(g.standbys, others); followers != want {
						t.Fatalf("%d members follow partition %d, want %d", followers, p, want)
					}
				}
				before := make([][]int32, len(g.members))
				for i, m := range g.members {
					before[i] = m.owned
				}
				g.rebalance()
				for i, m := range g.members {
					if !slices.Equal(before[i], m.owned) {
						t.Fatalf("member %d led %v, and now leads %v, although nothing has changed", m.name, before[i], m.owned)
					}
				}
			},
		})
	})
}

func TestAssign(t *testing.T) {
	current := func(partitions ...int32) map[int32]Copy {
		copies := make(map[int32]Copy)
		for _, p := range partitions {
			copies[p] = Current
		}
		return copies
	}
	for _, tt := range []struct {
		name    string
		members []candidate
		want    [][]int32 // the partitions that each member leads
	}{
		{"the dead member's partitions go to their standbys", []candidate{
			{owned: []int32{0, 1}, follows: true, copies: current(2, 5)},
			{owned: []int32{2, 3}, follows: true, copies: current(0, 4)},
		}, [][]int32{{0, 1, 5}, {2, 3, 4}}},
		{"a new member gets nothing before it has a copy", []candidate{
			{owned: []int32{0, 1, 2, 3, 4, 5}, follows: true}, {follows: true},
		}, [][]int32{{0, 1, 2, 3, 4, 5}, nil}},
		{"the leader gives up half of its partitions to a member with copies", []candidate{
			{owned: []int32{0, 1, 2, 3, 4, 5}, follows: true}, {follows: true, copies: current(0, 1, 2, 3, 4, 5)},
		}, [][]int32{{3, 4, 5}, nil}},
		{"a member that has missed an assignment owns nothing any more", []candidate{
			{owned: []int32{0, 1, 2}, generation: 1}, {owned: []int32{0, 1, 2}, generation: 2}, {owned: []int32{3, 4, 5}, generation: 2},
		}, [][]int32{nil, {1, 2}, {4, 5}}},
	} {
		got := assign(tt.members, 6, 1)
		for i, d := range got {
			if !slices.Equal(d.leads, tt.want[i]) {
				t.Errorf("%s: member %d leads %v, want %v", tt.name, i, d.leads, tt.want[i])
			}
		}
	}
}

// A new assignment may be made before the followers have caught up. Each partition must
// then keep its followers: otherwise, no follower's copy would ever become current.
func TestFollowersStay(t *testing.T) {
	kept := func() map[int32]Copy { return map[int32]Copy{0: Kept, 1: Kept, 2: Kept, 3: Kept, 4: Kept, 5: Kept} }
	members := []candidate{
		{owned: []int32{0, 1, 2, 3, 4, 5}, follows: true},
		{follows: true, copies: kept()}, {follows: true, copies: kept()}, {follows: true, copies: kept()},
	}
	var before []duties
	for range 5 {
		now := assign(members, 6, 1)
		for i, d := range now {
			if before != nil && !slices.Equal(d.follows, before[i].follows) {
				t.Fatalf("member %d followed %v and has not caught up yet, but now has to follow %v",
					i, before[i].follows, d.follows)
			}
			if i > 0 {
				members[i].copies = kept()
			}
			for _, f := range d.follows {
				members[i].copies[f.Partition] = Behind
			}
		}
		before = now
	}
}
