package server

import (
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"time"

	"distributed-counter/gateway/feed"
	"distributed-counter/gateway/internal/calendar"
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
	Start time.Time `json:"start"`
	End   time.Time `json:"end"`
	// CompleteSince is set for hours, days and weeks. Counts before it may be missing.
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
	window window
	zone   *time.Location
	// The field "of" selects the window that is ranked. The value "now" selects the current window, whose ranking
	// is empty at first; "last" selects the previous window; "both" selects both windows.
	of    string
	limit int // the length of a ranking
}

func (g *gateway) trendingQueryOf(q query) (t trendingQuery, err error) {
	if t.window, err = windowOf(q, trendingWindows); err != nil {
		return t, err
	}
	if t.zone, err = single(q, "tz", time.UTC, parseZone); err != nil {
		return t, err
	}
	if t.limit, err = single(q, "limit", defaultLimit, parseLimit); err != nil {
		return t, err
	}
	t.of, err = single(q, "of", "now", oneOf("last", "now", "both"))
	switch {
	case err != nil:
	case t.window == allTime && t.of == "last":
		err = badRequest("of: nothing comes before all time: expected now or both")
	case t.window.unit != 0:
		err = g.cfg.keeps(true)
	}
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
func (q trendingQuery) answer(f *feed.Feed) (trendingAnswer, error) {
	state := f.State()
	answer := trendingAnswer{Window: q.window.name, freshness: freshnessOf(state)}
	last, now, err := q.rankings(f, moment(state))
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

// rankings returns the rankings of the window that contains an instant and of the window before. It may leave out
// one that the query does not ask for.
func (q trendingQuery) rankings(f *feed.Feed, at time.Time) (last, now ranking, err error) {
	if q.window == allTime {
		epoch := time.Unix(0, 0).UTC()
		_, end := calendar.Day.Around(at, q.zone) // an end that moved with the clock would change every answer
		return newRanking(feed.Ranking{Start: epoch, End: epoch}, q.limit),
			newRanking(feed.Ranking{Start: epoch, End: end, Videos: f.AllTime()}, q.limit), nil
	}
	if q.window.unit == 0 {
		before, current := f.Trending(q.window.index, at)
		return newRanking(before, q.limit), newRanking(current, q.limit), nil
	}
	around := func(t time.Time) (ranking, error) {
		start, end := q.window.unit.Around(t, q.zone)
		r, err := f.MostLiked(start, end, at)
		if err != nil {
			return ranking{}, unreadable
		}
		ranked := newRanking(r.Ranking, q.limit)
		ranked.CompleteSince = &r.CompleteSince
		return ranked, nil
	}
	if q.of != "last" {
		now, err = around(at)
	}
	if q.of != "now" && err == nil {
		start, _ := q.window.unit.Around(at, q.zone)
		last, err = around(start.Add(-time.Millisecond))
	}
	return last, now, err
}

// lasting returns the answer for comparison with earlier answers. If the answer is fresh, lasting leaves out as_of,
// which keeps moving even if the rankings do not change. A stale answer keeps its as_of.
func (a trendingAnswer) lasting() trendingAnswer {
	a.freshness = a.freshness.lasting()
	return a
}

// serveTrending answers GET /videos/trending.
func (g *gateway) serveTrending(w http.ResponseWriter, r *http.Request, _ string, q query) error {
	asked, err := g.trendingQueryOf(q)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	answer, err := asked.answer(g.feed)
	if err != nil {
		return err
	}
	answer.setHeaders(w.Header())
	return writeCounts(w, r, answer, answer.freshness)
}
