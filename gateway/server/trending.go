package server

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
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

func trendingQueryOf(q query) (t trendingQuery, err error) {
	if t.window, err = single(q, "window", 0, parseWindow); err != nil {
		return t, err
	}
	if t.limit, err = single(q, "limit", defaultLimit, parseLimit); err != nil {
		return t, err
	}
	t.of, err = single(q, "of", "now", oneOf("last", "now", "both"))
	return t, err
}

// parseLimit parses the length of a ranking.
func parseLimit(text string) (int, error) {
	limit, err := strconv.Atoi(strings.TrimSpace(text))
	if err != nil || limit < 1 || limit > feed.MaxTrending {
		return 0, fmt.Errorf("expected a number from 1 to %d", feed.MaxTrending)
	}
	return limit, nil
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
func (g *gateway) serveTrending(w http.ResponseWriter, r *http.Request, _ string, q query) error {
	asked, err := trendingQueryOf(q)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	answer := asked.answer(g.feed)
	answer.setHeaders(w.Header())
	return writeCounts(w, r, answer, answer.freshness)
}
