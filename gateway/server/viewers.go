package server

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"distributed-counter/gateway/internal/owners"
	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/internal/format/pairs"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// defaultPage is the length of a page of a viewer's likes without the parameter "limit".
const defaultPage = 50

// viewerRoute is apart from routes, since its answers are private.
var viewerRoute = route{
	path: "/viewers/{viewer}/likes", name: "viewer_likes",
	summary: "Which of the given videos a viewer likes. Without 'ids' and 'id', the viewer's likes, newest first: " +
		"the response then has 'likes' instead of 'liked', each with 'id' and 'at', and 'cursor' if more follow. " +
		"The header Link then leads to the next page. " +
		"It needs the viewer's token, with 'me' as the viewer, or a server key.",
	query: []query.Parameter{
		{Name: "ids", Example: listParameters[0].Example, Shown: "cat,dog",
			Text: "Up to 200 video ids, written as for /videos/likes. The list may be empty."},
		listParameters[1],
		{Name: "after", Example: "3.1207.5f0c9a1e",
			Text: "The receipt of this viewer's last write. The response then includes that write. " +
				"Its counts may lag: 'counts.counted' is true if they include the write, and false if they may lack it. " +
				"If a like may be missing because the viewer is at a limit, the member 'limit' names that limit."},
		{Name: "counts", Example: 1, Values: []any{0, 1},
			Text: "With 1, the member 'counts' has the response of /videos/likes for the given videos, or for those " +
				"of the page. The default is 0."},
		{Name: "limit", Example: defaultPage,
			Text: "The length of a page, from 1 to 200. The default is 50."},
		{Name: "cursor", Example: "",
			Text: "The member 'cursor' of the previous page."},
		{Name: "ticket", Example: ticketsParameter.Example,
			Text: "With 'counts', tickets as for /totals. If counts need tickets, those of a page need a server key."}},
	example: checkAnswer{[]string{"cat"}, nil, nil, exampleFreshness},
}

// checkAnswer says which of some videos a viewer likes.
type checkAnswer struct {
	Liked  []string       `json:"liked"`
	Limit  *reachedLimit  `json:"limit,omitempty"`
	Counts *response.Many `json:"counts,omitempty"`
	response.Freshness
}

// pageAnswer is a page of a viewer's likes.
type pageAnswer struct {
	Likes  []likedVideo   `json:"likes"`
	Cursor string         `json:"cursor,omitempty"`
	Limit  *reachedLimit  `json:"limit,omitempty"`
	Counts *response.Many `json:"counts,omitempty"`
	response.Freshness
}

type likedVideo struct {
	ID string           `json:"id"`
	At response.Instant `json:"at"`
}

// reachedLimit says why a viewer's new likes are dropped.
type reachedLimit struct {
	Kind  string            `json:"kind"` // "hourly" or "total"
	Likes int64             `json:"likes"`
	Until *response.Instant `json:"until,omitempty"`
}

func limitOfRead(a pairs.Answer) *reachedLimit {
	switch l := a.Limit; {
	case l == nil:
		return nil
	case l.Until == 0:
		return &reachedLimit{"total", int64(l.Likes), nil}
	default:
		return &reachedLimit{"hourly", int64(l.Likes), new(response.Instant(time.UnixMilli(l.Until)))}
	}
}

// viewerOf returns the {viewer} segment of an escaped path, and reports whether the path is that of viewerRoute.
func viewerOf(path string) (segment string, is bool) {
	rest, is := strings.CutPrefix(path, "/viewers/")
	segment, rest, _ = strings.Cut(rest, "/")
	return segment, is && rest == "likes"
}

// viewerResource returns the resource at a path below /viewers.
func (g *gateway) viewerResource(r *http.Request) resource {
	hint := "; a viewer's likes are sent to the API, PUT or DELETE " + g.apiURL(r) + "/viewers/{viewer}/likes/{video}"
	if _, is := viewerOf(sentPath(r)); is {
		return resource{name: viewerRoute.name, private: true, serve: g.serveViewer, hint: hint}
	}
	return resource{name: "none", none: true, private: true, serve: func(http.ResponseWriter, *http.Request) error {
		return respond.NewError(http.StatusNotFound, "no such resource: there is GET "+viewerRoute.path+
			", in which a slash within an id is written %2F"+hint)
	}}
}

