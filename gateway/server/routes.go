package server

import (
	"net/http"
	"slices"
	"strings"
	"time"

	"distributed-counter/gateway/internal/followers"
	"distributed-counter/gateway/internal/history"
	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// route is a resource of the read API. The variable routes is used both to match requests
// and to generate the reference at /docs, which therefore lists every route.
type route struct {
	path    string // with {id} for a video id
	name    string // the value of the label "resource" in metrics
	summary string
	query   []query.Parameter
	example any    // an example response; the reference derives the schema from its type
	other   string // a media type other than JSON; if example is nil, the route has only this media type
	sample  string // an example response in that media type
	stream  bool   // whether the response goes on until the client disconnects
	listing bool   // whether the response covers videos that the request did not name
	// body has the members of the request's JSON, if the route takes POST. Such a route has no query.
	body []query.Parameter
	// ownerOnly says that the route needs a key, whatever COUNTER_LISTINGS is.
	ownerOnly bool
	serve     handler
}

// handler answers a route, given the segment of its path that stands for {id}.
type handler func(g *gateway, w http.ResponseWriter, r *http.Request, segment string, q query.Args) error

// These sentences are shared by several parameters.
const (
	windowSpellings = "Spellings such as 5m, 5 minutes and 300s work too. Windows do not slide, so a ranking " +
		"refuses 24h and 60min. The default is 1min."
	fromText = "The beginning of the period: a date, which means 00:00 in 'tz', or an instant with its offset, " +
		"such as 2026-12-26T19:00:00Z or 2026-12-26 19:00+01:00. The + needs no escape. "
)

// These parameters are shared by several routes.
var (
	listParameters = []query.Parameter{
		{Name: "ids", Example: []string{"cat", "dog"}, Shown: "cat,dog",
			Text: "Video ids, each percent-encoded: ids=cat,dog or ids=cat&ids=dog. The name may also be ids[]. " +
				"If an encoded comma or a space around an id allows two readings, the response may cover both. " +
				"'ids' and 'id' together must name at least one video, " +
				"and at most COUNTER_GATEWAY_ROOMS, 200 by default."},
		{Name: "id", Example: []string{"Paris, Texas"},
			Text: "One video id, exactly as it is, even with commas. Repeat the parameter for each video."}}
	afterParameter = query.Parameter{Name: "after", Example: "3.1207.5f0c9a1e",
		Text: "The receipt of a viewer's write. The response then has the member 'counted': true if the counts " +
			"include that write, and false if they may lack it. The request does not wait for it. " +
			"It is also false for a receipt that is foreign or has expired, while running counts wait for " +
			"COUNTER_LIVE_BUDGET, and if the gateway may not see the processors' topics and groups."}
	ticketParameter = query.Parameter{Name: "ticket", Example: "1798761600.Wq3…",
		Text: "The video's ticket. It is needed if COUNTER_TICKET_SECRET guards counts, unless the request has a key."}
	ticketsParameter = query.Parameter{Name: "ticket", Example: []string{"1798761600.Wq3…", "0.h7F…"},
		Text: "A ticket for each video, in the order of the ids. Repeat the parameter, or separate them by commas. " +
			"They are needed if COUNTER_TICKET_SECRET guards counts, unless the request has a key."}
	toParameter = query.Parameter{Name: "to", Example: "2026-12-17T12:00:00Z",
		Text: "The end of the period, exclusive, written like 'from'. The default is now."}
	zoneParameter = query.Parameter{Name: "tz", Example: "Europe/Berlin",
		Text: "The time zone of hours, days and dates: an IANA name such as Europe/Berlin, or an offset in " +
			"quarter hours such as +05:30, but no abbreviation such as EST. " +
			"The default is UTC. The response states its bounds in UTC."}
	trendingParameters = []query.Parameter{
		{Name: "window", Example: "all", Values: []any{"1min", "5min", "10min", "1h", "1d", "7d", "30d", "all"},
			Text: "The length of the window. 1h is this hour, 1d is today, and 7d and 30d end with today; " +
				"they rank by final counts. 'all' ranks by total, imported likes included. " + windowSpellings},
		zoneParameter,
		{Name: "of", Example: "now", Values: []any{"now", "last", "both"},
			Text: "Which window is ranked: 'now' for the current window, whose ranking is empty at first; " +
				"'last' for the last closed window or period, such as yesterday; 'both' for both windows. " +
				"The default is 'now'."},
		{Name: "limit", Example: 10,
			Text: "The length of the ranking, from 1 to 100. The default is 10."}}
	listedParameter = query.Parameter{Name: "id", Example: []string{"cat", "dog"},
		Text: "Selects videos by a list, as 'prefix' does by their beginning. " +
			"Repeat the parameter for each video, as often as the URL has room. " +
			"An empty value names no video, so id= alone selects none. A ranking then needs dates, or a window of 1h or more."}
	// These come last, since a generated client may take its arguments by position.
	selectionParameters = []query.Parameter{
		{Name: "from", Example: "2026-12-17T00:00:00Z",
			Text: fromText + "With 'from' or 'to', leave out 'window' and 'of': the videos are ranked by their sums " +
				"in that period, and the response has 'from' and 'to' as a sum does. The default is the beginning of 1970."},
		toParameter,
		{Name: "prefix", Example: "recipes/",
			Text: "Ranks only the ids that begin with this text, which must end with a slash, a colon, a period or a " +
				"vertical bar. It needs 'from', 'to', or a window of 1h or more. The response repeats it."},
		listedParameter}
	historyParameters = []query.Parameter{
		{Name: "window", Example: "1min", Values: []any{"1min", "5min", "10min", "1h", "1d"},
			Text: "The length of the windows. The unfinished hour or day has the counts that are final so far. " +
				windowSpellings},
		{Name: "from", Example: "2026-12-17T00:00:00Z",
			Text: fromText + "The default is 60 windows before the end of the period. " +
				"A period has at most 1,500 windows, in the years 1970 to 2200."},
		toParameter, zoneParameter,
		{Name: "format", Example: "json", Values: []any{"json", "csv"},
			Text: "The form of the response. By default, the Accept header decides; " +
				"if that header names neither JSON nor CSV, the response is JSON."}}
	sumParameters = []query.Parameter{
		{Name: "from", Example: "2026-12-17T00:00:00Z",
			Text: fromText + "The default is the beginning of 1970."},
		toParameter, zoneParameter}
	sectionParameters = []query.Parameter{{Name: "prefix", Example: "recipes/",
		Text: "Adds up only the ids that begin with this text, which must end with a slash, a colon, a period or a " +
			"vertical bar. The response repeats it."}, listedParameter}
	statisticsMembers = []query.Parameter{
		{Name: query.ListMember, Example: []string{"cat", "dog"},
			Text: "The ids, from none to 20,000. This member is required. An id that is repeated counts once."},
		{Name: "from", Example: "2026-12-01",
			Text: "The beginning of the period: a date, which means 00:00 in 'tz', or an instant with its offset. " +
				"The default is 60 windows before the end. A period has at most 1,500 windows."},
		{Name: "to", Example: "2027-01-01", Text: toParameter.Text},
		zoneParameter,
		{Name: "window", Example: "1d", Values: []any{"1h", "1d"},
			Text: "The length of the chart's windows. The default is 1d."},
		{Name: "limit", Example: 5, Text: "The length of the ranking, from 1 to 100. The default is 10."}}
	streamParameters = []query.Parameter{{Name: "heartbeat", Example: 1, Values: []any{0, 1},
		Text: `With 1, the stream has the event 'heartbeat' in place of comments: once at the start, and then ` +
			`at the interval that its data states in milliseconds, {"every":25000}. The default is 0.`}}
)

// routes is the read API.
var routes = []route{
	{
		path: "/videos/{id}/likes", name: "likes", serve: (*gateway).serveLikes,
		summary: "The total of a video, and two counts for each length of window: that of the current window, " +
			"and that of the last closed window that had likes.",
		query:   []query.Parameter{afterParameter, ticketParameter},
		example: response.Likes{VideoCounts: exampleCounts, Freshness: exampleFreshness},
	},
	{
		path: "/videos/likes", name: "many_likes", serve: (*gateway).serveManyLikes,
		summary: "The totals and the counts of several videos, in the order of the ids, all as of the same instant.",
		query:   slices.Concat(listParameters, []query.Parameter{afterParameter, ticketsParameter}),
		example: response.Many{Videos: []response.VideoCounts{exampleCounts}, Freshness: exampleFreshness},
	},
	{
		path: "/videos/likes/stream", name: "stream", serve: (*gateway).serveStream, stream: true,
		summary: "A stream of server-sent events with the current counts of videos, and then each change. " +
			"The events are feed_state, " +
			"live_counts, and live_aggregations_1, _5 and _10 for windows that have closed. " +
			"The event ticket_expired names videos that the stream has dropped.",
		query: slices.Concat(listParameters, streamParameters, []query.Parameter{ticketsParameter}),
		other: "text/event-stream", sample: "event: live_counts\ndata: {\"video_uid\":\"cat\",\"total\":3461,…}\n\n",
	},
	{
		path: "/totals", name: "totals", serve: (*gateway).serveTotals,
		summary: "The totals of several videos, by id. Any cache may keep the response for two seconds, " +
			"unless the request has 'after'.",
		query:   slices.Concat(listParameters, []query.Parameter{afterParameter, ticketsParameter}),
		example: exampleTotals,
	},
	{
		path: "/totals/stream", name: "totals_stream", serve: (*gateway).serveTotalsStream, stream: true,
		summary: "A stream of server-sent events with the totals of videos. The events are 'feed_state' and " +
			"'totals'. The first event 'totals' carries the response to GET /totals. Later ones have only the totals " +
			"that have changed, at most three times a second. A change of 'stale' also causes one. " +
			"The event 'ticket_expired' names videos that the stream has dropped.",
		query:  slices.Concat(listParameters, streamParameters, []query.Parameter{ticketsParameter}),
		other:  "text/event-stream",
		sample: "event: totals\ndata: " + string(respond.Encode(exampleTotals)) + "\n\n",
	},
	{
		path: "/videos/{id}/likes/history", name: "history", serve: ofVideo((*gateway).serveHistory),
		summary: "The final counts of a video in closed windows, oldest first. " +
			"Windows without likes or unlikes are left out. " +
			"Counts before complete_since may be missing. To follow the history, read /videos/likes/stream: " +
			"its events live_aggregations_1, _5 and _10 carry each new final count.",
		query:   slices.Concat(historyParameters, []query.Parameter{ticketParameter}),
		example: historyAnswer{"cat", seriesOf(exampleHistory, "1min", exampleFreshness, response.ClosedOf)},
		other:   "text/csv", sample: string(csv("cat", exampleHistory.Counts)),
	},
	{
		path: "/videos/{id}/likes/sum", name: "sum", serve: ofVideo((*gateway).serveSum),
		summary: "The sum of a video's final counts in a period, without erased likes. Imported likes need a backfill. " +
			"The period is widened to the shortest windows that the history still has, " +
			"but neighboring days in 'tz' never overlap; " +
			"'from' and 'to' in the response are the bounds used. " +
			"Counts before complete_since may be missing.",
		query:   slices.Concat(sumParameters, []query.Parameter{ticketParameter}),
		example: sumAnswer{"cat", exampleSum},
	},
	{
		path: "/likes/history", name: "site_history", serve: ofSite((*gateway).serveHistory), listing: true,
		summary: "The history of all videos together, of those with a prefix, or of a list. " +
			"It is like that of a video, but has no id and no totals.",
		query:   slices.Concat(historyParameters, sectionParameters),
		example: siteHistory{series: seriesOf(exampleHistory, "1min", exampleFreshness, siteCountOf)},
		other:   "text/csv", sample: string(csv(site, exampleHistory.Counts)),
	},
	{
		path: "/likes/sum", name: "site_sum", serve: ofSite((*gateway).serveSum), listing: true,
		summary: "The sum of the final counts of all videos in a period, of those with a prefix, or of a list. " +
			"The period is widened as for a video.",
		query:   slices.Concat(sumParameters, sectionParameters),
		example: siteSum{periodSum: exampleSum},
	},
	{
		path: "/statistics", name: "statistics", serve: (*gateway).serveStatistics, ownerOnly: true,
		summary: "The figures of a list of videos, as for a creator's page. It needs a server key or a read-only key. " +
			"'total' has their likes of all time, imported ones included. The rest is about the final counts in a period, " +
			"which is widened to whole windows: 'likes' and 'unlikes' are their sums, 'counts' is their history, " +
			"and 'videos' is their ranking.",
		body: statisticsMembers,
		example: statisticsAnswer{Total: 3461, Window: "1d", periodSum: exampleMonth,
			Counts: []siteCount{{Count: 340, Unlikes: 2, Start: exampleFirst, End: exampleFirst.AddDate(0, 0, 1)}},
			Videos: []rankedVideo{{ID: "cat", Count: 340, Unlikes: 2, Total: 3461}}},
	},
	{
		path: "/videos/{id}/badge.svg", name: "badge", serve: (*gateway).serveBadge,
		summary: "The total of a video as a small picture, for web pages and READMEs. It may be up to ten seconds old. " +
			"While counts are stale, it is gray, and its text states how old the total is.",
		query: []query.Parameter{ticketParameter},
		other: "image/svg+xml", sample: string(response.Badge(3461, exampleFreshness)),
	},
	{
		path: "/videos/trending", name: "trending", serve: (*gateway).serveTrending, listing: true,
		summary: "The videos with the most likes in a window, or between two dates. Unlikes are subtracted. " +
			"A ranking with dates, or of an hour or more, includes late likes, as the sums do. " +
			"A shorter window leaves them out, " +
			"since they belong to an earlier window. With of=both, the response has " +
			"the members 'last' and 'now', each with a ranking, instead of 'start', 'end' and 'videos'.",
		query:   slices.Concat(trendingParameters, selectionParameters),
		example: exampleTrending,
	},
	{
		path: "/videos/trending/stream", name: "trending_stream", serve: (*gateway).serveTrendingStream, stream: true,
		listing: true,
		summary: "A stream of server-sent events with the current rankings of videos, and then each change, " +
			"at most twice a second. The events are 'feed_state' and 'trending'. " +
			"The event 'trending' carries the response to GET /videos/trending.",
		query:  slices.Concat(trendingParameters, streamParameters, selectionParameters),
		other:  "text/event-stream",
		sample: "event: trending\ndata: " + string(respond.Encode(exampleTrending)) + "\n\n",
	},
}

// ownRoutes describes the resources that are about the gateway itself. They contain no counts, and the gateway
// serves them even before it is ready. Their paths are matched in [gateway.resource].
var ownRoutes = []route{
	{
		path: "/config.json", name: "config",
		summary: "The settings that the page needs: the URL of the API, the name of the event with running counts, " +
			"each window's event name and length in milliseconds, and how many videos a client may watch. " +
			"The member 'generator' is left out unless there is a like generator at /generate, " +
			"and 'demo' unless processors add likes of their own. " +
			"The member 'viewers' is 'open' if the caller may name any viewer, 'token' if that needs a token or a server key, " +
			"and left out if viewers are off or their routes are closed. " +
			"The member 'guests' is left out unless the API gives tokens to guests. " +
			"The member 'anonymous' is 'single' or 'off' if the caller may write only that much without a key. " +
			"The member 'listings' is 'auto' if the caller needs a key for rankings and the site's sums, " +
			"and 'private' if also for the page and the list of videos. Otherwise these two are left out. " +
			"The member 'tickets' is 'all' or 'likes', as COUNTER_TICKET_FOR, and is left out if tickets are off.",
		example: pageConfig{API: "http://localhost:3000/dev", Live: followers.LiveEvent, MaxRooms: 200, Generator: true,
			Viewers: "token", Guests: true,
			Windows: []pageWindow{{"1min", "live_aggregations_1", 60_000}, {"5min", "live_aggregations_5", 300_000},
				{"10min", "live_aggregations_10", 600_000}}},
	},
	{
		path: "/whoami", name: "whoami",
		summary: "Who the header Authorization says that the caller is. The answer has one member: 'server' with the " +
			"name of a server key, 'reader' with that of a read-only key, 'viewer' with the subject of a token, " +
			"or 'anonymous'. The API answers this request, too.",
		example: auth.Caller{Viewer: "ann"},
	},
	{
		path: "/replica", name: "replica",
		summary: "The name of this gateway, chosen at random when it starts. The ids of its Socket.IO sessions begin " +
			"with the name. Other gateways request the name to find the owner of a session; clients do not need it.",
		other: "text/plain", sample: "kqzmwhtb",
	},
}

// method returns the method with which the reference lists the route.
func (r *route) method() string {
	if r.body != nil {
		return http.MethodPost
	}
	return http.MethodGet
}

// exampleBody returns a body with the example of each member, or "" if the route takes none.
func (r *route) exampleBody() string {
	if r.body == nil {
		return ""
	}
	var members []string
	for _, p := range r.body {
		members = append(members, `"`+p.Name+`":`+string(respond.Encode(p.Example)))
	}
	return "{" + strings.Join(members, ",") + "}"
}

// takesTickets reports whether the route reads the counts of named videos.
func (r *route) takesTickets() bool {
	return slices.ContainsFunc(r.query, func(p query.Parameter) bool { return p.Name == "ticket" })
}

// needsHistory reports whether the route answers 404 in a gateway that keeps no history.
func (r *route) needsHistory() bool {
	return strings.HasSuffix(r.path, "/likes/history") || strings.HasSuffix(r.path, "/likes/sum") ||
		r.name == "statistics"
}

// routeOf returns the route of a path, and the segment that stands for the id. Both path and segment are still
// percent-encoded.
func routeOf(path string) (found *route, id string) {
	for i := range routes {
		before, after, hasID := strings.Cut(routes[i].path, "{id}")
		rest, begins := strings.CutPrefix(path, before)
		id, ends := strings.CutSuffix(rest, after)
		if begins && ends && (id == "" || hasID && !strings.Contains(id, "/")) {
			return &routes[i], id
		}
	}
	return nil, ""
}

// The example responses are built from these values.
var (
	exampleTime      = time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)
	exampleFreshness = response.Freshness{AsOf: (*response.Instant)(&exampleTime)}
	exampleRunning   = response.Bounded{Count: 5, Start: exampleTime, End: exampleTime.Add(time.Minute)}
	exampleClosed    = response.Closed{Total: 3456,
		Count: 12, Start: exampleTime.Add(-time.Minute), End: exampleTime}
	exampleCounts = response.VideoCounts{ID: "cat", Total: 3461,
		Windows: map[string]response.WindowCounts{"1min": {Running: exampleRunning, Final: &exampleClosed}}}
	exampleTotals  = response.Totals{Totals: map[string]int64{"cat": 3461, "dog": 0}, Freshness: exampleFreshness}
	exampleRanking = ranking{exampleTime, exampleTime.Add(time.Minute), nil,
		[]rankedVideo{{ID: "cat", Count: 5, Total: 3461}}}
	exampleHistory = history.Series{From: exampleTime.Add(-time.Hour), To: exampleTime,
		CompleteSince: time.Unix(0, 0).UTC(),
		Counts:        []likes.Final{{Start: exampleClosed.Start, End: exampleClosed.End, Count: 12, Total: 3456}}}
	exampleSum = periodSum{From: exampleTime.Add(-12 * time.Hour), To: exampleTime,
		CompleteSince: time.Unix(0, 0).UTC(), Likes: 340, Unlikes: 2, Freshness: exampleFreshness}
	exampleFirst = time.Date(2026, 11, 30, 23, 0, 0, 0, time.UTC) // December 1 in Berlin
	exampleMonth = periodSum{From: exampleFirst, To: exampleFirst.AddDate(0, 0, 31),
		CompleteSince: time.Unix(0, 0).UTC(), Likes: 340, Unlikes: 2, Freshness: exampleFreshness}
	exampleTrending = trendingAnswer{Window: "1min", ranking: &exampleRanking, Freshness: exampleFreshness}
)
