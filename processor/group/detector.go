package group

import "time"

const (
	// removalInterval is the shortest time between two removals by this process.
	removalInterval = time.Second
	// trustFor is how long a process is trusted after it was removed and has joined
	// again. Such a process was alive, and only its connections are bad. During this
	// time, it is removed again only if there are more signs of its death than at its
	// last removal. The process that removed it by mistake needs more signs than at that
	// removal to remove any other peer, too.
	trustFor = time.Minute
	// maxDelay is the longest normal delay of a heartbeat. After a longer delay,
	// this process seems to lack CPU time, and peers on the same machine may lack
	// it, too. So for the duration slowFor, silence alone does not make a peer count as dead.
	maxDelay = 100 * time.Millisecond
	slowFor  = 10 * time.Second
)

// detector decides which peers are dead, by what happens to the connections to
// them. It never suspects a peer that it has not reached before, so a blocked port
// or a wrong address removes nobody.
type detector struct {
	peers    map[ID]*peer
	removed  time.Time // when this process last asked Kafka to remove a peer
	mistaken mistake   // the last time that a peer came back after this process had removed it
	slow     time.Time // when this process last sent a heartbeat late
}

// mistake records that a process came back: it had been taken for dead, but was alive.
type mistake struct {
	at    time.Time
	signs int // how many signs of death there had been
}

// covers reports whether a removal based on the given number of signs of death could
// repeat the mistake m. That is the case if m is recent and was based on at least as many signs.
func (m mistake) covers(now time.Time, signs int) bool {
	return now.Sub(m.at) < trustFor && signs <= m.signs
}

// peer is another process, with what is known of it.
type peer struct {
	addr    string
	members map[string]string // by group: its member id
	before  map[string]string // by group: its last member id, even after it was removed
	absent  time.Time         // since when it has been in no group; zero while it is in one

	reached  bool // a connection has worked
	lost     bool // that connection has broken, and there is no new one yet
	closed   bool // the lost connection was closed from the other side, as the kernel does for a dead process
	signs    int  // signs of its death at the last attempt to reach it
	removed  bool // this process has removed the peer
	returned mistake
}

// update replaces the members of a group. The new list does not include this process.
func (d *detector) update(now time.Time, group string, members []Member) {
	listed := make(map[ID]bool, len(members))
	for _, m := range members {
		listed[m.ID] = true
		p := d.peers[m.ID]
		if p == nil {
			p = &peer{members: make(map[string]string), before: make(map[string]string)}
			d.peers[m.ID] = p
		}
		if id, known := p.before[group]; known && id != m.MemberID {
			signs := p.signs
			if p.returned.covers(now, signs) {
				signs = p.returned.signs // keep the number noted when the process came back to its other group
			}
			p.returned, p.signs = mistake{now, signs}, 0
			if p.removed {
				p.removed, d.mistaken = false, p.returned
			}
		}
		p.addr, p.absent = m.Addr, time.Time{}
		p.members[group], p.before[group] = m.MemberID, m.MemberID
	}
	for id, p := range d.peers {
		if !listed[id] {
			delete(p.members, group)
		}
		switch {
		case len(p.members) > 0:
		case p.absent.IsZero():
			p.absent = now
		case now.Sub(p.absent) > trustFor:
			delete(d.peers, id)
		}
	}
}

// connected notes that there is a connection to a peer, and that the expected
// process has answered.
func (d *detector) connected(id ID) {
	if p := d.peers[id]; p != nil {
		p.reached, p.lost = true, false
	}
}

// answered notes that a peer's process is alive, although it refuses a
// connection for now.
func (d *detector) answered(id ID) {
	if p := d.peers[id]; p != nil {
		p.lost = false
	}
}

// beat notes that this process has sent a heartbeat, and when it sent the
// previous one.
func (d *detector) beat(last, now time.Time) {
	if now.Sub(last) > heartbeatInterval+maxDelay {
		d.slow = now
	}
}

// broken notes that the connection to a peer has broken: closed from the other
// side, or silent for too long.
func (d *detector) broken(id ID, closed bool) {
	if p := d.peers[id]; p != nil && p.reached {
		p.lost, p.closed = true, closed
	}
}

// left notes that a peer has left its groups by itself.
func (d *detector) left(id ID) {
	if p := d.peers[id]; p != nil {
		p.reached, p.lost = false, false
	}
}

// unreachable notes that an attempt to connect to a peer has failed, and when
// the attempt began. It reports whether the peer is dead and has to be removed
// now. The parameter vacant is true if the connection was refused, or if another
// process answered at the peer's address.
func (d *detector) unreachable(began, now time.Time, id ID, vacant bool) bool {
	p := d.peers[id]
	if p == nil || !p.lost || len(p.members) == 0 {
		return false
	}
	// When a process dies, the kernel of its machine closes its connections, and
	// refuses new ones.
	p.signs = 0
	for _, sign := range []bool{p.closed, vacant} {
		if sign {
			p.signs++
		}
	}
	if now.Sub(d.removed) < removalInterval || d.mistaken.covers(now, p.signs) || p.returned.covers(now, p.signs) {
		return false
	}
	reached, lost := 0, 0
	for _, p := range d.peers {
		if p.reached && len(p.members) > 0 {
			reached++
			if p.lost {
				lost++
			}
		}
	}
	// A process that loses most peers at once is more likely to be cut off itself.
	// Such a process sees only silence. So if most peers are lost, a peer is removed only
	// with a sign of death: one sign is enough if no other peer is lost, otherwise
	// both are needed.
	if 2*lost > reached && (p.signs == 0 || p.signs == 1 && lost > 1) {
		return false
	}
	if p.signs == 0 && (now.Sub(d.slow) < slowFor || now.Sub(began) > dialTimeout+maxDelay) {
		return false
	}
	p.removed, d.removed = true, now
	p.reached, p.lost = false, false // if it is alive, it must be connected once more before it can be lost again
	return true
}