// serveViewer answers GET /viewers/{viewer}/likes.
func (g *gateway) serveViewer(w http.ResponseWriter, r *http.Request) error {
	if g.owners == nil {
		return respond.NewError(http.StatusNotFound, "viewers are off in this gateway: set COUNTER_VIEWERS to on")
	}
	caller, viewer, err := g.viewer(r)
	if err != nil {
		return err
	}
	named, _ := viewerOf(sentPath(r))
	q, err := viewerRoute.parse(r, respond.Takes{Viewer: named})
	if err != nil {
		return err
	}
	if _, err := query.Optional(q, "counts", query.ParseSwitch); err != nil {
		return err
	}
	after, err := query.Optional(q, "after", pairs.ParseReceipt)
	if err != nil {
		return err
	}
	gate, err := g.verifier.Gate(r.Context(), caller, auth.Read)
	if err != nil {
		return err
	}
	var answer any
	if q.Has("ids", "id") {
		answer, err = g.checkLikes(r.Context(), viewer, gate, q, after)
	} else {
		var page pageAnswer
		page, err = g.listLikes(r.Context(), viewer, gate, q, after)
		if err == nil && page.Cursor != "" {
			linkNextPage(w.Header(), q, page.Cursor)
		}
		answer = page
	}
	if err != nil {
		return readProblem(err)
	}
	respond.WriteJSON(w, r, http.StatusOK, answer)
	return nil
}

// linkNextPage sets the header Link, and lets the pages read it that may read the answer.
func linkNextPage(h http.Header, q query.Args, cursor string) {
	next := make(url.Values)
	for _, a := range q {
		next.Set(a.Name, a.Value)
	}
	next.Set("cursor", cursor)
	h.Set("Link", "<?"+next.Encode()+`>; rel="next"`)
	if h.Get("Access-Control-Allow-Origin") != "" {
		h.Add("Access-Control-Expose-Headers", "Link")
	}
}

// viewer returns the caller, and the viewer whose likes it asks for, unless it may not see them.
func (g *gateway) viewer(r *http.Request) (auth.Caller, string, error) {
	segment, _ := viewerOf(sentPath(r))
	verifier := g.verifier
	if local := g.cfg.LocalGuests(r); local != nil && segment == "me" {
		verifier = local
	}
	caller, err := verifier.Identify(r)
	if err != nil {
		return caller, "", err
	}
	named, err := url.PathUnescape(segment)
	if err != nil {
		return caller, "", query.BadRequest("the viewer in the path is not correctly percent-encoded")
	}
	viewer, err := verifier.Viewer(caller, named)
	return caller, viewer, err
}

// readProblem turns an error of [owners.Client.Read] into a problem, and returns other errors as they are.
func readProblem(err error) error {
	if u, is := errors.AsType[owners.Unavailable](err); is {
		return respond.NewError(http.StatusServiceUnavailable, u.Reason+": try again in a second")
	}
	if errors.Is(err, owners.ErrReceipt) || errors.Is(err, owners.ErrLost) {
		return query.BadRequest("after: %v", err)
	}
	if errors.Is(err, owners.ErrOtherTopic) { // not 400, after which clients take a read without the receipt as proof
		return respond.NewError(http.StatusConflict, "after: "+err.Error())
	}
	return err
}

func (g *gateway) checkLikes(
	ctx context.Context, viewer string, gate auth.Gate, q query.Args, after *pairs.Receipt,
) (checkAnswer, error) {
	list, err := listToCheck(q)
	if err != nil {
		return checkAnswer{}, err
	}
	var videos []string
	readings := list.AllReadings()
	for _, id := range readings {
		videos = append(videos, string(id))
	}
	answer := checkAnswer{Liked: []string{}}
	if len(videos) == 0 { // only the processor knows as_of and stale
		read, err := g.owners.Read(ctx, pairs.Query{Viewer: viewer, Limit: 1}, after)
		if err != nil {
			return checkAnswer{}, err
		}
		answer.Limit, answer.Freshness = limitOfRead(read), freshnessOfRead(read)
	}
	for part := range slices.Chunk(videos, pairs.MaxCheck) { // second readings can double a list
		read, err := g.owners.Read(ctx, pairs.Query{Viewer: viewer, Videos: part}, after)
		if err != nil {
			return checkAnswer{}, err
		}
		for _, l := range read.Likes {
			answer.Liked = append(answer.Liked, l.Video)
		}
		answer.Limit = cmp.Or(answer.Limit, limitOfRead(read))
		if answer.Freshness == (response.Freshness{}) { // the first read is the oldest
			answer.Freshness = freshnessOfRead(read)
		}
	}
	if !gate.IsOpen() {
		readings = list.ResolveBy(q.Tickets(), gate.Signed)
	}
	answer.Counts, err = g.countsIfAsked(readings, gate, q)
	return answer, err
}

