package server

import (
	"fmt"
	"log/slog"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"distributed-counter/gateway/internal/clients"
	"distributed-counter/gateway/internal/response"
	"distributed-counter/internal/http/auth"
	"distributed-counter/internal/http/remote"
	"distributed-counter/internal/http/respond"
	"distributed-counter/likes"
)

// maxHeaders bounds the bytes of a request's URL and headers, without a list of videos.
const maxHeaders = 20 << 10

// maxRequest returns how many bytes of a request's URL and headers the gateway reads. They hold the longest list of
// videos with every byte percent-encoded. There is room to spare, so that a request somewhat beyond a limit learns
// which one it is; to a still larger request, net/http answers with a bare 431.
func maxRequest(rooms int) int {
	const perID = len("&ids%5B9999%5D=") + 3*likes.MaxVideoID + len("&ticket=") + auth.MaxTicket
	return rooms*perID + 2*maxHeaders
}

// takeLists has the paths of the routes whose query may be a list of videos, without "/stream".
var takeLists = []string{"/videos/likes", "/totals", "/likes/sum", "/likes/history", "/videos/trending"}

// checkSize refuses a request that exceeds maxHeaders. A stream or a poll keeps its request in memory, so the room
// for lists of videos must not be available for anything else.
func checkSize(r *http.Request) error {
	size := len(r.Host) + len(r.RequestURI)
	path := strings.TrimSuffix(r.URL.Path, "/stream")
	if _, is := viewerOf(sentPath(r)); is || slices.Contains(takeLists, path) {
		size -= len(r.URL.RawQuery)
	}
	for name, values := range r.Header {
		for _, value := range values {
			size += len(name) + len(":\n") + len(value)
		}
	}
	if size > maxHeaders {
		return respond.NewError(http.StatusRequestHeaderFieldsTooLarge, fmt.Sprintf(
			"the URL and the headers have %d bytes, not counting a list of videos: at most %d are allowed", size, maxHeaders))
	}
	return nil
}

// logRefusals returns the function that reports the clients that a limit turns away.
func logRefusals(log *slog.Logger) func(error) {
	logs := map[error]*respond.RefusalLog{
		clients.ErrFull: respond.NewRefusalLog(log, "the gateway refuses clients, because it has too many",
			"raise COUNTER_GATEWAY_CLIENTS and the limit on open files, or add gateways"),
		clients.ErrAddress: respond.NewRefusalLog(log, "the gateway refuses clients, because an address has too many",
			"if visitors share an address, raise COUNTER_GATEWAY_CLIENTS_PER_ADDRESS, "+
				"or set COUNTER_GATEWAY_ADDRESS_HEADER if all requests come through a proxy"),
	}
	return func(why error) { logs[why].Note() }
}

// cors decides which pages may read the counts from a browser.
type cors struct{ origins remote.Origins }

// admitsSocket reports whether a request may reach the Socket.IO server. If not, it answers as Engine.IO
// does. Browsers do not apply CORS to WebSockets, so leaving out its headers would not be enough.
func (c cors) admitsSocket(w http.ResponseWriter, r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if origin == "" || c.origins.Has(origin) {
		return true
	}
	respond.Vary(w.Header(), "Origin")
	if u, err := url.Parse(origin); err == nil && u.Host != "" && u.Host == r.Host {
		r.Header.Del("Origin") // the gateway's own page needs no headers of CORS
		return true
	}
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(answerTimeout))
	respond.WriteBody(w, r, http.StatusForbidden, "application/json", []byte(`{"code":4,"message":"Forbidden"}`))
	return false
}

// allow sets the headers that let the requesting page read the response, even if the
// response is an error. If all origins are allowed, the method sends the request's origin
// instead of "*", because browsers refuse "*" for requests with credentials. The gateway itself
// reads no cookies, but a request may carry a balancer's cookie, and a cookie counts as a credential.
func (c cors) allow(h http.Header, r *http.Request) {
	respond.Vary(h, "Origin") // a cache must not reuse the response for a different origin
	origin := r.Header.Get("Origin")
	if origin == "" || !c.origins.Has(origin) {
		return
	}
	h.Set("Access-Control-Allow-Origin", origin)
	h.Set("Access-Control-Allow-Credentials", "true")
	h.Set("Access-Control-Expose-Headers",
		"ETag, Retry-After, "+response.AsOfHeader+", "+response.StaleHeader+", Warning")
}

// allowScript sets the headers that let any page load a script. An allowed origin is named, because its tag may ask
// for credentials. All other pages get "*", and so does the gateway's own, so that shared caches keep its files.
func (c cors) allowScript(h http.Header, r *http.Request) {
	h.Set("Access-Control-Allow-Origin", "*")
	if r.Header.Get("Sec-Fetch-Site") == "same-origin" {
		respond.Vary(h, "Origin")
		return
	}
	c.allow(h, r)
}

// preflight sets the headers of the answer to a preflight request, which a browser sends before a
// request with special headers, such as If-None-Match. It must be called after allow.
func (c cors) preflight(h http.Header, r *http.Request, methods string) {
	if r.Header.Get("Access-Control-Request-Method") == "" || h.Get("Access-Control-Allow-Origin") == "" {
		return
	}
	h.Set("Access-Control-Allow-Methods", methods)
	respond.Vary(h, "Access-Control-Request-Headers")
	if asked := r.Header.Get("Access-Control-Request-Headers"); asked != "" {
		h.Set("Access-Control-Allow-Headers", asked) // allow all: no request header can do any harm here
	}
	h.Set("Access-Control-Max-Age", "600")
}
