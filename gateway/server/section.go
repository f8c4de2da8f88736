package server

import (
	"net/http"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/ranker"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// errNotSummed is the answer if the turn of a section has not come in time.
var errNotSummed = respond.NewError(http.StatusServiceUnavailable,
	"the gateway has not added up this section yet: try again in a few seconds")

var errJoinedList = query.BadRequest("id: commas do not separate ids here: repeat the parameter, as in id=cat&id=dog, " +
	"or use POST /statistics; if this is one id, add an empty id= before it")

// emptyPrefix says why an empty prefix is no harmless default.
const emptyPrefix = "an empty 'prefix' stands for the whole site: if that is meant, leave the parameter out"

// hasEmptyPrefix reports whether a query was meant to select a section, but selects none.
func hasEmptyPrefix(q query.Args, selected history.Section) bool {
	return q.Has("prefix") && selected.IsAll()
}

// summedSection is like [gateway.sectionOf], for a sum or a history.
func (g *gateway) summedSection(q query.Args) (history.Section, error) {
	of, err := g.sectionOf(q)
	if err == nil && hasEmptyPrefix(q, of) {
		err = query.BadRequest("prefix: " + emptyPrefix)
	}
	return of, err
}

// sectionOf returns the videos that a query selects by 'prefix' and 'id', or else all. An empty 'id' names no video,
// so that a list without videos does not stand for the whole site.
func (g *gateway) sectionOf(q query.Args) (history.Section, error) {
	prefix, err := query.Single(q.NonEmpty("prefix"), "prefix", "", query.ParsePrefix)
	if err != nil || !q.Has("id") {
		return history.Section{Prefix: prefix}, err
	}
	var ids []likes.VideoID
	for _, given := range q.NonEmpty("id") {
		id, err := likes.ParseAddressableID([]byte(given.Value))
		if err != nil {
			return history.Section{}, query.BadRequest("id %.40q: %v", given.Value, err)
		}
		ids = append(ids, id)
	}
	if q.IsJoinedList(g.counted) {
		return history.Section{}, errJoinedList
	}
	list := history.Listing(ids)
	list.Prefix = prefix
	return list, nil
}

// selector returns the name of the parameter that has selected a section.
func selector(s history.Section) string {
	if s.IsList() {
		return "id"
	}
	return "prefix"
}

// awaitSection returns the sum or the chart of a section, and how fresh it is. It waits as [gateway.awaitTrending]
// does.
func (g *gateway) awaitSection(
	w http.ResponseWriter, r *http.Request, q ranker.Query,
) (ranker.Ranking, status.State, error) {
	if g.isOwnList(r, q.Section) {
		result := g.computeNow(w, r, q)
		return result.Ranking, g.stateOf(result), failureOf(result, errNotSummed)
	}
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
