package server

import (
	"cmp"
	"context"
	"errors"
	"iter"
	"net/http"
	"slices"
	"time"

	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/ranker"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// trendingAnswer is the response to GET /videos/trending. It has either the embedded ranking or, with of=both, the
// two rankings in the fields Last and Now.
type trendingAnswer struct {
	Window string `json:"window"`
	// These are set only if the query has a prefix, or a date. So a client notices a gateway that ignores them.
	Prefix string     `json:"prefix,omitempty"`
	From   *time.Time `json:"from,omitempty"`
	To     *time.Time `json:"to,omitempty"`
	*ranking
	Last *ranking `json:"last,omitempty"`
	Now  *ranking `json:"now,omitempty"`
	response.Freshness
	pending []<-chan struct{} // each is closed when an outdated ranking has been computed
}

// ranking is the ranking of one window in a response.
type ranking struct {
	Start time.Time `json:"start"`
	End   time.Time `json:"end"`
	// CompleteSince is set for an hour and longer periods. Counts before it may be missing.
	CompleteSince *time.Time    `json:"complete_since,omitempty"`
	Videos        []rankedVideo `json:"videos"` // most likes first, then by id
}

type rankedVideo struct {
	ID    likes.VideoID `json:"id"`
	Count uint64        `json:"count"`
	Total int64         `json:"total"`
	// Unlikes is how many likes were taken back in the window.
	Unlikes uint64 `json:"unlikes,omitempty"`
}

func newRanking(r counts.Ranking, limit int) ranking {
	top := r.Videos[:min(limit, len(r.Videos))]
	ranked := ranking{Start: r.Start, End: r.End, Videos: make([]rankedVideo, 0, len(top))}
	for _, v := range top {
		ranked.Videos = append(ranked.Videos, rankedVideo{v.Video, v.Count, v.Total, v.Unlikes})
	}
	return ranked
}

// rankingLag is how far a ranking may lag behind the counts before it is stale.
const rankingLag = time.Minute

// rankingPatience is how long a request waits for its ranking. It leaves time to write the answer.
const rankingPatience = answerTimeout - 2*time.Second

// renewalPatience is how long a request for a custom ranking waits if the known one is not stale.
const renewalPatience = time.Second

// errNotRanked is the answer while a ranking has never been computed.
var errNotRanked = respond.NewError(http.StatusServiceUnavailable,
	"the gateway has not computed this ranking yet: try again in a few seconds")

// trending returns at once the response to a query, from what is known. Rankings that need a scan and are
// outdated are computed in the turns of the clients with the given addresses.
func (g *gateway) trending(q trendingQuery, clients iter.Seq[string]) (trendingAnswer, error) {
	rankings := g.ranker
	if q.custom() {
		rankings = g.customRanker
	}
	return g.trendingFrom(q, func(of ranker.Query) ranker.Result { return rankings.Get(of, clients) })
}

// trendingFrom returns the response to a query. The function 'get' gives it the rankings that need a scan.
func (g *gateway) trendingFrom(q trendingQuery, get func(ranker.Query) ranker.Result) (trendingAnswer, error) {
	present := g.feed.Status()
	state := present.Counts
	answer, at := trendingAnswer{Window: q.window.Name, Freshness: response.FreshnessOf(state)}, moment(state)
	var last, now ranking
	var err error
	answer.Prefix = q.section.Prefix
	switch {
	case q.dated():
		now, err = answer.include(get(q.between(q.from, q.to)), present, q.limit)
		answer.From = &now.Start
		answer.To = &now.End
	case q.window == query.AllTime:
		epoch := time.Unix(0, 0).UTC()
		_, end := calendar.Day.Around(at, q.zone) // an end that moved with the clock would change every answer
		last = newRanking(counts.Ranking{Start: epoch, End: epoch}, q.limit)
		var videos []counts.Ranked
		if q.section.IsAll() {
			videos = g.feed.Counts().AllTime()
		} else {
			videos, err = answer.includeTotals(get(ranker.TotalsOf(q.section)), present)
		}
		now = newRanking(counts.Ranking{Start: epoch, End: end, Videos: videos}, q.limit)
	case q.window.Unit == 0:
		before, current := g.feed.Trending(q.window.Index, at)
		last, now = newRanking(before, q.limit), newRanking(current, q.limit)
	default:
		start, end := q.window.Unit.Around(at, q.zone)
		var errLast error
		if q.of != "last" {
			now, err = answer.include(get(q.between(start, end)), present, q.limit)
		}
		if q.of != "now" {
			start, end = q.window.Unit.Around(start.Add(-time.Millisecond), q.zone)
			last, errLast = answer.include(get(q.between(start, end)), present, q.limit)
		}
		err = cmp.Or(err, errLast)
	}
	switch q.of {
	case "both":
		answer.Last, answer.Now = &last, &now
	case "last":
		answer.ranking = &last
	default:
		answer.ranking = &now
	}
	return answer, err
}

// include returns the ranking of a period, and makes the answer no fresher than that ranking.
func (a *trendingAnswer) include(r ranker.Result, present status.Status, limit int) (ranking, error) {
	if err := a.check(r); err != nil {
		return ranking{}, err
	}
	a.age(r.Status.History, present.Counts.AsOf.Sub(r.Status.HistoryRead))
	a.Stale = a.Stale || present.History.Stale
	ranked := newRanking(r.Ranking.Ranking, limit)
	ranked.CompleteSince = &r.CompleteSince
	return ranked, nil
}

// includeTotals is like [trendingAnswer.include], for a ranking of totals.
func (a *trendingAnswer) includeTotals(r ranker.Result, present status.Status) ([]counts.Ranked, error) {
	a.age(r.Status.Counts, present.Counts.AsOf.Sub(r.Status.Counts.AsOf))
	return r.Videos, a.check(r)
}

// check notes whether a newer ranking is due, and returns an error if there is none to show.
func (a *trendingAnswer) check(r ranker.Result) error {
	a.pending = append(a.pending, dueOf(r)...)
	return failureOf(r, errNotRanked)
}

// dueOf returns the channel that announces a newer result, if one is due.
func dueOf(r ranker.Result) []<-chan struct{} {
	if r.Next == nil {
		return nil
	}
	return []<-chan struct{}{r.Next}
}

// failureOf returns why a result has nothing to show, or nil. The given error says that it is not computed yet.
func failureOf(r ranker.Result, notYet error) error {
	switch {
	case errors.Is(r.Err, ranker.ErrClientBusy):
		return respond.NewError(http.StatusTooManyRequests, r.Err.Error()+": try again in a few seconds")
	case errors.Is(r.Err, ranker.ErrBusy):
		return respond.NewError(http.StatusServiceUnavailable, r.Err.Error()+": try again in a few seconds")
	case r.Err != nil:
		return unreadable
	case !r.Known:
		return notYet
	}
	return nil
}

// age makes the answer no fresher than a ranking that lags behind the counts.
func (a *trendingAnswer) age(own status.State, lag time.Duration) {
	if a.AsOf != nil && own.AsOf.Before(time.Time(*a.AsOf)) {
		a.AsOf = response.FreshnessOf(own).AsOf
	}
	a.Stale = a.Stale || a.AsOf == nil || lag > rankingLag
}

// awaitTrending is like [gateway.trending], but first waits for the rankings that are due, within the given time.
func (g *gateway) awaitTrending(r *http.Request, q trendingQuery, patience time.Duration) (trendingAnswer, error) {
	answer, err := g.trending(q, g.client(r))
	if q.custom() && err == nil && !answer.Stale {
		patience = min(patience, renewalPatience)
	}
	g.await(r, patience, answer.pending, func() []<-chan struct{} {
		// Counts may change all the time, so wait again only if a new period has begun meanwhile.
		if answer, err = g.trending(q, g.client(r)); !errors.Is(err, errNotRanked) {
			return nil
		}
		return answer.pending
	})
	return answer, err
}

// await waits until all pending channels are closed, and then calls reread, which returns those to wait for next. If
// the patience, the request or the gateway ends first, it calls reread a last time.
func (g *gateway) await(
	r *http.Request, patience time.Duration, pending []<-chan struct{}, reread func() []<-chan struct{},
) {
	ctx, cancel := context.WithTimeout(r.Context(), patience)
	defer cancel()
	for len(pending) > 0 && ctx.Err() == nil {
		for _, next := range pending {
			select {
			case <-next:
			case <-ctx.Done():
			case <-g.stopping:
				cancel()
			}
		}
		pending = reread()
	}
}

// client returns the address of a request's client, for [gateway.trending].
func (g *gateway) client(r *http.Request) iter.Seq[string] {
	return slices.Values([]string{g.cfg.address(r)})
}

// lasting returns the answer for comparison with earlier answers. If the answer is fresh, lasting leaves out as_of,
// which keeps moving even if the rankings do not change. A stale answer keeps its as_of.
func (a trendingAnswer) lasting() trendingAnswer {
	a.Freshness = a.Freshness.Lasting()
	return a
}

// serveTrending answers GET /videos/trending.
func (g *gateway) serveTrending(w http.ResponseWriter, r *http.Request, _ string, q query.Args) error {
	asked, err := g.trendingQueryOf(q)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	if hasEmptyPrefix(q, asked.section) {
		respond.Warn(w.Header(), emptyPrefix)
	}
	var answer trendingAnswer
	if g.isOwnList(r, asked.section) {
		answer, err = g.trendingFrom(asked, func(of ranker.Query) ranker.Result { return g.computeNow(w, r, of) })
	} else {
		answer, err = g.awaitTrending(r, asked, rankingPatience)
	}
	if err != nil {
		return err
	}
	answer.SetHeaders(w.Header())
	return response.WriteCounts(w, r, respond.Encode(answer), answer.Freshness)
}
