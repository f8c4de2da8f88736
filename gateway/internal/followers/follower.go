package followers

import (
	"strings"
	"sync"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/internal/http/auth"
)

// Follower is one client. Its methods must be called one at a time. It follows one kind of thing: the counts of
// videos, their totals, or a ranking.
type Follower struct {
	mu    sync.Mutex // guards what follows and the seats, and orders the calls of write
	write Writer
	seats []*seat // in all rooms but that of the state
	last  lastTotals
	// expires fires when the first ticket of the seats expires; nil if none does.
	expires *time.Timer

	hub   *Hub
	state *seat
}

// Join adds a follower, and sends it the state of the feed.
func (h *Hub) Join(write Writer) *Follower {
	f := &Follower{hub: h, write: write}
	h.stateMu.Lock()
	defer h.stateMu.Unlock()
	greeting := NewEvent(stateEvent, StateOf(h.Source.State()))
	f.mu.Lock()
	defer f.mu.Unlock()
	h.mu.Lock()
	f.state = f.enter(roomKey{kind: state})
	h.mu.Unlock()
	write(greeting)
	return f
}

// Leave removes a follower. It gets no event after the call.
func (f *Follower) Leave() {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.hub.mu.Lock()
	defer f.hub.mu.Unlock()
	for _, s := range f.seats {
		f.exit(s)
	}
	f.exit(f.state)
	f.seats = nil
	f.planExpiry()
}

// FollowCounts follows the running and the final counts of exactly these videos. Unless the feed is still reading old
// counts, the current ones have been sent when it returns. If the disk cannot be read, a video's counts are sent only
// when they change. Each video is followed until its admission ends.
func (f *Follower) FollowCounts(videos []auth.Admitted) {
	h := f.hub
	h.turn <- struct{}{}
	defer func() { <-h.turn }()
	seats := f.move(videoCounts, videos) // before the check, so that a concurrent [Hub.CaughtUp] finds the follower
	if !h.Ready() {
		return
	}
	for _, s := range seats {
		h.view(s.room, func(v *counts.Video) { f.sendCurrent(s, h.snapshot(v)...) })
	}
}

// FollowRanking follows the events that are published under a name, and sends the current one, unless that is nil. No
// event may be published under the name during the call. A follower calls it only once.
func (f *Follower) FollowRanking(name string, current *Event) {
	f.mu.Lock()
	f.hub.mu.Lock()
	s := f.enter(roomKey{ranking, name})
	f.seats = append(f.seats, s)
	f.hub.mu.Unlock()
	f.mu.Unlock()
	if current != nil {
		f.sendCurrent(s, current)
	}
}

// sendCurrent sends events that are at least as new as those in the room's log, which must not grow meanwhile. What the
// follower lacks of the log goes first.
func (f *Follower) sendCurrent(s *seat, events ...*Event) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if s.left {
		return
	}
	f.hub.mu.Lock()
	log := s.room.log
	f.hub.mu.Unlock()
	f.hub.sent.Add(f.sendLog(s, log))
	for _, e := range events {
		f.write(e)
	}
}

// serve sends what the follower lacks of a room. If its totals must wait, serve returns until when.
func (f *Follower) serve(s *seat, log []entry, v *visit) (due time.Time) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if s.left {
		return time.Time{}
	}
	v.sent += f.sendLog(s, log)
	return f.serveTotals(s, v)
}

// sendLog sends the events that the follower lacks, and returns their number. The caller holds f.mu.
func (f *Follower) sendLog(s *seat, log []entry) (sent uint64) {
	for _, e := range log {
		if e.number > s.last {
			s.last = e.number
			f.write(e.event)
			sent++
		}
	}
	return sent
}

// move seats the follower in the rooms of exactly these videos, and returns a seat for each different one.
func (f *Follower) move(k kind, videos []auth.Admitted) []*seat {
	f.mu.Lock()
	defer f.mu.Unlock()
	before := make(map[string]*seat, len(f.seats))
	for _, s := range f.seats {
		before[s.room.key.name] = s
	}
	seats, listed := make([]*seat, 0, len(videos)), make(map[string]bool, len(videos))
	f.hub.mu.Lock()
	defer f.hub.mu.Unlock()
	for _, video := range videos {
		name := string(video.ID())
		if listed[name] {
			continue
		}
		s := before[name]
		if s == nil {
			s = f.enter(roomKey{k, name})
		}
		s.expiry = video.Expiry()
		seats, listed[name] = append(seats, s), true
	}
	for name, s := range before {
		if !listed[name] {
			f.exit(s)
		}
	}
	f.seats = seats
	f.planExpiry()
	return seats
}

// enter takes a seat in a room. The caller holds f.mu and Hub.mu.
func (f *Follower) enter(key roomKey) *seat {
	r := f.hub.rooms[key]
	if r == nil {
		key.name = strings.Clone(key.name) // it may be a part of a long request
		r = &room{key: key}
		r.total.Store(unread)
		f.hub.rooms[key] = r
		f.hub.countRoom(key, 1)
	}
	s := &seat{follower: f, room: r}
	r.add(s)
	return s
}

// exit gives a seat up. The caller holds f.mu and Hub.mu.
func (f *Follower) exit(s *seat) {
	s.left = true
	r := s.room
	r.remove(s)
	if len(r.seats) == 0 {
		delete(f.hub.rooms, r.key)
		f.hub.countRoom(r.key, -1)
	}
}
