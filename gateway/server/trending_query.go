package server

import (
	"time"

	"distributed-counter/gateway/internal/counts"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/ranker"
)

// defaultLimit is the number of videos in a ranking if the query has no limit. The maximum is
// counts.MaxTrending.
const defaultLimit = 10

// trendingQuery describes which rankings a client requests.
type trendingQuery struct {
	window query.Window
	zone   *time.Location
	// The field "of" selects the window that is ranked. The value "now" selects the current window, whose ranking
	// is empty at first; "last" selects the previous window; "both" selects both windows.
	of    string
	limit int // the length of a ranking

	section  history.Section
	from, to time.Time // both are zero without dates; otherwise, a zero 'to' stands for the present
}

func (q trendingQuery) dated() bool { return !q.from.IsZero() }

// custom reports whether the query is of the kind of which clients can make up any number.
func (q trendingQuery) custom() bool { return q.dated() || !q.section.IsAll() }

// between returns what a ranker must compute for a period of the query.
func (q trendingQuery) between(from, to time.Time) (r ranker.Query) {
	r.From = from
	r.To = to
	r.Section = q.section
	r.Widen = q.dated()
	r.Selection = r.In(q.zone)
	return r
}

func (g *gateway) trendingQueryOf(q query.Args) (t trendingQuery, err error) {
	if t.window, err = query.WindowOf(q, query.TrendingWindows); err != nil {
		return t, err
	}
	dates := q.NonEmpty("from", "to")
	if dates == nil {
		if err = query.RefuseSliding(q, t.window); err != nil {
			return t, err
		}
	}
	if t.zone, err = query.Single(q, "tz", time.UTC, query.ParseZone); err != nil {
		return t, err
	}
	if t.limit, err = query.Single(q, "limit", defaultLimit, parseLimit); err != nil {
		return t, err
	}
	if t.section, err = g.sectionOf(q); err != nil {
		return t, err
	}
	t.of, err = query.Single(q, "of", "now", parseOf)
	switch {
	case err != nil:
	case dates != nil:
		return g.withDates(t, dates, q.Has("window"))
	case t.window == query.AllTime && t.of == "last":
		err = query.BadRequest("of: nothing comes before all time: expected now or both")
	case t.window.Unit != 0:
		err = g.cfg.keeps(true)
	case !t.section.IsAll() && t.window != query.AllTime:
		err = query.BadRequest("%s: the window %s is shorter than an hour: "+
			"set 'window' to 1h, 1d, 7d, 30d or all, or use 'from' and 'to'", selector(t.section), t.window.Name)
	}
	return t, err
}

// withDates returns a query whose period is that of the parameters "from" and "to".
func (g *gateway) withDates(t trendingQuery, dates query.Args, hasWindow bool) (trendingQuery, error) {
	_, now := historyOf(g.feed.Status())
	from, to, err := sumPeriod(dates, t.zone, now)
	switch {
	case err != nil:
		return t, err
	case t.of != "now" && t.covers(from, to, now):
		return t, g.cfg.keeps(true)
	case t.of != "now":
		return t, query.BadRequest("of: '%s' needs a window, but 'from' and 'to' name one period: leave it out", t.of)
	case hasWindow && t.window != query.AllTime:
		return t, query.BadRequest("window: has no effect, since 'from' and 'to' set the period: leave it out")
	}
	t.window = query.AllTime
	t.from = from
	if dates.Has("to") {
		t.to = to
	}
	return t, g.cfg.keeps(true)
}

// covers reports whether dates only repeat what a window with of=last or of=both ranks anyway.
func (q trendingQuery) covers(from, to, now time.Time) bool {
	if q.window.Unit == 0 {
		return false
	}
	start, _ := q.window.Unit.Around(now, q.zone)
	before, _ := q.window.Unit.Around(start.Add(-time.Millisecond), q.zone)
	if q.of == "last" {
		return from.Equal(before) && to.Equal(start)
	}
	return (from.Equal(before) || from.Equal(start)) && (to.Equal(start) || !to.Before(now))
}

// These parsers are made once, so that no request allocates them.
var (
	parseLimit = query.UpTo(counts.MaxTrending)
	parseOf    = query.OneOf("last", "now", "both")
)
