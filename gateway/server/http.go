package server

import (
	"errors"
	"io"
	"net/http"
	"strconv"
	"strings"
	"time"

	"distributed-counter/gateway/internal/feed"
	"distributed-counter/gateway/internal/limits"
	"distributed-counter/gateway/internal/page"
	"distributed-counter/gateway/internal/query"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/internal/http/respond"
)

// answerTimeout limits how long the gateway may take to write a response to a slow client.
const answerTimeout = 10 * time.Second

// ServeHTTP answers one request. It splits the path before decoding it, so that an id may contain an
// encoded slash.
func (g *gateway) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	g.conns.Serve(r)
	g.replicas.Notice(r)
	limits.Body(w, r)
	w.Header().Set("X-Content-Type-Options", "nosniff")
	// No cookie opens an answer. Without this header, a page with Cross-Origin-Embedder-Policy could not embed it.
	w.Header().Set("Cross-Origin-Resource-Policy", "cross-origin")
	err := checkSize(r)
	if err == nil && isSocketIO(r.URL.Path) {
		if g.cors.admitsSocket(w, r) {
			g.io.ServeHTTP(w, r)
		}
		return
	}
	// The deadline also applies to what net/http writes after the handler has returned. The next
	// request on the connection sets a new deadline.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(answerTimeout))
	if r.ContentLength != 0 {
		w.Header().Set("Connection", "close") // keeps net/http from reading a body that is not used
	}
	begin := time.Now()
	answer := &respond.Recorder{ResponseWriter: w, Code: http.StatusOK}
	found := g.resource(r)
	if found.script {
		g.cors.allowScript(w.Header(), r)
	} else {
		g.cors.allow(w.Header(), r)
	}
	if found.private {
		keepPrivate(w.Header())
	}
	if err == nil {
		err = g.dispatch(answer, r, found)
	}
	if err != nil {
		response.WriteProblem(answer, r, err)
	}
	g.metrics.requests.WithLabelValues(found.name, strconv.Itoa(answer.Code)).Inc()
	if !found.stream {
		g.metrics.duration.WithLabelValues(found.name).Observe(time.Since(begin).Seconds())
	}
}

// isSocketIO reports whether the Socket.IO server answers a path.
func isSocketIO(path string) bool {
	return path == "/socket.io" || strings.HasPrefix(path, "/socket.io/") && !isClientFile(path)
}

// sentPath returns the path of a request as it was sent. URL.EscapedPath alone would turn %2F into a slash
// if the path also has a character that the client left unescaped, such as "|" or "ü".
func sentPath(r *http.Request) string {
	if r.URL.RawPath != "" {
		return r.URL.RawPath
	}
	return r.URL.EscapedPath()
}

// resource is the resource at a path.
type resource struct {
	name    string // the value of the label "resource" in metrics
	serve   func(http.ResponseWriter, *http.Request) error
	none    bool   // there is no resource; serve returns a 404
	stream  bool   // the client decides how long a request takes
	private bool   // the answer is for one caller, even if it is an error
	script  bool   // any page may load it
	posted  bool   // it takes only POST, with a body
	hint    string // is appended to the error message if the request's method is not allowed
}

// resource returns the resource at the path of a request.
func (g *gateway) resource(r *http.Request) resource {
	path := sentPath(r)
	switch {
	case path == "/config.json":
		return resource{name: "config", serve: withoutParameters(g.serveConfig)}
	case isClientFile(path):
		return resource{name: "none", none: true, serve: serveNoClient}
	case path == "/replica":
		return resource{name: "replica", serve: withoutParameters(g.serveReplica)}
	case path == "/whoami":
		return resource{name: "whoami", serve: withoutParameters(g.serveCaller)}
	case strings.HasPrefix(path, "/viewers/"):
		return g.viewerResource(r)
	case g.page.Has(path):
		return resource{name: "page", serve: g.servePage, private: g.isPrivatePage(path), script: page.IsScript(path)}
	case path == "/docs":
		return resource{name: "docs", serve: g.serveReference}
	case path == "/docs/openapi.json":
		return documentResource(g.combinedDocument)
	case path == "/docs/openapi-api.json":
		return documentResource(g.apiDocument)
	case path == "/docs/openapi-gateway.json":
		return documentResource(g.gatewayDocument)
	case path == "/docs/events.json":
		return documentResource(eventsDocument)
	}
	if route, id := routeOf(path); route != nil {
		guarded := route.listing && g.verifier.GuardsRankings(g.cfg.Listings, r)
		serve := func(w http.ResponseWriter, r *http.Request) (err error) {
			if route.ownerOnly {
				err = g.permitOwner(r)
			} else if guarded {
				err = g.verifier.PermitListing(g.cfg.Listings, r)
			}
			if err != nil {
				return err
			}
			q, err := route.parse(r, respond.Takes{Video: id})
			if err != nil {
				return err
			}
			return route.serve(g, w, r, id, q)
		}
		found := resource{name: route.name, stream: route.stream, serve: serve, private: guarded || route.ownerOnly,
			posted: route.body != nil}
		if route.name == "likes" {
			found.hint = "; likes are sent to the API, POST " + g.apiURL(r) + "/videos/{id}/likes"
		}
		return found
	}
	return resource{name: "none", none: true, serve: g.serveNothing}
}

