package server

import (
	"net/http"
	"time"

	"distributed-counter/internal/problem"
	"distributed-counter/likes"
)

// sumAnswer is the response to GET /videos/{id}/likes/sum.
type sumAnswer struct {
	ID likes.VideoID `json:"id"`
	periodSum
}

// periodSum is the response to GET /likes/sum.
type periodSum struct {
	From          time.Time `json:"from"`
	To            time.Time `json:"to"`             // exclusive
	CompleteSince time.Time `json:"complete_since"` // counts before it may be missing
	Likes         uint64    `json:"likes"`
	Unlikes       uint64    `json:"unlikes"`
	Late          uint64    `json:"late"` // how many of the likes were late
	freshness
}

// serveSum answers with the sum of the final counts in a period.
func (g *gateway) serveSum(w http.ResponseWriter, r *http.Request, id likes.VideoID, q query) error {
	if err := g.cfg.keeps(true); err != nil {
		return err
	}
	zone, err := single(q, "tz", time.UTC, parseZone)
	if err != nil {
		return err
	}
	state := g.feed.State()
	now := moment(state)
	from, err := single(q, "from", time.Unix(0, 0), instantIn(zone))
	if err != nil {
		return err
	}
	to, err := single(q, "to", now, instantIn(zone))
	if err != nil {
		return err
	}
	if !from.Before(to) {
		return errBackward
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	s, err := g.feed.Sum(id, notBefore1970(from), notBefore1970(to), now)
	if err != nil {
		return unreadable
	}
	fresh := freshnessOf(state)
	fresh.setHeaders(w.Header())
	sum := periodSum{s.From, s.To, s.CompleteSince, s.Likes, s.Unlikes, s.Late, fresh}
	if id == site {
		return writeCounts(w, r, problem.Encode(sum), fresh)
	}
	return writeCounts(w, r, problem.Encode(sumAnswer{id, sum}), fresh)
}
