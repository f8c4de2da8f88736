package server

import (
	"cmp"
	"fmt"
	"mime"
	"net/http"
	"strings"
	"time"
	"unicode"

	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/ranker"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/gateway/internal/status"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// maxHistory is the maximum number of windows in an answer: a day of minutes, and one hour more.
const maxHistory = 1500

// defaultHistory is the number of windows that a response covers if the query has no parameter "from".
const defaultHistory = 60

// historyAnswer is the response to GET /videos/{id}/likes/history.
type historyAnswer struct {
	ID likes.VideoID `json:"id"`
	series[response.Closed]
}

// siteHistory is the response to GET /likes/history.
type siteHistory struct {
	Prefix string `json:"prefix,omitempty"` // lets a client notice a gateway that ignores the parameter
	series[siteCount]
}

// series is what all histories have in common.
type series[C any] struct {
	Window string    `json:"window"`
	From   time.Time `json:"from"`
	To     time.Time `json:"to"` // exclusive
	// CompleteSince is the start of a window. From that window on, no count is missing.
	CompleteSince time.Time `json:"complete_since"`
	Counts        []C       `json:"counts"` // windows with likes or unlikes, oldest first
	response.Freshness
}

func seriesOf[C any](h history.Series, window string, fresh response.Freshness, count func(likes.Final) C) series[C] {
	s := series[C]{window, h.From, h.To, h.CompleteSince, make([]C, 0, len(h.Counts)), fresh}
	for _, f := range h.Counts {
		s.Counts = append(s.Counts, count(f))
	}
	return s
}

// siteCount is a final count of all videos together. It has no total, since windows know nothing of imported likes.
type siteCount struct {
	response.Bounded
	Late uint64 `json:"late"`
}

func siteCountOf(f likes.Final) siteCount { return siteCount{response.ClosedOf(f).Bounded, f.Late} }

// site is the id under which the feed has all videos together.
const site likes.VideoID = ""

// historyHandler answers with past counts of a video or of the site.
type historyHandler func(g *gateway, w http.ResponseWriter, r *http.Request, video auth.Admitted, q query.Args) error

func ofVideo(serve historyHandler) handler {
	return func(g *gateway, w http.ResponseWriter, r *http.Request, segment string, q query.Args) error {
		video, err := g.admitVideo(w, r, segment, q)
		if err != nil {
			return err
		}
		return serve(g, w, r, video, q)
	}
}

func ofSite(serve historyHandler) handler {
	return func(g *gateway, w http.ResponseWriter, r *http.Request, _ string, q query.Args) error {
		return serve(g, w, r, auth.Admitted{}, q) // its id is that of the site, whose routes are listings
	}
}

// serveHistory answers with the final counts in closed windows, as JSON or CSV.
func (g *gateway) serveHistory(w http.ResponseWriter, r *http.Request, video auth.Admitted, q query.Args) error {
	id := video.ID()
	window, err := query.WindowOf(q, query.HistoryWindows)
	if err != nil {
		return err
	}
	if err := g.cfg.keeps(window.Unit != 0); err != nil {
		return err
	}
	state, now := historyOf(g.feed.Status())
	chart, err := g.chartOf(q, window, now)
	if err != nil {
		return err
	}
	asCSV, err := wantsCSV(r, q)
	if err != nil {
		return err
	}
	of, err := g.summedSection(q)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	var h history.Series
	if !of.IsAll() {
		var section ranker.Ranking
		if section, state, err = g.awaitSection(w, r, ranker.ChartOf(of, chart)); err != nil {
			return err
		}
		h = section.Chart
	} else if h, err = g.feed.History().Chart(id, chart, now); err != nil {
		return unreadable
	}
	// The answer lacks the window that is still open, so it is current only up to that window's start.
	if window.Unit == 0 && !state.AsOf.IsZero() {
		pane := likes.PaneOf(state.AsOf.UnixMilli(), g.cfg.Pane)
		state.AsOf = likes.Windows[window.Index].First(pane).Start(g.cfg.Pane)
	}
	fresh := response.FreshnessOf(state)
	fresh.SetHeaders(w.Header())
	respond.Vary(w.Header(), "Accept")
	if asCSV {
		w.Header().Set("Content-Disposition", attachment(id, of, window.Name))
		cache := cmp.Or(w.Header().Get("Cache-Control"), "no-cache") // a private listing has set its own value
		respond.NewContent("text/csv; charset=utf-8", cache, csv(id, h.Counts)).ServeHTTP(w, r)
		return nil
	}
	if id == site {
		answer := siteHistory{of.Prefix, seriesOf(h, window.Name, fresh, siteCountOf)}
		return response.WriteCounts(w, r, respond.Encode(answer), fresh)
	}
	answer := historyAnswer{id, seriesOf(h, window.Name, fresh, response.ClosedOf)}
	return response.WriteCounts(w, r, respond.Encode(answer), fresh)
}

// historyOf returns the state of the history, and its [moment].
func historyOf(s status.Status) (status.State, time.Time) {
	return s.History, moment(status.State{AsOf: s.HistoryRead, Stale: s.History.Stale})
}

// keeps returns an error if the gateway has no history, or if sums are needed and it has none.
func (c *Config) keeps(sums bool) error {
	if c.HistoryBytes == 0 {
		return respond.NewError(http.StatusNotFound, "this gateway keeps no history: set COUNTER_GATEWAY_HISTORY_MIB")
	}
	if sums && !history.HasSums(c.Pane) {
		return respond.NewError(http.StatusNotFound, fmt.Sprintf("this gateway cannot sum hours and days: "+
			"COUNTER_PANE is %v, and must divide 6 minutes, so that no window spans two hours", c.Pane))
	}
	return nil
}

// errBackward refuses a period that does not end after it begins.
var errBackward = query.BadRequest("the parameter 'from' must be before the parameter 'to', which is now by default; " +
	"a date alone means the beginning of that day in UTC, or in the zone 'tz'")

// chartOf returns the chart of a window that a query asks for with "tz", "from" and "to".
func (g *gateway) chartOf(q query.Args, w query.Window, now time.Time) (history.Chart, error) {
	zone, err := query.Single(q, "tz", time.UTC, query.ParseZone)
	if err != nil {
		return history.Chart{}, err
	}
	from, to, err := g.period(q, w, zone, now)
	return history.Chart{From: from, To: to, Unit: w.Unit, Window: w.Index, Zone: zone}, err
}

// period returns the period that a query asks for. Without the parameter "to", the period ends at the given time.
// Without the parameter "from", the period begins defaultHistory windows before its end.
func (g *gateway) period(
	q query.Args, w query.Window, zone *time.Location, now time.Time,
) (from, to time.Time, err error) {
	length := time.Duration(likes.Windows[w.Index].Panes) * g.cfg.Pane
	if w.Unit != 0 {
		length = w.Unit.Length()
	}
	if to, err = query.Single(q, "to", now, query.InstantIn(zone)); err != nil {
		return from, to, err
	}
	if from, err = query.Single(q, "from", to.Add(-defaultHistory*length), query.InstantIn(zone)); err != nil {
		return from, to, err
	}
	if !from.Before(to) {
		return from, to, errBackward
	}
	if to.Sub(from) > maxHistory*length {
		return from, to, respond.NewError(http.StatusBadRequest,
			fmt.Sprintf("the parameters 'from' and 'to' are more than %d windows apart: "+
				"request a shorter period, or longer windows", maxHistory))
	}
	return from, to, nil
}

// wantsCSV reports whether a request asks for CSV. The query parameter "format"
// decides; without that parameter, the Accept header decides.
func wantsCSV(r *http.Request, q query.Args) (bool, error) {
	format, err := query.Single(q, "format", "", func(text string) (string, error) {
		if text == "" {
			return "", nil
		}
		return query.OneOf("json", "csv")(text)
	})
	if format != "" || err != nil {
		return format == "csv", err
	}
	for accepted := range strings.SplitSeq(strings.Join(r.Header.Values("Accept"), ","), ",") {
		kind, _, _ := strings.Cut(accepted, ";")
		switch strings.ToLower(strings.TrimSpace(kind)) {
		case "text/csv":
			return true, nil
		case "application/json", "*/*", "text/html": // browsers request text/html first, and get JSON
			return false, nil
		}
	}
	return false, nil
}

// csv encodes the counts as CSV, with a header line. No value needs quotes.
func csv(id likes.VideoID, counts []likes.Final) []byte {
	text := []byte("start,end,count,late,total,unlikes\n")
	if id == site {
		text = []byte("start,end,count,late,unlikes\n")
	}
	for _, f := range counts {
		text = f.Start.AppendFormat(text, time.RFC3339)
		text = f.End.AppendFormat(append(text, ','), time.RFC3339)
		text = fmt.Appendf(text, ",%d,%d", f.Count, f.Late)
		if id != site {
			text = fmt.Appendf(text, ",%d", f.Total)
		}
		text = fmt.Appendf(text, ",%d\n", f.Unlikes)
	}
	return text
}

// attachment returns the Content-Disposition of a history in CSV. The file's name has the id or the prefix, with "_" in
// place of each character that a file system or a shell might interpret.
func attachment(id likes.VideoID, of history.Section, window string) string {
	subject := cmp.Or(string(id), "site")
	if of.IsList() {
		subject = "list"
	} else if of.Prefix != "" {
		subject = "section-" + of.Prefix[:len(of.Prefix)-1] // without the separator
	}
	name := strings.Map(func(c rune) rune {
		if unicode.In(c, unicode.Letter, unicode.Mark, unicode.Digit) || c == '-' || c == '.' {
			return c
		}
		return '_'
	}, subject)
	return mime.FormatMediaType("attachment", map[string]string{"filename": "likes-" + name + "-" + window + ".csv"})
}

// sumAnswer is the response to GET /videos/{id}/likes/sum.
type sumAnswer struct {
	ID likes.VideoID `json:"id"`
	periodSum
}

// siteSum is the response to GET /likes/sum.
type siteSum struct {
	Prefix string `json:"prefix,omitempty"` // as in siteHistory
	periodSum
}

// periodSum is what all sums have in common.
type periodSum struct {
	From          time.Time `json:"from"`
	To            time.Time `json:"to"`             // exclusive
	CompleteSince time.Time `json:"complete_since"` // counts before it may be missing
	Likes         uint64    `json:"likes"`
	Unlikes       uint64    `json:"unlikes"`
	Late          uint64    `json:"late"` // how many of the likes were late
	response.Freshness
}

func periodSumOf(s history.Sum, fresh response.Freshness) periodSum {
	return periodSum{s.From, s.To, s.CompleteSince, s.Likes, s.Unlikes, s.Late, fresh}
}

// sumPeriod returns the period of a sum or a ranking, which by default reaches from 1970 to now.
func sumPeriod(q query.Args, zone *time.Location, now time.Time) (from, to time.Time, err error) {
	if from, err = query.Single(q, "from", time.Unix(0, 0).UTC(), query.InstantIn(zone)); err != nil {
		return from, to, err
	}
	if to, err = query.Single(q, "to", now, query.InstantIn(zone)); err != nil {
		return from, to, err
	}
	if !from.Before(to) {
		return from, to, errBackward
	}
	return query.NotBefore1970(from), query.NotBefore1970(to), nil
}

// serveSum answers with the sum of the final counts in a period.
func (g *gateway) serveSum(w http.ResponseWriter, r *http.Request, video auth.Admitted, q query.Args) error {
	id := video.ID()
	if err := g.cfg.keeps(true); err != nil {
		return err
	}
	zone, err := query.Single(q, "tz", time.UTC, query.ParseZone)
	if err != nil {
		return err
	}
	state, now := historyOf(g.feed.Status())
	from, to, err := sumPeriod(q, zone, now)
	if err != nil {
		return err
	}
	of, err := g.summedSection(q)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	var s history.Sum
	if !of.IsAll() {
		if !q.Has("to") {
			to = time.Time{} // the same query in every pane, so that its last result can serve
		}
		selection := history.Selection{From: from, To: to, Section: of, Widen: true}.In(zone)
		var section ranker.Ranking
		if section, state, err = g.awaitSection(w, r, ranker.SumOf(selection)); err != nil {
			return err
		}
		s = section.Sum()
	} else if s, err = g.feed.History().SumIn(zone, id, from, to, now); err != nil {
		return unreadable
	}
	fresh := response.FreshnessOf(state)
	fresh.SetHeaders(w.Header())
	sum := periodSumOf(s, fresh)
	if id == site {
		return response.WriteCounts(w, r, respond.Encode(siteSum{of.Prefix, sum}), fresh)
	}
	return response.WriteCounts(w, r, respond.Encode(sumAnswer{id, sum}), fresh)
}
