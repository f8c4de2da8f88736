package server

import (
	"fmt"
	"net/http"
	"slices"
	"strings"
	"time"

	"distributed-counter/gateway/feed"
	"distributed-counter/internal/content"
	"distributed-counter/likes"
)

// defaultHistory is the number of windows that a response covers if the query has no parameter "from".
const defaultHistory = 60

// history is the response to GET /videos/{id}/likes/history.
type history struct {
	ID     likes.VideoID `json:"id"`
	Window string        `json:"window"`
	From   time.Time     `json:"from"`
	To     time.Time     `json:"to"` // exclusive
	// CompleteSince is the start of a window. From that window on, no count is missing.
	CompleteSince time.Time `json:"complete_since"`
	Counts        []closed  `json:"counts"` // windows with likes or unlikes, oldest first
	freshness
}

// serveHistory answers with the final counts of a video in closed windows, as JSON or CSV.
func (g *gateway) serveHistory(w http.ResponseWriter, r *http.Request, segment string) error {
	if g.cfg.HistoryBytes == 0 {
		return problem{http.StatusNotFound, "this gateway keeps no history: set COUNTER_GATEWAY_HISTORY_MIB"}
	}
	id, err := pathID(segment)
	if err != nil {
		return err
	}
	window, err := windowOf(r)
	if err != nil {
		return err
	}
	state := g.feed.State()
	from, to, err := g.period(r, window, moment(state))
	if err != nil {
		return err
	}
	asCSV, err := wantsCSV(r)
	if err != nil {
		return err
	}
	if err := caughtUp(g.feed); err != nil {
		return err
	}
	h, err := g.feed.History(window, id, from, to)
	if err != nil {
		return unreadable
	}
	fresh := freshnessOf(state)
	fresh.setHeaders(w.Header())
	w.Header().Add("Vary", "Accept")
	if asCSV {
		content.New("text/csv; charset=utf-8", "no-cache", csv(h.Counts)).ServeHTTP(w, r)
		return nil
	}
	answer := history{ID: id, Window: likes.Windows[window].Name, From: h.From, To: h.To,
		CompleteSince: h.CompleteSince, Counts: make([]closed, 0, len(h.Counts)), freshness: fresh}
	for _, f := range h.Counts {
		answer.Counts = append(answer.Counts, closedOf(f))
	}
	return writeCounts(w, r, answer, fresh)
}

// period returns the period that a query asks for. Without the parameter "to", the period ends at the given time.
// Without the parameter "from", the period begins defaultHistory windows before its end.
func (g *gateway) period(r *http.Request, window int, now time.Time) (from, to time.Time, err error) {
	length := time.Duration(likes.Windows[window].Panes) * g.cfg.Pane
	to = now
	query := r.URL.Query()
	if query.Has("to") {
		if to, err = instantOf(query.Get("to")); err != nil {
			return from, to, problem{http.StatusBadRequest, "to: " + err.Error()}
		}
	}
	from = to.Add(-defaultHistory * length)
	if query.Has("from") {
		if from, err = instantOf(query.Get("from")); err != nil {
			return from, to, problem{http.StatusBadRequest, "from: " + err.Error()}
		}
	}
	if !from.Before(to) {
		return from, to, problem{http.StatusBadRequest, "the parameter 'from' must be before the parameter 'to'"}
	}
	if to.Sub(from) > feed.MaxHistory*length {
		return from, to, problem{http.StatusBadRequest,
			fmt.Sprintf("the parameters 'from' and 'to' are more than %d windows apart: "+
				"request a shorter period, or longer windows", feed.MaxHistory)}
	}
	return from, to, nil
}

// instantOf parses an instant in a query. It limits the year, so that the
// difference between two instants fits into a time.Duration.
func instantOf(text string) (time.Time, error) {
	at, err := time.Parse(time.RFC3339, text)
	if err != nil || at.Year() < 1970 || at.Year() > 2200 {
		return time.Time{}, fmt.Errorf("expected an instant such as 2026-11-27T12:00:00Z, in the years 1970 to 2200")
	}
	return at, nil
}

// wantsCSV reports whether a request asks for CSV. The query parameter "format"
// decides; without that parameter, the Accept header decides.
func wantsCSV(r *http.Request) (bool, error) {
	switch format := r.URL.Query().Get("format"); format {
	case "csv":
		return true, nil
	case "json":
		return false, nil
	case "":
	default:
		return false, problem{http.StatusBadRequest, "format: expected json or csv"}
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
func csv(counts []likes.Final) []byte {
	text := []byte("start,end,count,late,total,unlikes\n")
	for _, f := range counts {
		text = f.Start.AppendFormat(text, time.RFC3339)
		text = f.End.AppendFormat(append(text, ','), time.RFC3339)
		text = fmt.Appendf(text, ",%d,%d,%d,%d\n", f.Count, f.Late, f.Total, f.Unlikes)
	}
	return text
}

// windowOf returns the window length in a query, as an index into likes.Windows. The
// default is 0, the shortest window.
func windowOf(r *http.Request) (int, error) {
	query := r.URL.Query()
	if !query.Has("window") {
		return 0, nil
	}
	window := slices.IndexFunc(likes.Windows[:], func(w likes.Window) bool { return w.Name == query.Get("window") })
	if window < 0 {
		return 0, problem{http.StatusBadRequest, "window: expected 1min, 5min or 10min"}
	}
	return window, nil
}
