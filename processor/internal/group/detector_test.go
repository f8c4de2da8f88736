package group

import (
	"fmt"
	"testing"
	"time"

	"distributed-counter/processor/internal/every"
)

// Some rules of the detector can be tested without a network.
func TestDetector(t *testing.T) {
	begin := time.Unix(0, 0)
	at := func(d time.Duration) time.Time { return begin.Add(d) }
	// connected returns a detector that is connected to n peers, numbered from 0.
	connected := func(n byte) *detector {
		d := &detector{peers: make(map[ID]*peer)}
		var members []Member
		for i := range n {
			members = append(members, Member{fmt.Sprint(i), id(i), "a:1"})
		}
		for _, group := range []string{"likes", "likes-count"} {
			d.update(begin, group, members)
		}
		for i := range n {
			d.connected(id(i))
		}
		return d
	}
	for _, tt := range []struct {
		name   string
		happen func(d *detector) (dead bool)
		want   bool
	}{
		{"the peer falls silent, and does not answer a new connection", func(d *detector) bool {
			d.broken(id(0), false)
			return d.unreachable(at(0), at(dialTimeout), id(0), false)
		}, true},
		{"the peer falls silent while this process is slow", func(d *detector) bool {
			d.beat(at(0), at(every.PeerHeartbeat+2*maxDelay))
			d.broken(id(0), false)
			return d.unreachable(at(time.Second), at(time.Second+dialTimeout), id(0), false)
		}, false},
		{"the peer falls silent, and this process stands still while it reconnects", func(d *detector) bool {
			d.broken(id(0), false)
			return d.unreachable(at(0), at(time.Minute), id(0), false)
		}, false},
		{"the peer is killed while this process is slow", func(d *detector) bool {
			d.beat(at(0), at(every.PeerHeartbeat+2*maxDelay))
			d.broken(id(0), true)
			return d.unreachable(at(time.Second), at(2*time.Second), id(0), true)
		}, true},
		{"the peer was never connected", func(d *detector) bool {
			d.update(at(0), "likes", []Member{{"new", id(9), "a:1"}})
			return d.unreachable(at(0), at(0), id(9), true)
		}, false},
		{"the peer is alive, but rejects this process", func(d *detector) bool {
			d.broken(id(0), true)
			d.answered(id(0))
			return d.unreachable(at(0), at(0), id(0), true)
		}, false},
		{"the peer has left", func(d *detector) bool {
			d.left(id(0))
			d.broken(id(0), true)
			return d.unreachable(at(0), at(0), id(0), true)
		}, false},
		{"the peer is not a member any more", func(d *detector) bool {
			d.broken(id(0), true)
			d.update(at(0), "likes", nil)
			d.update(at(0), "likes-count", nil)
			return d.unreachable(at(0), at(0), id(0), true)
		}, false},
		{"another peer was removed less than a second ago", func(d *detector) bool {
			d.broken(id(0), true)
			d.broken(id(1), true)
			d.unreachable(at(0), at(0), id(0), true)
			return d.unreachable(at(0), at(removalInterval-1), id(1), true)
		}, false},
		{"another peer was removed one second ago", func(d *detector) bool {
			d.broken(id(0), true)
			d.broken(id(1), true)
			d.unreachable(at(0), at(0), id(0), true)
			return d.unreachable(at(removalInterval), at(removalInterval), id(1), true)
		}, true},
		{"the peer is removed for its silence, comes back, and falls silent again", func(d *detector) bool {
			d.comesBack(t, at(0), false)
			d.broken(id(0), false)
			return d.unreachable(at(time.Second), at(2*time.Second), id(0), false)
		}, false},
		{"the peer is removed for its silence, comes back, and is killed", func(d *detector) bool {
			d.comesBack(t, at(0), false)
			d.broken(id(0), true)
			return d.unreachable(at(time.Second), at(2*time.Second), id(0), true)
		}, true},
		{"a proxy cuts the peer off again after this process has wrongly removed it", func(d *detector) bool {
			d.comesBack(t, at(0), true)
			d.broken(id(0), true)
			return d.unreachable(at(time.Second), at(2*time.Second), id(0), true)
		}, false},
		{"a proxy cuts the peer off again after another process has wrongly removed it", func(d *detector) bool {
			d.removed = at(0) // removalInterval now keeps this process from removing the peer
			d.broken(id(0), true)
			d.unreachable(at(0), at(0), id(0), true)
			d.joinsAgain(at(0))
			d.broken(id(0), true)
			return d.unreachable(at(time.Second), at(2*time.Second), id(0), true)
		}, false},
		{"one peer is removed for its silence and comes back, then another peer is killed", func(d *detector) bool {
			d.comesBack(t, at(0), false)
			d.broken(id(1), true)
			return d.unreachable(at(time.Second), at(2*time.Second), id(1), true)
		}, true},
	} {
		if dead := tt.happen(connected(5)); dead != tt.want {
			t.Errorf("%s: the peer counts as dead: %v, want %v", tt.name, dead, tt.want)
		}
	}
}

// comesBack removes peer 0, which is alive and joins again.
func (d *detector) comesBack(t *testing.T, now time.Time, closed bool) {
	t.Helper()
	d.broken(id(0), closed)
	if !d.unreachable(now, now, id(0), closed) {
		t.Fatal("peer 0 was not removed")
	}
	d.joinsAgain(now)
}

// joinsAgain lets peer 0 come back to both groups under another member id.
func (d *detector) joinsAgain(now time.Time) {
	members := []Member{{"again", id(0), "a:1"}}
	for i := byte(1); i < 5; i++ {
		members = append(members, Member{fmt.Sprint(i), id(i), "a:1"})
	}
	for _, group := range []string{"likes", "likes-count"} {
		d.update(now, group, members)
	}
	d.connected(id(0))
}
