package server

import (
	"cmp"
	"fmt"
	"mime"
	"net/http"
	"strings"
	"time"
	"unicode"

	"distributed-counter/gateway/feed"
	"distributed-counter/gateway/internal/calendar"
	"distributed-counter/internal/content"
	"distributed-counter/internal/problem"
	"distributed-counter/likes"
)

// defaultHistory is the number of windows that a response covers if the query has no parameter "from".
const defaultHistory = 60

// history is the response to GET /videos/{id}/likes/history.
type history struct {
	ID likes.VideoID `json:"id"`
	series[closed]
}

// series is a history without an id. With counts of the site, it is the response to GET /likes/history.
type series[C any] struct {
	Window string    `json:"window"`
	From   time.Time `json:"from"`
	To     time.Time `json:"to"` // exclusive
	// CompleteSince is the start of a window. From that window on, no count is missing.
	CompleteSince time.Time `json:"complete_since"`
	Counts        []C       `json:"counts"` // windows with likes or unlikes, oldest first
	freshness
}

func seriesOf[C any](h feed.History, window string, fresh freshness, count func(likes.Final) C) series[C] {
	s := series[C]{window, h.From, h.To, h.CompleteSince, make([]C, 0, len(h.Counts)), fresh}
	for _, f := range h.Counts {
		s.Counts = append(s.Counts, count(f))
	}
	return s
}

// siteCount is a final count of all videos together. It has no total, since windows know nothing of imported likes.
type siteCount struct {
	bounded
	Late uint64 `json:"late"`
}

func siteCountOf(f likes.Final) siteCount { return siteCount{closedOf(f).bounded, f.Late} }

// site is the id under which the feed has all videos together.
const site likes.VideoID = ""

// pastHandler answers with past counts of a video or of the site.
type pastHandler func(g *gateway, w http.ResponseWriter, r *http.Request, id likes.VideoID, q query) error

func ofVideo(serve pastHandler) handler {
	return func(g *gateway, w http.ResponseWriter, r *http.Request, segment string, q query) error {
		id, err := pathID(segment)
		if err != nil {
			return err
		}
		return serve(g, w, r, id, q)
	}
}

func ofSite(serve pastHandler) handler {
	return func(g *gateway, w http.ResponseWriter, r *http.Request, _ string, q query) error {
		if ids, err := parseQuery(r.URL.RawQuery, listParameters, refuse); err != nil || len(ids) > 0 {
			return badRequest("this route adds up all videos, and takes no ids: use /videos/{id}%s", r.URL.Path)
		}
		return serve(g, w, r, site, q)
	}
}

// serveHistory answers with the final counts in closed windows, as JSON or CSV.
func (g *gateway) serveHistory(w http.ResponseWriter, r *http.Request, id likes.VideoID, q query) error {
	window, err := windowOf(q, historyWindows)
	if err != nil {
		return err
	}
	if err := g.cfg.keeps(window.unit != 0); err != nil {
		return err
	}
	zone, err := single(q, "tz", time.UTC, parseZone)
	if err != nil {
		return err
	}
	state := g.feed.State()
	from, to, err := g.period(q, window, zone, moment(state))
	if err != nil {
		return err
	}
	asCSV, err := wantsCSV(r, q)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	var h feed.History
	if window.unit == 0 {
		h, err = g.feed.History(window.index, id, from, to)
	} else {
		h, err = g.feed.Sums(id, boundsOf(window.unit, from, to, zone), moment(state))
	}
	if err != nil {
		return unreadable
	}
	fresh := freshnessOf(state)
	fresh.setHeaders(w.Header())
	w.Header().Add("Vary", "Accept")
	if asCSV {
		w.Header().Set("Content-Disposition", attachment(id, window.name))
		cache := cmp.Or(w.Header().Get("Cache-Control"), "no-cache") // a private listing has set it
		content.New("text/csv; charset=utf-8", cache, csv(id, h.Counts)).ServeHTTP(w, r)
		return nil
	}
	if id == site {
		return writeCounts(w, r, problem.Encode(seriesOf(h, window.name, fresh, siteCountOf)), fresh)
	}
	return writeCounts(w, r, problem.Encode(history{id, seriesOf(h, window.name, fresh, closedOf)}), fresh)
}

// keeps returns an error if the gateway has no history, or if sums are needed and it has none.
func (c *Config) keeps(sums bool) error {
	if c.HistoryBytes == 0 {
		return problem.New(http.StatusNotFound, "this gateway keeps no history: set COUNTER_GATEWAY_HISTORY_MIB")
	}
	if sums && !feed.HasSums(c.Pane) {
		return problem.New(http.StatusNotFound, fmt.Sprintf("this gateway cannot sum hours and days: "+
			"COUNTER_PANE is %v, and must divide 6 minutes, so that no window spans two hours", c.Pane))
	}
	return nil
}

// boundsOf returns the bounds of the hours or days that overlap [from, to).
func boundsOf(unit calendar.Unit, from, to time.Time, zone *time.Location) []time.Time {
	start, end := unit.Around(notBefore1970(from), zone)
	bounds := []time.Time{notBefore1970(start), end}
	for end.Before(to) {
		_, end = unit.Around(end, zone)
		bounds = append(bounds, end)
	}
	return bounds
}

// errBackward refuses a period that does not end after it begins.
var errBackward = badRequest("the parameter 'from' must be before the parameter 'to', which is now by default; " +
	"a date alone means the beginning of that day in UTC, or in the zone 'tz'")

// period returns the period that a query asks for. Without the parameter "to", the period ends at the given time.
// Without the parameter "from", the period begins defaultHistory windows before its end.
func (g *gateway) period(q query, w window, zone *time.Location, now time.Time) (from, to time.Time, err error) {
	length := time.Duration(likes.Windows[w.index].Panes) * g.cfg.Pane
	if w.unit != 0 {
		length = w.unit.Length()
	}
	if to, err = single(q, "to", now, instantIn(zone)); err != nil {
		return from, to, err
	}
	if from, err = single(q, "from", to.Add(-defaultHistory*length), instantIn(zone)); err != nil {
		return from, to, err
	}
	if !from.Before(to) {
		return from, to, errBackward
	}
	if to.Sub(from) > feed.MaxHistory*length {
		return from, to, problem.New(http.StatusBadRequest,
			fmt.Sprintf("the parameters 'from' and 'to' are more than %d windows apart: "+
				"request a shorter period, or longer windows", feed.MaxHistory))
	}
	return from, to, nil
}

// wantsCSV reports whether a request asks for CSV. The query parameter "format"
// decides; without that parameter, the Accept header decides.
func wantsCSV(r *http.Request, q query) (bool, error) {
	format, err := single(q, "format", "", func(text string) (string, error) {
		if text == "" {
			return "", nil
		}
		return oneOf("json", "csv")(text)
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

// attachment returns the Content-Disposition of a history in CSV. The file's name has the id, with "_" in place of
// each character that a file system or a shell might interpret.
func attachment(id likes.VideoID, window string) string {
	name := strings.Map(func(c rune) rune {
		if unicode.In(c, unicode.Letter, unicode.Mark, unicode.Digit) || c == '-' || c == '.' {
			return c
		}
		return '_'
	}, cmp.Or(string(id), "site"))
	return mime.FormatMediaType("attachment", map[string]string{"filename": "likes-" + name + "-" + window + ".csv"})
}
