package ledger

import (
	"time"

	"distributed-counter/internal/format/pairs"
)

// A tally has what the limits need to know about a viewer: the number of pairs, and the clicks in the latest hour. A
// tally that exists is exact. But writing one with each like doubles the rows, and most viewers need none: they are far
// from both limits, and their pairs tell the same numbers.
//
// So a viewer gets a tally only if the pairs would tell something else, as after an unlike of a recent like, or if
// a review finds many pairs. A review reads all of the viewer's pairs, so it is made only at some likes, which are
// drawn at random.
//
// For example, if ann likes three videos and takes one like back, she has two pairs, but has used three likes of that
// hour, so she gets a tally.

const hour = int64(time.Hour / time.Millisecond)

// isRecent reports whether a like may matter to the limit of the present hour, also if the clock steps back a little.
func isRecent(liked, now int64) bool { return liked > now-2*hour }

// Sparing returns c with reviews that write no tally for most viewers, unless a limit is too low for that. A viewer
// could pass a limit only by 900 likes in a row without a review. The chance of that is (31/32)^900, or 4 in 10^13.
func (c Config) Sparing(randomBelow func(n int) int) Config {
	const few, oneIn, lowestLimit = 100, 32, 1000
	if c.MaxPairs >= lowestLimit && (c.PerHour == 0 || c.PerHour >= lowestLimit) {
		c.Few, c.Draw = few, func() bool { return randomBelow(oneIn) == 0 }
	}
	return c
}

// review comes before each new pair. It may give the viewer a tally, or take a needless one away.
func (l *Ledger) review(tally int32) error {
	t := l.rows.rows[tally]
	// Until shares are recorded, a successor may need all tallies. During an erasure, the likes misstate the hour.
	if l.cfg.Few == 0 || l.pos.Shares == "" || l.pos.Erasing.Of(t.Viewer) != nil {
		return l.keepTally(tally)
	}
	if int(t.Pairs) >= l.cfg.Few || !l.cfg.Draw() {
		return nil
	}
	if !t.Exists && l.rows.hasFewer(tally, l.cfg.Few) {
		return nil
	}
	counted, err := l.rows.recount(tally)
	switch {
	case err != nil:
	case t == counted:
		*l.rows.change(tally) = pairs.Row{Viewer: t.Viewer}
	case !t.Exists && int(counted.Pairs) >= l.cfg.Few:
		*l.rows.change(tally) = counted
	}
	return err
}

// keepTally gives a viewer a tally, unless there is one.
func (l *Ledger) keepTally(tally int32) (err error) {
	if !l.rows.rows[tally].Exists {
		*l.rows.change(tally), err = l.rows.recount(tally)
	}
	return err
}

// hasFewer reports whether a viewer has fewer than n pairs, if that is known without listing them.
func (t *table) hasFewer(tally int32, n int) bool {
	for i := t.links[tally].next; i != noRow; i = t.links[i].next {
		n-- // it may be new
	}
	return t.committed.MostPairs(t.rows[tally].Viewer) < n
}

// recount returns the tally that a viewer's pairs tell.
func (t *table) recount(tally int32) (pairs.Row, error) {
	counted := pairs.Row{Viewer: t.rows[tally].Viewer, Exists: true}
	err := t.likesOf(tally, "", func(r pairs.Row, _ bool) bool {
		counted.Pairs++
		if moveHour(&counted, r.At); r.At >= counted.At {
			counted.Used++
		}
		return true
	})
	return counted, err
}

func (l *Ledger) noteDropped(count *int64, at int64) {
	*count++
	l.pos.Dropped.Last = max(l.pos.Dropped.Last, at)
}

// hasRoom reports whether the viewer of a row can have another pair. Pairs that wait for the purge do not count.
func (l *Ledger) hasRoom(row int32) (bool, error) {
	if err := l.review(l.rows.links[row].tally); err != nil || int(l.rows.tallyOf(row).Pairs) < l.cfg.MaxPairs {
		return true, err
	}
	err := l.purgeViewer(l.rows.rows[row].Viewer)
	if err == nil {
		err = l.keepTally(l.rows.links[row].tally) // the last pair may have taken it along
	}
	return int(l.rows.tallyOf(row).Pairs) < l.cfg.MaxPairs, err
}

// Reached returns the limit at which a viewer's tally stands, or nil. An hourly limit may have ended already.
func (c Config) Reached(tally pairs.Row) *pairs.Limit {
	switch {
	case int(tally.Pairs) >= c.MaxPairs:
		return &pairs.Limit{Likes: c.MaxPairs}
	case c.PerHour > 0 && int(tally.Used) >= c.PerHour:
		return &pairs.Limit{Likes: c.PerHour, Until: tally.At + hour}
	}
	return nil
}

// moveHour begins a new hour in a tally, if a time lies after its present one.
func moveHour(t *pairs.Row, at int64) {
	if start := at - at%hour; start > t.At {
		t.At, t.Used = start, 0
	}
}
