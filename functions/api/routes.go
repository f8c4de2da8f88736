package api

import (
	"cmp"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"distributed-counter/functions/internal/catalog"
	"distributed-counter/internal/http/respond"
)

// Route is a resource of the API. The router reads [Routes], and so does the test of the Lambda's templates.
type Route struct {
	Path       string // as in the templates: a segment in braces stands for any
	Methods    string // for the header Allow
	ServerOnly bool   // no API Gateway passes it on

	name   string // a label of the metrics
	traced string // the name in traces; empty if the route accepts no likes
	hint   string // appended to the text of a 405 answer
	takes  respond.Takes
	serve  func(a *API, w http.ResponseWriter, r *http.Request, segments []string) error
}

const (
	readMethods = "GET, HEAD, OPTIONS"
	countsHint  = "; the counts of a video are read from the gateway, on port 8000 by default: GET /videos/{id}/likes"
	viewersHint = "; a viewer's likes are read from the gateway, on port 8000 by default: GET /viewers/{viewer}/likes"
	likeHint    = "; take a like back with DELETE, send several with POST /likes, " +
		"and a viewer's with PUT /viewers/{viewer}/likes/{video}"
	erasureHint = "; it erases all likes of the viewer: take one like back with DELETE /viewers/{viewer}/likes/{video}"
)

var likeTakes = respond.Takes{Parameters: []string{"ticket"}, Hint: likeHint}

// Routes has all resources of the API. A path may also begin with a stage, such as /dev.
var Routes = []Route{
	{
		Path: "/videos/{video_id}/likes", Methods: "POST, DELETE, OPTIONS",
		name: "likes", traced: "/videos/{id}/likes", hint: countsHint, takes: likeTakes,
		serve: func(a *API, w http.ResponseWriter, r *http.Request, segments []string) error {
			return a.serveLike(w, r, segments[1])
		},
	},
	{
		Path: "/likes", Methods: "POST, OPTIONS",
		name: "batch", traced: "/likes", serve: plain((*API).serveBatch),
	},
	{
		Path: "/viewers/{viewer}/likes/{video_id}", Methods: "PUT, DELETE, OPTIONS",
		name: "viewer_like", traced: "/viewers/{viewer}/likes/{video}", hint: viewersHint, takes: likeTakes,
		serve: (*API).serveIntent,
	},
	{
		Path: "/viewers/{viewer}", Methods: "DELETE, OPTIONS",
		name: "viewer", traced: "/viewers/{viewer}", hint: viewersHint, takes: respond.Takes{Hint: erasureHint},
		serve: (*API).serveIntent,
	},
	{
		Path: "/guests", Methods: "POST, OPTIONS",
		name: "guests", takes: respond.Takes{Parameters: likeTakes.Parameters}, serve: plain((*API).serveGuest),
	},
	{Path: "/erasures", Methods: "POST, OPTIONS", name: "erasures", serve: plain((*API).serveErasure)},
	{
		Path: "/videos/metadata", Methods: readMethods,
		name: "metadata", takes: respond.Takes{Parameters: catalog.Parameters}, serve: plain((*API).serveVideos),
	},
	{Path: "/whoami", Methods: readMethods, name: "whoami", serve: plain((*API).serveCaller)},
	{Path: "/healthz", Methods: readMethods, ServerOnly: true, name: "health", serve: plain((*API).serveHealth)},
}

// plain adapts the handler of a route whose path has no variable.
func plain(
	serve func(*API, http.ResponseWriter, *http.Request) error,
) func(*API, http.ResponseWriter, *http.Request, []string) error {
	return func(a *API, w http.ResponseWriter, r *http.Request, _ []string) error { return serve(a, w, r) }
}

// noRoute stands for all other paths.
var noRoute = Route{name: "none"}

// route returns the route that a URL's path names, and the path's segments. The path is split before it is decoded, so
// that an id may contain an encoded slash. Unlike [http.ServeMux], the API does not redirect a path
// such as /a//b to its clean form, because a client may follow a redirect with a GET instead of a POST.
func (a *API) route(method string, u *url.URL) (*Route, []string) {
	// EscapedPath alone would decode %2F in a path that also has an unescaped letter such as ü.
	segments := strings.Split(strings.TrimPrefix(cmp.Or(u.RawPath, u.EscapedPath()), "/"), "/")
	if slices.Contains(a.stages, segments[0]) {
		segments = segments[1:]
	}
	if len(segments) == 1 && segments[0] == "" && allows(readMethods, method) { // a POST to / has the wrong path
		segments[0] = "healthz"
	}
	for i := range Routes {
		if Routes[i].matches(segments) {
			return &Routes[i], segments
		}
	}
	return &noRoute, segments
}

func (r *Route) matches(segments []string) bool {
	for want := range strings.SplitSeq(r.Path[1:], "/") {
		if len(segments) == 0 || want != segments[0] && want[0] != '{' {
			return false
		}
		segments = segments[1:]
	}
	return len(segments) == 0
}

// takesAt returns what the route takes at a path that it matches.
func (r *Route) takesAt(segments []string) respond.Takes {
	takes := r.takes
	for name := range strings.SplitSeq(r.Path[1:], "/") {
		switch name {
		case "{video_id}":
			takes.Video = segments[0]
		case "{viewer}":
			takes.Viewer = segments[0]
		}
		segments = segments[1:]
	}
	return takes
}

func allows(methods, method string) bool {
	for m := range strings.SplitSeq(methods, ", ") {
		if m == method {
			return true
		}
	}
	return false
}

// notFound lists the resources, for clients that mistyped a path.
func notFound(segments []string) error {
	if len(segments) > 1 && segments[0] == "viewers" {
		return respond.NewError(http.StatusNotFound, "no such resource: use PUT or DELETE /viewers/{viewer}/likes/{video}, "+
			"and write a slash within an id as %2F"+viewersHint)
	}
	var routes []string
	for _, r := range Routes {
		for method := range strings.SplitSeq(r.Methods, ", ") {
			if !r.ServerOnly && method != http.MethodHead && method != http.MethodOptions {
				routes = append(routes, method+" "+cmp.Or(r.traced, r.Path))
			}
		}
	}
	return respond.NewError(http.StatusNotFound, "no such resource: use "+strings.Join(routes, ", ")+
		", optionally below a stage of COUNTER_API_STAGES; write a slash within an id as %2F")
}