// serveNothing handles a path that names no resource. It returns a 404 that lists the resources.
func (g *gateway) serveNothing(_ http.ResponseWriter, r *http.Request) error {
	api := g.apiURL(r)
	var paths []string
	for _, route := range routes {
		paths = append(paths, route.method()+" "+route.path)
	}
	return respond.NewError(http.StatusNotFound, "no such resource: there are "+strings.Join(paths, ", ")+
		", explained at "+baseURL(r)+"/docs; "+
		"a slash within an id is written %2F; likes are sent to the API, POST "+api+"/videos/{id}/likes; "+
		"the API also lists the videos, GET "+api+"/videos/metadata")
}

// isClientFile reports whether the path names a file of the Socket.IO client: /socket.io/socket.io.js, one of its
// variants, or a source map. The JavaScript server of Socket.IO serves these files, but the gateway does not.
func isClientFile(path string) bool {
	name, below := strings.CutPrefix(path, "/socket.io/socket.io.")
	return below && (strings.HasSuffix(name, "js") || strings.HasSuffix(name, "js.map"))
}

// serveNoClient returns a 404 that states where to get the Socket.IO client.
func serveNoClient(http.ResponseWriter, *http.Request) error {
	return respond.NewError(http.StatusNotFound, "the gateway does not serve the Socket.IO client library: "+
		"take dist/socket.io.min.js of the npm package socket.io-client, "+
		"version 4, or https://cdn.socket.io/4.8.1/socket.io.min.js")
}

func (g *gateway) serveReplica(w http.ResponseWriter, r *http.Request) error {
	g.replicas.ServeHTTP(w, r)
	return nil
}

// serveCaller answers GET /whoami.
func (g *gateway) serveCaller(w http.ResponseWriter, r *http.Request) error {
	w.Header().Set("Cache-Control", response.Private)
	caller, err := g.verifier.Recognize(r)
	if err != nil {
		return err
	}
	respond.WriteJSON(w, r, http.StatusOK, caller)
	return nil
}

// methods returns the methods that the resource takes. A stream also takes POST, which a site's service worker leaves
// alone. A worker that caches the answer to a GET keeps the stream open after its page is gone.
func (res resource) methods() string {
	if res.posted {
		return "OPTIONS, POST"
	}
	if res.stream {
		return "GET, HEAD, OPTIONS, POST"
	}
	return "GET, HEAD, OPTIONS"
}

func (g *gateway) dispatch(w http.ResponseWriter, r *http.Request, found resource) error {
	switch {
	case (r.Method == http.MethodGet || r.Method == http.MethodHead) && !found.posted:
		return found.serve(w, r)
	case r.Method == http.MethodPost && found.posted:
		defer query.DiscardBody(r)
		return found.serve(w, r)
	case r.Method == http.MethodPost && found.stream:
		if err := checkNoBody(r); err != nil {
			return err
		}
		return found.serve(w, r)
	case r.Method == http.MethodOptions:
		g.cors.preflight(w.Header(), r, found.methods())
		w.Header().Set("Allow", found.methods())
		w.WriteHeader(http.StatusNoContent)
		return nil
	case found.none:
		return found.serve(w, r)
	}
	w.Header().Set("Allow", found.methods())
	return respond.NewError(http.StatusMethodNotAllowed, "this resource takes "+found.methods()+found.hint)
}

// checkNoBody refuses a request with a body. It reads to find out, because a proxy may send an empty body in chunks,
// and net/http notices a closed connection only after the end of the body.
func checkNoBody(r *http.Request) error {
	if _, err := io.CopyN(io.Discard, r.Body, 1); !errors.Is(err, io.EOF) {
		return respond.NewError(http.StatusBadRequest, "a stream takes no body: put its parameters into the URL")
	}
	return nil
}

// caughtUp returns an error until the feed has caught up. Before that, counts would be too low.
func caughtUp(f *feed.Feed) error {
	select {
	case <-f.Ready():
		return nil
	default:
		return respond.NewError(http.StatusServiceUnavailable, "the gateway has not read all counts yet: try again in a second")
	}
}
