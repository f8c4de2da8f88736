package audit

import "distributed-counter/internal/format/record"

// verdict turns the remaining differences between likes and final counts into findings. The
// function "published" reports whether the final counts of a video are published for a pane.
func (l *ledger) verdict(published func(video string, pane int64) bool) {
	l.forgetErased()
	missing := make(map[uint32]int64) // by video: likes that were not counted in their own panes
	for c, b := range l.open {
		switch {
		case c.window == 0 && (b.likes > 0 || l.loose):
			missing[c.video] += b.likes
		case c.window == 0:
			l.found(c, TooMany, -b.likes)
		case !published(l.names[c.video], c.first+windows[c.window].panes-1):
		case !b.counted:
			l.found(c, NoRecord, b.likes+b.unlikes)
		default:
			l.found(c, WindowOff, b.likes-b.unlikes)
		}
	}
	lost := make(map[uint32]int64)
	for n := range l.state {
		if by := l.settle(uint32(n), missing[uint32(n)]); by > 0 {
			lost[uint32(n)] = by
		}
	}
	for c, b := range l.open {
		if by := min(b.likes, lost[c.video]); c.window == 0 && by > 0 {
			lost[c.video] -= by
			l.found(c, Lost, by)
		}
	}
}

// settle compares two numbers for one video: how many likes were not counted in
// their own pane, and how many likes the final counts report as late. It returns
// how many likes are lost.
func (l *ledger) settle(n uint32, missing int64) (lost int64) {
	v := &l.state[n]
	always := cell{video: n, first: record.Never}
	ahead := min(max(v.late-missing, 0), v.ahead) // likes counted in the audited span, but with times after its end
	missing += ahead
	l.sums.Counted -= ahead
	switch early := v.late - missing; {
	case missing < 0:
		l.found(always, TooMany, -missing)
	case early > 0 && l.earlier:
		l.sums.Counted -= early
		l.sums.Earlier += early
	case early > 0:
		l.found(always, LateTooMany, early)
	}
	// Final counts do not show which unlikes were late, so unlikes are compared only over the whole span.
	switch {
	case v.unlikes > 0 && !l.later:
		l.found(always, UnlikesLost, v.unlikes)
	case v.unlikes < 0 && !l.earlier:
		l.found(always, UnlikesTooMany, -v.unlikes)
	}
	outside := max(missing-v.late, 0) // these likes were either counted outside the span or lost
	l.sums.Counted += min(outside, v.outside)
	return outside - v.outside
}

// forgetErased removes erased videos from the ledger.
func (l *ledger) forgetErased() {
	l.sums.Erased = len(l.erased)
	if len(l.erased) == 0 {
		return
	}
	for c := range l.open {
		if l.erased[l.names[c.video]] {
			delete(l.open, c)
		}
	}
	for n, name := range l.names {
		if l.erased[name] {
			l.state[n] = video{}
		}
	}
}