// countsIfAsked returns the counts of videos if the parameter "counts" is on, and otherwise nil.
func (g *gateway) countsIfAsked(ids []likes.VideoID, gate auth.Gate, q query.Args) (*response.Many, error) {
	// Another value is skipped, as an unknown name is.
	if on, _ := query.Single(q, "counts", false, query.ParseSwitch); !on {
		return nil, nil
	}
	videos, err := gate.AdmitAll(ids, q.Tickets())
	if err != nil {
		return nil, err
	}
	if err := caughtUp(g.feed); err != nil {
		return nil, err
	}
	counts, err := g.manyCounts(videos, q)
	return &counts, err
}

// listToCheck returns the videos of a query, which may be none.
func listToCheck(q query.Args) (query.IDList, error) {
	if q.Has("limit", "cursor") {
		return nil, query.BadRequest("'limit' and 'cursor' are for the list of all likes: send them without 'ids' and 'id'")
	}
	q = slices.DeleteFunc(slices.Clone(q), func(a query.Arg) bool { return a.Name == "ids" && a.Value == "" })
	if !q.Has("ids", "id") {
		return nil, nil
	}
	return q.IDs(pairs.MaxCheck)
}

func (g *gateway) listLikes(
	ctx context.Context, viewer string, gate auth.Gate, q query.Args, after *pairs.Receipt,
) (pageAnswer, error) {
	limit, err := query.Single(q, "limit", defaultPage, parsePageLength)
	if err != nil {
		return pageAnswer{}, err
	}
	cursor, err := query.Optional(q, "cursor", parseCursor)
	if err != nil {
		return pageAnswer{}, err
	}
	read, err := g.owners.Read(ctx, pairs.Query{Viewer: viewer, Limit: limit, After: cursor}, after)
	if err != nil {
		return pageAnswer{}, err
	}
	videos := make([]likes.VideoID, len(read.Likes))
	answer := pageAnswer{
		Likes: make([]likedVideo, len(read.Likes)), Limit: limitOfRead(read), Freshness: freshnessOfRead(read),
	}
	for i, l := range read.Likes {
		videos[i] = likes.VideoID(l.Video)
		answer.Likes[i] = likedVideo{l.Video, response.Instant(time.UnixMilli(l.At))}
	}
	if n := len(read.Likes); read.More && n > 0 {
		answer.Cursor = base64.RawURLEncoding.EncodeToString(respond.Encode(read.Likes[n-1]))
	}
	answer.Counts, err = g.countsIfAsked(videos, gate, q)
	return answer, err
}

var parsePageLength = query.UpTo(pairs.MaxCheck)

// parseCursor returns the last entry of the previous page. It is JSON, so a cursor that was cut off is refused.
func parseCursor(text string) (last pairs.Liked, err error) {
	data, err := base64.RawURLEncoding.DecodeString(text)
	if err != nil || json.Unmarshal(data, &last) != nil || likes.CheckVideoID([]byte(last.Video)) != nil {
		return last, errors.New("not a cursor: send the member 'cursor' of the previous page as it is")
	}
	return last, nil
}

func freshnessOfRead(a pairs.Answer) response.Freshness {
	f := response.Freshness{Stale: a.Stale}
	if a.AsOf > 0 {
		f.AsOf = new(response.Instant(time.UnixMilli(a.AsOf)))
	}
	return f
}

// viewersMode returns the member "viewers" of /config.json.
func (g *gateway) viewersMode(r *http.Request) string {
	switch {
	case g.owners == nil:
		return ""
	case g.verifier.Configured():
		return "token"
	case g.verifier.OpensViewers(g.anonymous(r)):
		return "open"
	}
	return ""
}
