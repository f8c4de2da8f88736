package group

import (
	"time"

	"distributed-counter/processor/internal/every"
)

const (
	// removalInterval is the shortest time between two removals by this process.
	removalInterval = time.Second
	// trustFor is how long a process is trusted after it was removed and has joined again. Its return shows
	// that the removal was a mistake: the process was alive, and only its connections were bad. A trusted
	// process is removed again only if there are more signs of its death than there were at its last
	// removal. (There are two signs: a closed connection and a refused one.) During trustFor, the process
	// that asked for the mistaken removal also needs more signs than before to remove any other peer.
	trustFor = time.Minute
	// maxDelay is the longest normal delay of a heartbeat. A longer delay suggests that this process
	// lacks CPU time. Peers on the same machine may then be too slow to send their heartbeats. So
	// after such a delay, silence alone does not make a peer count as dead until slowFor has passed.
	maxDelay = 100 * time.Millisecond
	slowFor  = 10 * time.Second
)

// detector decides which peers are dead. It judges each peer by what happens to the connection
// to that peer. It never suspects a peer that it has not reached before, so a blocked port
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
	members map[string]string // by group: the peer's member id
	before  map[string]string // by group: the peer's last member id, kept even after a removal
	absent  time.Time         // since when the peer has been in no group; zero while it is in a group

	reached  bool // a connection has worked
	lost     bool // that connection has broken, and there is no new one yet
	closed   bool // the lost connection was closed from the other side, as the kernel does for a dead process
	signs    int  // how many signs of death the last attempt to reach the peer showed
	removed  bool // this process has removed the peer
	returned mistake
}

// update replaces the members of a group. The given list must not include this process.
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
				// The peer's return was already noted when the peer rejoined another group. Keep the number of
				// signs of death that was noted then.
				signs = p.returned.signs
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

// answered notes that a peer's process has answered, and so is alive, although it
// does not want a connection for now.
func (d *detector) answered(id ID) {
	if p := d.peers[id]; p != nil {
		p.lost = false
	}
}

// beat notes that this process has just sent a heartbeat. The argument last is the time
// of the previous heartbeat.
func (d *detector) beat(last, now time.Time) {
	if now.Sub(last) > every.PeerHeartbeat+maxDelay {
		d.slow = now
	}
}

// broken notes that the connection to a peer has broken. The argument closed is true if the other side
// closed the connection, and false if the connection ended otherwise, for example after a long silence.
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

// unreachable notes that an attempt to connect to a peer has failed. The argument began is the time
// at which the attempt began. The method reports whether the peer is dead and has to be removed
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
	// A process that loses most peers at once is probably cut off from the network itself. Such a process
	// sees only silence, and no signs of death. So if most peers are lost, a peer is removed only
	// with a sign of death: one sign is enough if no other peer is lost; otherwise both signs are needed.
	if 2*lost > reached && (p.signs == 0 || p.signs == 1 && lost > 1) {
		return false
	}
	if p.signs == 0 && (now.Sub(d.slow) < slowFor || now.Sub(began) > dialTimeout+maxDelay) {
		return false
	}
	p.removed, d.removed = true, now
	p.reached, p.lost = false, false // if the peer is alive, it is not suspected until it has been reached again
	return true
}
