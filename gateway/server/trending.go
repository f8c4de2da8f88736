package server

import (
	"net/http"
	"slices"
	"strconv"
	"time"

	"distributed-counter/gateway/feed"
	"distributed-counter/likes"
)

// defaultLimit is the number of videos in a ranking if the query has no limit. The maximum is
// feed.MaxTrending.
const defaultLimit = 10

// trendingAnswer is the response to GET /videos/trending. It has either the embedded ranking or, with of=both, the
// two rankings in the fields Last and Now.
type trendingAnswer struct {
	Window string `json:"window"`
	*ranking
	Last *ranking `json:"last,omitempty"`
	Now  *ranking `json:"now,omitempty"`
	freshness
}

// ranking is the ranking of one window in a response.
type ranking struct {
	Start  time.Time     `json:"start"`
	End    time.Time     `json:"end"`
	Videos []rankedVideo `json:"videos"` // most likes first, then by id
}

type rankedVideo struct {
	ID    likes.VideoID `json:"id"`
	Count uint64        `json:"count"`
	Total int64         `json:"total"`
	// Unlikes is how many likes were taken back in the window.
	Unlikes uint64 `json:"unlikes,omitempty"`
}

func newRanking(r feed.Ranking, limit int) ranking {
	top := r.Videos[:min(limit, len(r.Videos))]
	ranked := ranking{Start: r.Start, End: r.End, Videos: make([]rankedVideo, 0, len(top))}
	for _, v := range top {
		ranked.Videos = append(ranked.Videos, rankedVideo{v.Video, v.Count, v.Total, v.Unlikes})
	}
	return ranked
}

// trendingQuery describes which rankings a client requests.
type trendingQuery struct {
	window int // an index of likes.Windows
	// The field "of" selects the window that is ranked. The value "now" selects the current window, whose ranking
	// is empty at first; "last" selects the previous window; "both" selects both windows.
	of    string
	limit int // the length of a ranking
}

func trendingQueryOf(r *http.Request) (trendingQuery, error) {
	query := r.URL.Query()
	window, err := windowOf(r)
	if err != nil {
		return trendingQuery{}, err
	}
	q := trendingQuery{window, "now", defaultLimit}
	if query.Has("limit") {
		q.limit, err = strconv.Atoi(query.Get("limit"))
		if err != nil || q.limit < 1 || q.limit > feed.MaxTrending {
			return q, problem{http.StatusBadRequest,
				"limit: expected a number from 1 to " + strconv.Itoa(feed.MaxTrending)}
		}
	}
	if query.Has("of") {
		q.of = query.Get("of")
		if !slices.Contains([]string{"last", "now", "both"}, q.of) {
			return q, problem{http.StatusBadRequest, "of: expected last, now or both"}
		}
	}
	return q, nil
}

// answer returns the current response to the query.
func (q trendingQuery) answer(f *feed.Feed) trendingAnswer {
	state := f.State()
	last, now := f.Trending(q.window, moment(state))
	answer := trendingAnswer{Window: likes.Windows[q.window].Name, freshness: freshnessOf(state)}
	lastRanking, nowRanking := newRanking(last, q.limit), newRanking(now, q.limit)
	switch q.of {
	case "both":
		answer.Last, answer.Now = &lastRanking, &nowRanking
	case "last":
		answer.ranking = &lastRanking
	default:
		answer.ranking = &nowRanking
	}
	return answer
}

// lasting returns the answer for comparison with earlier answers. If the answer is fresh, lasting leaves out as_of,
// which keeps moving even if the rankings do not change. A stale answer keeps its as_of.
func (a trendingAnswer) lasting() trendingAnswer {
	a.freshness = a.freshness.lasting()
	return a
}

// serveTrending answers GET /videos/trending.
func (g *gateway) serveTrending(w http.ResponseWriter, r *http.Request, _ string) error {
	query, err := trendingQueryOf(r)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	answer := query.answer(g.feed)
	answer.setHeaders(w.Header())
	return writeCounts(w, r, answer, answer.freshness)
}
