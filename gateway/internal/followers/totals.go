package followers

import (
	"bytes"
	"math"
	"slices"
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/internal/http/auth"
	"distributed-counter/likes"
)

// totalsPause is the shortest time between two events with totals for one follower.
const totalsPause = time.Second / 3

// These values stand in for a total that is not known.
const (
	unread     int64 = math.MinInt64 + iota // nobody has asked the feed yet
	unreadable                              // the disk has failed; each round tries again
)

// fromRunning is the value of room.totalEnd for a total from running counts, which no final count replaces.
const fromRunning = math.MaxInt64

// lastTotals describes the last event with totals that a follower got.
type lastTotals struct {
	next  time.Time // when it may get another; zero before the first
	stale bool
}

// FollowTotals follows the totals of these videos. The first event has all of them. Unless the feed is still reading
// old counts, it has been sent when FollowTotals returns.
func (f *Follower) FollowTotals(videos []auth.Admitted) {
	h := f.hub
	h.turn <- struct{}{}
	defer func() { <-h.turn }()
	seats := f.move(totals, videos) // before the check, so that a concurrent [Hub.CaughtUp] finds the follower
	if !h.Ready() {
		return
	}
	v := h.newVisit()
	for _, s := range seats {
		if s.room.total.Load() == unread && !h.loadTotal(s.room) {
			h.mu.Lock()
			h.changed(s.room)
			h.mu.Unlock()
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.last.next.IsZero() {
		f.sendTotals(v)
		h.endVisit(v)
	}
}

// loadTotal reads the total of a room from the feed, and reports whether it could. From then on, the feed's calls keep
// it up to date.
func (h *Hub) loadTotal(r *room) bool {
	read := h.view(r, func(v *counts.Video) {
		h.mu.Lock()
		defer h.mu.Unlock()
		r.totalEnd = 0
		for _, f := range v.Finals {
			r.totalEnd = max(r.totalEnd, f.End.UnixMilli())
		}
		if v.Live.Video != "" {
			r.totalEnd = fromRunning
		}
		if before := r.total.Swap(v.Total()); before != unread && before != v.Total() {
			h.changed(r)
		}
	})
	if !read {
		r.total.Store(unreadable)
	}
	return read
}

// changeTotal notes the total of running counts, or of a final count with the given end, as [counts.Video.Total] would.
// It returns the number of the total's followers. The caller holds mu.
func (h *Hub) changeTotal(id likes.VideoID, total, end int64) int {
	r := h.rooms[roomKey{totals, string(id)}]
	if r == nil {
		return 0
	}
	before := r.total.Load()
	if end == fromRunning || before > unreadable && end > r.totalEnd {
		r.totalEnd = end
		r.total.Store(total)
		if total != before {
			h.changed(r)
		}
	}
	return len(r.seats)
}

// serveTotals sends the follower its changed totals, if the seat's total or the freshness is among the changes. If it
// is too early for that, serveTotals returns when it is time. The caller holds f.mu.
func (f *Follower) serveTotals(s *seat, v *visit) (due time.Time) {
	total := s.room.total.Load()
	turned := !f.last.next.IsZero() && f.last.stale != v.fresh.Stale
	switch {
	case !turned && (total == s.total || total <= unreadable):
	case v.now.Before(f.last.next):
		return f.last.next
	default:
		f.sendTotals(v)
	}
	return time.Time{}
}

// sendTotals sends the totals that differ from those that the follower has. The caller holds f.mu.
func (f *Follower) sendTotals(v *visit) {
	first := f.last.next.IsZero()
	if first && slices.ContainsFunc(f.seats, func(s *seat) bool { return s.room.total.Load() == unread }) {
		return // whoever reads that total serves the follower afterwards
	}
	v.next = v.next[:0]
	for _, s := range f.seats {
		if total := s.room.total.Load(); total != s.total && total > unreadable {
			s.total = total
			v.next = v.next.Add(likes.VideoID(s.room.key.name), total)
		}
	}
	if len(v.next) == 0 && (first || f.last.stale == v.fresh.Stale) {
		return
	}
	if v.event == nil || !bytes.Equal(v.next, v.json) {
		data := slices.Clone(v.next).End(nil, v.fresh)
		v.event = &Event{name: totalsEvent, data: func() []byte { return data }}
		v.json, v.next = v.next, v.json
	}
	f.last = lastTotals{next: v.now.Add(totalsPause), stale: v.fresh.Stale}
	f.write(v.event)
	v.sent++
}
