package server

import (
	"net/http"
	"time"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/ranker"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/internal/http/respond"
)

// statisticsAnswer is the response to POST /statistics.
type statisticsAnswer struct {
	Total  int64         `json:"total"` // of all time
	Window string        `json:"window"`
	Counts []siteCount   `json:"counts"` // as in a history
	Videos []rankedVideo `json:"videos"` // as in a ranking
	periodSum
}

// serveStatistics answers POST /statistics.
func (g *gateway) serveStatistics(w http.ResponseWriter, r *http.Request, _ string, _ query.Args) error {
	if err := g.cfg.keeps(true); err != nil {
		return err
	}
	ids, q, err := query.ReadBody(w, r, statisticsMembers)
	if err != nil {
		return err
	}
	w.Header().Del("Connection") // the body is read, so the connection can serve another request
	window, err := query.WindowOf(q, query.StatisticsWindows)
	if err != nil {
		return err
	}
	limit, err := query.Single(q, "limit", defaultLimit, parseLimit)
	if err != nil {
		return err
	}
	present := g.feed.Status()
	state, now := historyOf(present)
	chart, err := g.chartOf(q, window, now)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	list := history.Listing(ids)
	var s ranker.Statistics
	err = g.inLane(w, r, list, func() (err error) {
		s, err = ranker.StatisticsOf(r.Context(), g.feed, list, chart, now)
		return err
	})
	if err != nil {
		return failureOf(ranker.Result{Err: err}, nil)
	}
	state.Stale = state.Stale || present.Counts.Stale
	fresh := response.FreshnessOf(state)
	fresh.SetHeaders(w.Header())
	respond.WriteJSON(w, r, http.StatusOK, statisticsAnswer{
		Total: s.Total, Window: window.Name, Counts: seriesOf(s.Chart, window.Name, fresh, siteCountOf).Counts,
		Videos: newRanking(s.Best, limit).Videos, periodSum: periodSumOf(s.Sum, fresh),
	})
	return nil
}

// inLane calls scan in the turn of a list. The time for writing the answer begins afterwards, since a scan that was
// too slow for it would be repeated for ever.
func (g *gateway) inLane(w http.ResponseWriter, r *http.Request, list history.Section, scan func() error) error {
	control := http.NewResponseController(w)
	_ = control.SetWriteDeadline(time.Time{}) // one that has passed cannot be extended
	defer func() { _ = control.SetWriteDeadline(time.Now().Add(answerTimeout)) }()
	return g.lanes.Run(r.Context(), list.Len(), scan)
}

// isOwnList reports whether a request selects a list, and comes from the site's owner. Such a request is answered by
// [gateway.computeNow], outside the budget of time that holds strangers back.
func (g *gateway) isOwnList(r *http.Request, s history.Section) bool {
	return s.IsList() && g.permitOwner(r) == nil
}

// computeNow returns the present result of a query for a list.
func (g *gateway) computeNow(w http.ResponseWriter, r *http.Request, q ranker.Query) (result ranker.Result) {
	result.Err = g.inLane(w, r, q.Section, func() error {
		result = g.customRanker.Compute(r.Context(), q)
		return result.Err
	})
	return result
}
