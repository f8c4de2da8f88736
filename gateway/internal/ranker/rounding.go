package ranker

import (
	"time"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/likes"
)

const (
	mostAlike = 2                     // this many costly rankings of about the same period may wait
	cheap     = 10 * time.Millisecond // a ranking that takes less is not costly
	clockSkew = 24 * time.Hour        // how wrong a visitor's clock may be
)

func roundUp(t time.Time, step time.Duration) time.Time { return t.Add(step - 1).Truncate(step) }

// key returns the query with its bounds widened to whole panes, as the history would widen them anyway.
func (q Query) key(pane time.Duration) Query {
	if q.Widen {
		q.From = q.From.Truncate(pane)
		if !q.To.IsZero() {
			q.To = roundUp(q.To, pane)
		}
	}
	return q
}

// withBoundsOf undoes [Query.key] in the future, where the history has no windows to widen a bound to.
func (r Ranking) withBoundsOf(q Query, now time.Time, pane time.Duration) Ranking {
	key, horizon := q.key(pane), now.Add(likes.LongestWindow*pane)
	if r.Start.Equal(key.From) && key.From.After(horizon) {
		r.Start = q.From.Truncate(time.Millisecond)
	}
	if r.End.Equal(key.To) && key.To.Add(-pane).After(horizon) {
		r.End = roundUp(q.To, time.Millisecond)
	}
	return r
}

// coarse widens a period that ends about now to whole hours, or to five minutes if it is shorter than a day. A bound on
// a whole minute stays, since somebody has chosen it.
func (q Query) coarse(now time.Time) Query {
	end := q.To
	if end.IsZero() {
		end = now
	}
	if !q.Widen || now.Sub(end) > clockSkew {
		return q
	}
	step := time.Hour
	if end.Sub(q.From) < calendar.ShortestDay {
		step = 5 * time.Minute
	}
	if hasSeconds(q.From) {
		q.From = q.From.Truncate(step)
	}
	if hasSeconds(q.To) {
		q.To = roundUp(q.To, step)
	}
	return q
}

func hasSeconds(t time.Time) bool { return !t.Truncate(time.Minute).Equal(t) }

// Coarsen returns q if the Ranker can afford it, and otherwise a wider query that many visitors share.
//
// Visitors who ask for "now minus a week" need a new ranking each minute, for each minute by which their clocks differ.
// They get it while half of the budget is left. The other half is for other rankings, and for the coarse ones.
func (r *Ranker) Coarsen(q Query) Query {
	present, now, _ := r.present(q)
	coarse, key := q.coarse(now), q.key(r.cfg.Pane)
	if coarse.key(r.cfg.Pane) == key {
		return q
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if e := r.rankings[key]; e != nil && (e.next != nil || e.stamp == present || time.Now().Before(e.rest)) {
		return q // it costs no further computation
	}
	if time.Since(r.paid) > saved/2 && r.waitingLike(q) < mostAlike {
		return q
	}
	return coarse
}

// waitingLike counts the waiting rankings of about the same period that may be costly. The budget does not know of
// them yet. The caller holds mu.
func (r *Ranker) waitingLike(q Query) (n int) {
	for _, e := range r.rankings {
		alike := e.next != nil && e.query.Prefix == q.Prefix && e.query.From.Sub(q.From).Abs() < time.Hour
		if alike && (!e.result.Known || e.result.cost >= cheap) {
			n++
		}
	}
	return n
}
