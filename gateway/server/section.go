package server

import (
	"net/http"

	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/ranker"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/http/respond"
)

// errNotSummed is the answer if the turn of a section has not come in time.
var errNotSummed = respond.NewError(http.StatusServiceUnavailable,
	"the gateway has not added up this section yet: try again in a few seconds")

// prefixOf returns the prefix of the section that a query asks for, or "".
func prefixOf(q query.Args) (string, error) {
	return query.Single(q.NonEmpty("prefix"), "prefix", "", query.ParsePrefix)
}

// awaitSection returns the sum or the chart of a section, and how fresh it is. It waits as [gateway.awaitTrending]
// does.
func (g *gateway) awaitSection(r *http.Request, q ranker.Query) (ranker.Ranking, status.State, error) {
	// Only erasures from before the request count. Otherwise a long series of them would outdate every result.
	erased := g.feed.History().LastErasure()
	result := g.sectionRanker.GetSince(erased, q, g.client(r))
	patience := rankingPatience
	if result.Known && result.Err == nil && !g.stateOf(result).Stale {
		patience = renewalPatience
	}
	g.await(r, patience, dueOf(result), func() []<-chan struct{} {
		newer := g.sectionRanker.GetSince(erased, q, g.client(r))
		if newer.Known || !result.Known {
			result = newer
		}
		if result.Known {
			return nil
		}
		return dueOf(result)
	})
	return result.Ranking, g.stateOf(result), failureOf(result, errNotSummed)
}

// stateOf returns how fresh the result for a section is by now.
func (g *gateway) stateOf(r ranker.Result) status.State {
	present := g.feed.Status()
	state := r.Status.History
	state.Stale = state.Stale || present.History.Stale || present.HistoryRead.Sub(r.Status.HistoryRead) > rankingLag
	return state
}
