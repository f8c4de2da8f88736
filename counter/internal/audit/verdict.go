package audit

import (
	"maps"

	"distributed-counter/internal/format/record"
)

// verdict turns the remaining differences between likes and final counts into findings. The
// function "published" reports whether the final counts of a video are published for a pane.
func (l *ledger) verdict(published func(video string, pane int64) bool) {
	l.forgetErased()
	l.judgeWindows(published)
	missing := make(map[uint32]int64) // likes that were not counted in their own panes
	for at, likes := range l.due {
		if likes > 0 || l.loose {
			missing[at.video] += likes
		} else {
			l.found(cell{at.video, 0, at.pane}, TooMany, -likes)
		}
	}
	lost := make(map[uint32]int64)
	for v := range l.videos.all() {
		if by := l.settle(v, missing[v.number]); by > 0 {
			lost[v.number] = by
		}
	}
	for at, likes := range l.due {
		if by := min(likes, lost[at.video]); by > 0 {
			lost[at.video] -= by
			l.found(cell{at.video, 0, at.pane}, Lost, by)
		}
	}
}

// judgeWindows reports the longer windows that are published, and differ from their panes.
func (l *ledger) judgeWindows(published func(video string, pane int64) bool) {
	closed := func(c cell) bool {
		return published(string(l.videos.id(c.video)), c.first+windows[c.window].panes-1)
	}
	for v := range l.videos.all() {
		for w := 1; w < len(windows); w++ {
			if v.recent[w-1] != (tally{}) && closed(v.cell(w, v.last)) {
				l.enterRecent(v, w)
			}
		}
	}
	for c, b := range l.open {
		switch {
		case !closed(c):
		case !b.counted:
			l.found(c, NoRecord, b.likes+b.unlikes)
		default:
			l.found(c, WindowOff, b.likes-b.unlikes)
		}
	}
}

// settle compares two numbers for one video: how many likes were not counted in
// their own pane, and how many likes the final counts report as late. It returns
// how many likes are lost.
func (l *ledger) settle(v *video, missing int64) (lost int64) {
	always := cell{video: v.number, first: record.Never}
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
	erased := func(n uint32) bool { return l.erased[string(l.videos.id(n))] }
	maps.DeleteFunc(l.due, func(at videoAt, _ int64) bool { return erased(at.video) })
	maps.DeleteFunc(l.open, func(c cell, _ balance) bool { return erased(c.video) })
	for id := range l.erased {
		if v := l.find([]byte(id)); v != nil {
			*v = video{number: v.number}
		}
	}
}
